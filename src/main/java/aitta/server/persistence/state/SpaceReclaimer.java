package aitta.server.persistence.state;

import aitta.server.persistence.state.StoreFiles.SortedFile;
import aitta.server.persistence.state.StoreFiles.Span;
import aitta.server.persistence.state.table.TableId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Frees the disk space of deleted data. RocksDB compacts only when new writes fill its levels, so
 * this class starts compactions from the garbage that is known to exist. It adds nothing to the
 * write path. Not thread-safe.
 *
 * <p>A <em>round</em> consists of these steps:
 *
 * <ol>
 *   <li>Flush the memtables and compact level 0, which sorts the latest deletions by table.
 *   <li>Compact the tables that have {@linkplain PeakSizes shrunk} or hold many deletion markers.
 *       This frees small values, and blob files that hold only garbage.
 *   <li>If the remaining blob files hold much garbage, copy their live blobs, oldest files first.
 * </ol>
 *
 * <p>Under load, only tables that have shrunk or were dropped start a round. The garbage of
 * overwrites is left to RocksDB until the node is quiet or its disk is full.
 */
public final class SpaceReclaimer {
  /** The average rate at which a round reads and writes files. */
  private static final long BYTES_PER_SECOND = 32 << 20;

  /** The size of the SST files that one step compacts. */
  private static final long STEP_BYTES = 256 << 20;

  // A quiet node looks for garbage after this many row changes, new blob bytes, or this much time.
  private static final long MANY_CHANGES = 100_000;
  private static final long MANY_BLOB_BYTES = 64 << 20;
  private static final Duration MAX_DELAY = Duration.ofMinutes(30);

  /** A key has up to this many entries, of which one is a deletion if the key was overwritten. */
  private static final int ENTRIES_PER_KEY = 8;

  /** The share of garbage in the blob files up to which RocksDB's own compactions copy no blobs. */
  private static final double TOLERATED_BLOB_GARBAGE = 0.125;

  /** The largest share of the blob files out of which those compactions copy live blobs. */
  private static final double MAX_RELOCATED_SHARE = 0.25;

  /** How much garbage is worth a compaction. */
  private enum Urgency {
    NORMAL(16 << 20, 4, Duration.ofSeconds(30)),
    DISK_FULL(1 << 20, 64, Duration.ofSeconds(10));

    final long leastBytes;
    final int rewrittenPerFreed;
    final long intervalNanos;

    Urgency(long leastBytes, int rewrittenPerFreed, Duration interval) {
      this.leastBytes = leastBytes;
      this.rewrittenPerFreed = rewrittenPerFreed;
      this.intervalNanos = interval.toNanos();
    }
  }

  private final StateStore store;
  private final Compactor compactor;
  private final PeakSizes peaks;
  private final LongSupplier nanos;
  private final Deque<Runnable> steps = new ArrayDeque<>();
  private final Set<TableId> tablesSinceRound = new HashSet<>();
  private Urgency urgency = Urgency.NORMAL;
  private boolean isQuiet;
  private long checkedNanos;
  private long nextStepNanos;
  private long roundNanos;
  private long blobBytesAtRound;
  private long changesAtRound = -1; // The value before the first round differs from every count.

  /**
   * Creates the reclaimer of a store.
   *
   * @param nanos a monotonic clock
   */
  public SpaceReclaimer(StateStore store, LongSupplier nanos) {
    this.store = store;
    this.compactor = store.compactor();
    this.peaks = new PeakSizes(store.directory());
    this.nanos = nanos;
    checkedNanos = nanos.getAsLong() - Urgency.NORMAL.intervalNanos;
    nextStepNanos = nanos.getAsLong();
    roundNanos = nanos.getAsLong() - MAX_DELAY.toNanos();
  }

  /**
   * Runs the steps that are due. Call this method every few seconds. It blocks while RocksDB
   * compacts, and does nothing if the store was opened without compaction.
   *
   * @param liveBytes the size of the live values of each table, as far as it is known
   * @param quiet whether the node has recently received almost no writes
   * @throws aitta.server.persistence.state.table.StorageException if a step fails; a later round
   *     then starts from the beginning
   */
  public void run(Map<TableId, Long> liveBytes, boolean quiet) {
    if (!store.compacts()) {
      return;
    }
    peaks.observe(liveBytes, store.tables());
    tablesSinceRound.addAll(store.tables());
    isQuiet = quiet;
    urgency = store.diskSpace().full() ? Urgency.DISK_FULL : Urgency.NORMAL;
    if (steps.isEmpty() && nanos.getAsLong() - checkedNanos >= urgency.intervalNanos) {
      checkedNanos = nanos.getAsLong();
      if (isRoundDue()) {
        steps.add(this::startRound);
      }
    }
    try {
      // A second of credit lets small steps follow each other at once. It counts from now, so that
      // slow steps cannot keep this method from returning and learning of new sizes or a full disk.
      long now = nanos.getAsLong();
      while (!steps.isEmpty() && nextStepNanos - now < 1_000_000_000 && !waitsForScan()) {
        runPaced(steps.remove());
      }
    } catch (RuntimeException e) {
      steps.clear();
      changesAtRound = -1;
      throw e;
    }
    if (steps.isEmpty() || waitsForScan()) {
      limitOrdinaryRelocation();
    }
  }

