import java.nio.file.Files;
import java.nio.file.Path;

/** A crash-consistent copy of a node's data directory. Like a snapshot of a volume, it keeps the directory's fingerprint. */
record VolumeSnapshot(Node node, Path copy, String fingerprint) {
  private static final String FINGERPRINT_FILE = "birthmark";
  /**
   * Hard links keep the fingerprint, and save copying RocksDB's immutable files. A file that RocksDB is still writing
   * continues to grow, but the copy's manifest does not name it.
   */
  private static final String COPY = """
      cp -al "$1" "$2" && cd "$1" &&
      find . -type f ! -name '*.sst' ! -name '*.blob' ! -name "$3" -exec cp -p --parents --remove-destination -t "$2" {} +
      """;

  /** Copies the directory while the node's process is stopped. */
  static VolumeSnapshot of(Node node) throws Exception {
    Path copy = Cluster.DATA.resolve(node.name + "-snapshot");
    node.signal("STOP");
    try {
      Cluster.require("the threads of " + node.name + " to stop", 60, node::isFrozen);
      Cluster.run("sh", "-c", COPY, "-", node.directory.toString(), copy.toString(), FINGERPRINT_FILE);
      return new VolumeSnapshot(node, copy, fingerprintOf(node));
    } finally {
      node.signal("CONT");
    }
  }

  /** Kills the node, and replaces its directory with the copy, which the node cannot tell from the original. */
  void restore() throws Exception {
    node.loseDisk();
    Files.move(copy, node.directory);
    if (!fingerprintOf(node).equals(fingerprint)) {
      throw new IllegalStateException("the restore changed the fingerprint from " + fingerprint + " to " + fingerprintOf(node));
    }
  }

  /** Returns all that a node compares: the file's inode number, its times of creation and modification, and its content. */
  private static String fingerprintOf(Node node) throws Exception {
    String file = node.directory.resolve(FINGERPRINT_FILE).toString();
    return Cluster.run("stat", "-c", "inode %i, created %w, modified %y", file).strip()
        + ", checksum " + Cluster.run("cksum", file).split(" ")[0];
  }
}
