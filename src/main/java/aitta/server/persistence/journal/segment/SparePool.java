package aitta.server.persistence.journal.segment;

import aitta.server.support.concurrent.Daemons;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A pool of files for future segments. Old segments are recycled, because an fsync is faster if the
 * file's blocks are already allocated. While the pool is empty, new segments are sparse files:
 * filling them with zeros first would double the journal's disk writes.
 *
 * <p>One file is preallocated and reserved, so that the journal can record deletions and the end of
 * a failed segment even on a full disk.
 *
 * <p>A background thread creates, renames and deletes the files, so that the writer seldom waits.
 */
public final class SparePool implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SparePool.class);
  // On a virtual machine, filling a file in writes of 1 MiB took several times as much CPU time.
  private static final int CHUNK_BYTES = 64 << 10;
  // A new file is fsynced in steps of this size, so that it does not delay the journal's own fsyncs
  // for long.
  private static final int FORCE_BYTES = 8 << 20;
  private static final int MAX_QUEUED_TASKS = 1024;
  private static final long RETRY_AFTER_NANOS = 10_000_000_000L;

  private final JournalFiles files;
  private final Disk disk;
  private final int segmentBytes;
  private final int deletionBytes;
  private final int maxSpares;
  // Guarded by this.
  private final ArrayDeque<Path> spares = new ArrayDeque<>();
  private long nextNumber = 1;
  private boolean preparing;
  private long notBefore = System.nanoTime();

  // Runs the background file operations. When its queue is full, the caller runs the task itself.
  private final ThreadPoolExecutor executor =
      new ThreadPoolExecutor(
          1,
          1,
          0,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_QUEUED_TASKS),
          Daemons.named("aitta-journal-files"),
          new ThreadPoolExecutor.CallerRunsPolicy());

  public SparePool(JournalFiles files, Disk disk, JournalPluginSettings settings) {
    this.files = files;
    this.disk = disk;
    this.segmentBytes = settings.segmentBytes();
    this.deletionBytes = settings.reservedBytes();
    this.maxSpares = settings.spareSegments();
  }

  /**
   * Adds the existing spare files to the pool, and deletes those that are incomplete, surplus or of
   * the wrong size.
   */
  public synchronized void open() throws IOException {
    for (Path path : files.unfinished()) {
      disk.delete(path);
    }
    for (long number : files.spares()) {
      Path path = files.spare(number);
      nextNumber = number + 1;
      if (Files.size(path) == segmentBytes && spares.size() < maxSpares) {
        spares.add(path);
      } else {
        disk.delete(path);
      }
    }
  }

  public synchronized int count() {
    return spares.size();
  }

  /**
   * Removes a file from the pool for the next segment, or names a new one if none is available. The
   * caller renames the file.
   *
   * @param lastResort whether the spare file reserved for deletions may be taken. If that is gone
   *     too, a new file needs only as much free space as a segment keeps for deletions
   * @throws JournalException if the disk has no space for another file
   */
  public Path take(boolean lastResort) throws IOException {
    synchronized (this) {
      if (spares.size() > (lastResort ? 0 : 1)) {
        return spares.remove();
      }
    }
    return newFileName(lastResort ? deletionBytes : segmentBytes);
  }

  private Path newFileName(int bytes) throws IOException {
    if (disk.usableBytes(files.dir()) < bytes) {
      throw JournalException.noRoom(files.dir(), bytes, null);
    }
    return files.preparing(newNumber());
  }

  /** Reduces the pool to the file reserved for deletions, or replaces that, in the background. */
  public void keepOnlyReserve() {
    executor.execute(() -> {
      for (Path spare = takeSurplus(); spare != null; spare = takeSurplus()) {
        deleteQuietly(spare);
      }
    });
    replaceReserve();
  }

  private synchronized @Nullable Path takeSurplus() {
    return spares.size() > 1 ? spares.remove() : null;
  }

  /** Preallocates the reserved file in the background, if the pool is empty. */
  public void replaceReserve() {
    synchronized (this) {
      if (preparing || !spares.isEmpty() || System.nanoTime() - notBefore < 0) {
        return;
      }
      preparing = true;
    }
    executor.execute(this::replaceReserveNow);
  }

  private void replaceReserveNow() {
    try {
      if (count() == 0) { // An earlier task may have recycled a segment.
        Path made = create(segmentBytes);
        Path spare = newSpareName();
        disk.rename(made, spare);
        add(spare);
      }
    } catch (IOException | JournalException e) {
      log.warn("Cannot preallocate a journal segment: {}", e.getMessage());
      synchronized (this) {
        notBefore = System.nanoTime() + RETRY_AFTER_NANOS;
      }
    } finally {
      synchronized (this) {
        preparing = false;
      }
    }
  }

  /**
   * Moves the files of old segments into the pool for reuse, or deletes them if the pool is full.
   * This runs in the background.
   */
  public void recycle(List<Long> generations) {
    if (!generations.isEmpty()) {
      executor.execute(() -> recycleNow(generations));
    }
  }

  private void recycleNow(List<Long> generations) {
    try {
      for (long generation : generations) {
        Path segment = files.segment(generation);
        if (!Files.exists(segment)) {
          continue;
        }
        if (count() < maxSpares && Files.size(segment) == segmentBytes) {
          Path spare = newSpareName();
          disk.rename(segment, spare);
          add(spare);
        } else {
          disk.delete(segment);
        }
      }
      disk.forceDirectory(files.dir());
    } catch (IOException e) {
      log.warn(
          "Cannot remove old journal segments; will retry at the next startup: {}", e.toString());
    }
  }

  /** Truncates a sealed segment in the background to free its unused space. */
  public void trim(long generation, int end) {
    executor.execute(() -> {
      Path segment = files.segment(generation);
      if (!Files.exists(segment)) {
        return;
      }
      try (Disk.Handle file = disk.write(segment)) {
        SegmentHeader header = SegmentHeader.read(file, segment).orElse(null);
        file.truncate(end);
        if (header != null) {
          file.write(header.encode(), file.size());
        }
      } catch (IOException e) {
        log.warn("Cannot free the unused space of journal segment {}: {}", segment, e.toString());
      }
    });
  }

  /**
   * Creates a preallocated file that does not belong to the pool. The caller renames the file.
   *
   * @throws JournalException if the disk has no space for the file
   */
  public Path create(int bytes) throws IOException {
    Path path = newFileName(bytes);
    try (Disk.Handle file = disk.write(path)) {
      ByteBuffer zeros = ByteBuffer.allocate(Math.min(CHUNK_BYTES, bytes));
      for (int at = 0; at < bytes; at += zeros.capacity()) {
        file.write(zeros.clear().limit(Math.min(zeros.capacity(), bytes - at)), at);
        if ((at + zeros.capacity()) % FORCE_BYTES == 0) {
          file.force();
        }
      }
      file.force();
      return path;
    } catch (IOException e) {
      deleteQuietly(path);
      throw e;
    }
  }

  /**
   * Deletes a file that is no longer referenced. A failure is only logged, because it merely wastes
   * disk space.
   */
  public void deleteQuietly(Path path) {
    try {
      disk.delete(path);
    } catch (IOException e) {
      log.warn("{} is no longer needed, but cannot be deleted: {}", path, e.toString());
    }
  }

  private synchronized void add(Path spare) {
    spares.add(spare);
  }

  private synchronized long newNumber() {
    return nextNumber++;
  }

  private Path newSpareName() {
    return files.spare(newNumber());
  }

  /** Waits up to 30 seconds for background work. */
  @Override
  public void close() {
    executor.shutdown();
    try {
      if (!executor.awaitTermination(30, TimeUnit.SECONDS)) {
        log.warn("Timed out waiting for background file operations in {} to finish", files.dir());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