  /**
   * A compaction keeps the deleted values that an open scan can still see, so a round waits for the
   * scans that began before it. On a full disk, it frees what it can instead, and is repeated.
   */
  private boolean waitsForScan() {
    return urgency == Urgency.NORMAL && compactor.hasScanBefore(changesAtRound);
  }

  private void runPaced(Runnable step) {
    long start = nanos.getAsLong();
    long before = compactor.compactedBytes();
    step.run();
    long millis = (compactor.compactedBytes() - before) * 1000 / BYTES_PER_SECOND;
    nextStepNanos = start + Math.max(0, nextStepNanos - start) + millis * 1_000_000;
  }

  private boolean isRoundDue() {
    long changes = compactor.changes() - changesAtRound;
    boolean hasWaited =
        changes >= MANY_CHANGES
            || compactor.blobBytes() - blobBytesAtRound >= MANY_BLOB_BYTES
            || nanos.getAsLong() - roundNanos >= MAX_DELAY.toNanos();
    boolean hasUnseenGarbage = changes > 0 && (urgency == Urgency.DISK_FULL || hasWaited);
    if (mayCompactOverwrites() && (hasUnseenGarbage || isWorthRelocating(blobGarbageBytes()))) {
      return true;
    }
    Map<TableId, Long> shrinkage = peaks.shrinkage();
    long least = leastBytes();
    // Dropping a table frees its own files, but not its rows in the shared files of level 0.
    return !store.tables().containsAll(tablesSinceRound)
        || isWorthRelocating(droppedBlobBytes())
        || (sum(shrinkage) >= least
            && sum(worthCompacting(shrinkage, compactor.files().belowLevel0())) >= least);
  }

  /**
   * Returns the least garbage that is worth a round, which is cheap while the SST files are small.
   */
  private long leastBytes() {
    long byCost = compactor.sortedBytes() / urgency.rewrittenPerFreed;
    return Math.min(urgency.leastBytes, Math.max(Urgency.DISK_FULL.leastBytes, byCost));
  }

  private boolean mayCompactOverwrites() {
    return isQuiet || urgency == Urgency.DISK_FULL;
  }

  private static long sum(Map<?, Long> bytes) {
    return bytes.values().stream().mapToLong(Long::longValue).sum();
  }

  private Map<TableId, Long> worthCompacting(Map<TableId, Long> shrinkage, StoreFiles files) {
    Map<TableId, Long> worth = new HashMap<>(shrinkage);
    worth
        .entrySet()
        .removeIf(one -> one.getValue() * urgency.rewrittenPerFreed < files.bytesOf(one.getKey()));
    return worth;
  }

  // Compacting tables

  private void startRound() {
    Map<TableId, Long> shrinkage = peaks.shrinkage(); // The flush includes these deletions.
    tablesSinceRound.retainAll(store.tables());
    store.flush();
    changesAtRound = compactor.changes();
    blobBytesAtRound = compactor.blobBytes();
    roundNanos = nanos.getAsLong();
    steps.add(() -> planLevel0(shrinkage));
  }

  private void planLevel0(Map<TableId, Long> shrinkage) {
    // Until the tables are compacted, many blobs that look live are about to become garbage.
    compactor.relocateOldestBlobs(0);
    for (SortedFile file : compactor.files().level0()) {
      steps.add(() -> compactLevel0(file));
    }
    steps.add(() -> planTables(shrinkage));
  }

  /** A compaction of one key takes along all files of level 0 that overlap that key's file. */
  private void compactLevel0(SortedFile file) {
    if (compactor.files().level0().stream().anyMatch(one -> one.name().equals(file.name()))) {
      compactor.compact(new Span(file.keys().first(), file.keys().first()));
    }
  }

