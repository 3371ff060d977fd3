package aitta.cli.load;

/** The workloads of the load generator, named as in YCSB. Each has a percentage of reads. */
public enum Workload {
  A(50),
  B(95),
  C(100),
  /** A write-only workload, which is not part of YCSB. */
  W(0);

  private final int readPercent;

  Workload(int readPercent) {
    this.readPercent = readPercent;
  }

  int readPercent() {
    return readPercent;
  }
}
