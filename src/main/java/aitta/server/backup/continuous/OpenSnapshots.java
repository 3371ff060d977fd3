package aitta.server.backup.continuous;

import aitta.server.cluster.engine.LiveReplica;
import java.io.IOException;
import java.util.List;
import org.apache.commons.io.function.IOSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the snapshots of replicas that an incremental backup is writing. A snapshot keeps deleted
 * data on disk, and the backup's storage can block its thread forever. Another thread may therefore
 * close the snapshots, but only between two reads. This class is thread-safe.
 */
final class OpenSnapshots {

  private enum State {
    CLOSED,
    READING,
    WAITING,
    /** Nothing has been read since the last call of {@link #closeIfStalled}. */
    STALLED
  }

  private List<LiveReplica> replicas = List.of();
  private State state = State.CLOSED;

  synchronized void hold(List<LiveReplica> opened) {
    replicas = opened;
    state = State.WAITING;
  }

  /**
   * Keeps the snapshots open during a read.
   *
   * @throws IOException if they have been closed
   */
  <T> @Nullable T read(IOSupplier<T> read) throws IOException {
    beginRead();
    try {
      return read.get();
    } finally {
      endRead();
    }
  }

  /** Runs {@link LiveReplica#visit} as a series of reads, between which the visitor may block. */
  void visit(LiveReplica replica, @Nullable Iterable<byte[]> names, LiveReplica.Visitor visitor)
      throws IOException {
    beginRead();
    try {
      replica.visit(
          names,
          (row, siblings) -> {
            endRead();
            visitor.visit(row, siblings);
            beginRead();
          });
    } finally {
      endRead();
    }
  }

  private synchronized void beginRead() throws IOException {
    if (state == State.CLOSED) {
      throw new IOException(
          "the backup storage blocked a write for too long; check whether it is responding");
    }
    state = State.READING;
  }

  private synchronized void endRead() {
    if (state == State.READING) {
      state = State.WAITING;
    }
  }

  /** Closes the snapshots if nothing has been read from them since the previous call. */
  synchronized void closeIfStalled() {
    if (state == State.STALLED) {
      close();
    } else if (state == State.WAITING) {
      state = State.STALLED;
    }
  }

  synchronized void close() {
    replicas.forEach(LiveReplica::close);
    replicas = List.of();
    state = State.CLOSED;
  }
}