  private void planTables(Map<TableId, Long> shrinkage) {
    StoreFiles files = compactor.files().belowLevel0();
    Map<TableId, Long> shrunk = worthCompacting(shrinkage, files);
    Set<TableId> marked =
        mayCompactOverwrites()
            ? files.withDeletionIn((long) ENTRIES_PER_KEY * urgency.rewrittenPerFreed)
            : Set.of();
    for (Span span :
        files.spans(
            file ->
                marked.contains(file.table()) || shrunk.keySet().stream().anyMatch(file::mayHold),
            STEP_BYTES)) {
      steps.add(() -> compactor.compact(span));
    }
    if (!compactor.hasScanBefore(changesAtRound)) {
      steps.add(() -> shrunk.forEach(peaks::compacted));
    }
    steps.add(this::planBlobs);
  }

  // Relocating blobs

  private long droppedBlobBytes() {
    return Math.min(peaks.droppedBytes(), compactor.blobBytes());
  }

  private long blobGarbageBytes() {
    return netGarbageBytes() + droppedBlobBytes();
  }

  /**
   * Returns the garbage that RocksDB knows of, less the emptied files that it cannot delete yet.
   * During a long scan, such as a full backup, each copy takes space and frees none. The
   * subtraction stops the copying early, but lets it resume if garbage piles up during a scan that
   * hangs.
   */
  private long netGarbageBytes() {
    return compactor.blobGarbageBytes() - compactor.pinnedBlobBytes();
  }

  /** Relocation rewrites the SST files too, because they refer to the blobs. */
  private boolean isWorthRelocating(long garbageBytes) {
    return garbageBytes >= leastBytes()
        && garbageBytes * urgency.rewrittenPerFreed
            >= compactor.blobBytes() + compactor.sortedBytes();
  }

  private void planBlobs() {
    blobBytesAtRound = Math.min(blobBytesAtRound, compactor.blobBytes());
    NavigableMap<Long, Long> blobs = compactor.blobFiles();
    if (blobs.isEmpty()) {
      peaks.droppedBlobsRemoved(peaks.droppedBytes());
    } else if (isWorthRelocating(blobGarbageBytes())) {
      planRelocation(0, blobs.lastKey(), peaks.droppedBytes());
    }
  }

  /**
   * Plans to empty as many of the oldest blob files as the free space allows, and then the next.
   * The copies need space first, because a blob file is shared by many tables and is deleted only
   * when all of them have been compacted.
   *
   * @param after the number of the last file that has been emptied
   * @param last the number of the last file to empty
   * @param droppedBytes the size of the dropped tables whose blobs are in these files
   */
  private void planRelocation(long after, long last, long droppedBytes) {
    NavigableMap<Long, Long> left = compactor.blobFiles().subMap(after, false, last, true);
    if (left.isEmpty()) {
      peaks.droppedBlobsRemoved(droppedBytes);
      return;
    }
    if (!isWorthRelocating(2 * blobGarbageBytes())) {
      return; // The remaining files are mostly live.
    }
    long room =
        Math.min(store.diskSpace().spareBytes(), Math.max(STEP_BYTES, compactor.sortedBytes()));
    long upTo = lastFileWithin(left, room);
    for (Span span : compactor.files().spans(file -> true, STEP_BYTES)) {
      steps.add(() -> relocate(upTo, span));
    }
    steps.add(() -> planRelocation(upTo, last, droppedBytes));
  }

  /** Returns the number of the newest file that fits together with all older ones, or the first. */
  private static long lastFileWithin(NavigableMap<Long, Long> files, long room) {
    long last = files.firstKey();
    long bytes = 0;
    for (Map.Entry<Long, Long> file : files.entrySet()) {
      bytes += file.getValue();
      last = bytes <= room ? file.getKey() : last;
    }
    return last;
  }

  private void relocate(long upTo, Span span) {
    NavigableMap<Long, Long> blobs = compactor.blobFiles();
    int count = blobs.headMap(upTo, true).size();
    if (count > 0) {
      // RocksDB multiplies the share by the number of files, and rounds down.
      compactor.relocateOldestBlobs(Math.min(1, (count + 0.5) / blobs.size()));
      compactor.compact(span);
      compactor.relocateOldestBlobs(0);
    }
  }

  /**
   * Lets RocksDB's own compactions copy blobs in proportion to the excess garbage, and as far as
   * the disk has room. With large values, the SST files are so small that each compaction covers
   * all keys. A fixed share would then rewrite that share of the whole store after every few
   * flushes, even if there were no garbage.
   */
  private void limitOrdinaryRelocation() {
    double blobBytes = compactor.blobBytes() + 1.0;
    double excess = netGarbageBytes() / blobBytes - TOLERATED_BLOB_GARBAGE;
    double share =
        Math.min(MAX_RELOCATED_SHARE, Math.min(excess, store.diskSpace().spareBytes() / blobBytes));
    // A power of two changes seldom. Each change makes RocksDB write a file.
    compactor.relocateOldestBlobs(share > 0 ? Math.scalb(1.0, Math.getExponent(share)) : 0);
  }
}
