package aitta.server.persistence.state.table;

/**
 * Free space on the disk that holds the state.
 *
 * @param usableBytes free space available to this process
 * @param totalBytes size of the file system
 * @param reserveBytes free space below which the disk counts as full
 */
public record DiskSpace(long usableBytes, long totalBytes, long reserveBytes) {
  /** A moving range takes twice its size for a while: as journal events or chunks, and as rows. */
  public static final int HANDOFF_COPIES = 2;

  /** Returns whether new data must be rejected, so that compaction and deletes still have space. */
  public boolean full() {
    return usableBytes < reserveBytes;
  }

  /** Returns the space that a copy may take even on a full disk, because it replaces older data. */
  public long spareBytes() {
    return usableBytes / 4;
  }

  /**
   * Returns the space that ranges may take when they move to this node, which can be negative. They
   * leave as much as the reserve for the writes of clients.
   */
  public long handoffBytes() {
    return usableBytes - 2 * reserveBytes;
  }
}
