package aitta.server.persistence.state;

import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * A child process that fills a small disk until writes fail, frees space, and waits until writes
 * succeed again. It prints the result of each step.
 */
final class FullDiskWriter {
  private static final TableId TABLE = TableId.range(1, 1);
  private static final int ROWS = 4000;
  private static final long GIVE_UP_NANOS = TestLimits.WAIT.toNanos();

  private FullDiskWriter() {}

  public static void main(String[] arguments) throws IOException {
    Path disk = Path.of(arguments[0]);
    Path ballast = disk.resolve("ballast");
    Files.write(ballast, new byte[16 << 20]);
    StateSettings small = new StateSettings(2 << 20, 1 << 20, 2, 64, 4096, 4 << 20, true);
    long applied = 0;
    try (StateStore store = StateStore.open(disk.resolve("state"), small)) {
      boolean full = false;
      while (!full) {
        try {
          apply(store, applied + 1);
          applied++;
        } catch (DiskFullException e) {
          full = true;
        }
      }
      System.out.println("events missing when the disk filled up: " + (applied - markOf(store)));
      System.out.println("first row " + (store.get(TABLE, row(1)) == null ? "lost" : "kept"));
      System.out.println("flush " + flush(store));
      try (TableScan scan = store.scan(TABLE, row(applied % ROWS), null)) {
        boolean isKept = scan.next() && Arrays.equals(scan.value(), value(applied));
        System.out.println("last row " + (isKept ? "kept" : "lost"));
      }
      Files.delete(ballast);
      long until = System.nanoTime() + GIVE_UP_NANOS;
      boolean recovered = false;
      while (!recovered && System.nanoTime() < until) {
        recovered = retried(store, applied + 1);
      }
      System.out.println("recovered " + recovered);
      System.out.println("flush " + flush(store));
    }
    try (StateStore store = StateStore.open(disk.resolve("state"), small)) {
      System.out.println("all events survived reopening: " + (markOf(store) == applied + 1));
    }
  }

  private static boolean retried(StateStore store, long seqNr) {
    try {
      apply(store, seqNr);
      return true;
    } catch (DiskFullException e) {
      Thread.onSpinWait();
      return false;
    }
  }

  private static void apply(StateStore store, long seqNr) {
    store.apply(TABLE, seqNr, List.of(RowChange.put(row(seqNr % ROWS), value(seqNr))), new byte[0]);
  }

  private static byte[] value(long seqNr) {
    byte[] value = new byte[1000];
    new Random(seqNr).nextBytes(value);
    return value;
  }

  private static String flush(StateStore store) {
    try {
      store.flush();
      return "succeeds";
    } catch (DiskFullException e) {
      return "finds the disk full";
    }
  }

  private static long markOf(StateStore store) {
    return store.mark(TABLE).orElseThrow().seqNr();
  }

  private static byte[] row(long number) {
    return ByteBuffer.allocate(8).putLong(number).array();
  }
}
