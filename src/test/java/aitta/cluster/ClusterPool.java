package aitta.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Keeps one running cluster per configuration, so that tests can reuse it. Only the cluster in use
 * runs; the others are suspended and use no CPU time. An embedded cluster cannot be suspended, so
 * it is stopped instead. All clusters are stopped when the JVM exits.
 */
final class ClusterPool {
  private static final Map<Object, Faults> POOL = new HashMap<>();
  private static Faults active;

  private ClusterPool() {}

  /**
   * Resumes the cluster with the configuration {@code kind}, or starts one if there is none, and
   * suspends the others. When this method returns, all nodes of the cluster accept writes.
   */
  static synchronized Faults acquire(Object kind, Supplier<Faults> start) {
    Faults wanted = POOL.get(kind);
    if (wanted == null || wanted != active) {
      suspendAll();
    }
    if (wanted == null) {
      wanted = start.get();
      POOL.put(kind, wanted);
      ChildProcesses.onShutdown(wanted::close);
    } else if (wanted != active) {
      try {
        wanted.cluster().thaw();
        wanted.cluster().awaitHealthy();
      } catch (RuntimeException | Error e) {
        drop(wanted);
        throw e;
      }
    }
    active = wanted;
    return wanted;
  }

  /** Suspends all pooled clusters. Call this before a test that uses none of them. */
  static synchronized void suspendAll() {
    for (Faults one : List.copyOf(POOL.values())) {
      if (one.cluster().isEmbedded()) {
        drop(one);
      } else {
        one.cluster().freeze();
      }
    }
    active = null;
  }

  /** Stops a cluster that cannot be reused, so that the next test gets a new one. */
  static synchronized void drop(Faults unfit) {
    POOL.values().remove(unfit);
    active = active == unfit ? null : active;
    unfit.close();
  }
}
