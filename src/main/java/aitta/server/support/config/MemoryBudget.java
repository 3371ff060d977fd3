package aitta.server.support.config;

import aitta.server.support.memory.Accounts;
import java.util.Locale;

/**
 * Divides the memory of a node. A limit whose setting is {@code auto} is derived from the {@link
 * Resources}; an explicit setting is used as it is, or refused if it cannot fit.
 *
 * <p>The process consists of the Java heap, the JVM's own overhead, and RocksDB's memtables and
 * block cache. The operating system uses any remaining memory to cache files. The other limits
 * apply within the heap. They are ceilings for different kinds of load, not reservations.
 *
 * @param bodyBytes the limit for request and response bodies, and separately for Redis commands and
 *     replies
 * @param journalQueueBytes the limit for writes that wait for a replica or for the event journal
 * @param siblingsBytes the total size to which a client's write may grow the versions of one key
 * @param maxConnections the limit for the connections of each client port
 * @param maxFeeds the limit for open change feeds
 */
public record MemoryBudget(
    Resources resources,
    long memtableBytes,
    long blockCacheBytes,
    long bodyBytes,
    long journalQueueBytes,
    long rowCacheBytes,
    long siblingsBytes,
    int maxConnections,
    int maxFeeds) {
  private static final long MIB = 1L << 20;

  /**
   * The memory outside the heap and RocksDB's caches: classes and the class archive, compiled code,
   * the JIT compiler, native libraries, direct buffers and the allocator's free lists.
   */
  private static final long BASE_OVERHEAD = 264 * MIB;

  /** The stacks and buffers of the additional threads for each core, up to 32 cores. */
  private static final long OVERHEAD_PER_CORE = MIB;

  /** The least memory that the heap and the overhead must leave for RocksDB. */
  private static final long LEAST_STORAGE = 16 * MIB;

  /** The part of the heap that is left to actors, the row cache and the garbage collector. */
  private static final long BASE_HEAP = 128 * MIB;

  /** The size of the largest request body, which must fit even on a small heap. */
  private static final long LARGEST_BODY = 16 * MIB;

  /** A heap up to this size gets the lowest limits for siblings and feeds. */
  private static final long SMALL_HEAP = 192 * MIB;

  /** A heap from this size gets the highest. {@code -Xmx512m} yields slightly more than this. */
  private static final long AMPLE_HEAP = 448 * MIB;

  private static final long CONNECTION_BYTES = 30 << 10;

  private static final String MEMTABLES = "aitta.storage.memtable-size";
  private static final String BLOCK_CACHE = "aitta.storage.block-cache-size";
  private static final String BODIES = "aitta.http.max-bytes-in-flight";
  private static final String QUEUE = "aitta.journal.queue-bytes";
  private static final String ROW_CACHE = "aitta.storage.row-cache-percent";
  private static final String CONNECTIONS = "aitta.http.max-connections";
  private static final String FEEDS = "aitta.http.max-feeds";

  static MemoryBudget read(SettingReader reader, Resources resources, LimitSettings limits) {
    long heap = resources.heapBytes();
    long forStorage = resources.memoryBytes() - heap - overheadBytes(resources);
    InvalidSettingException.unless(
        forStorage >= LEAST_STORAGE,
        "-Xmx",
        mebibytes(heap),
        String.format(
            "must be smaller, or the node needs more memory. It has %s, and needs at least %s in"
                + " addition to the Java heap",
            mebibytes(resources.memoryBytes()),
            mebibytes(overheadBytes(resources) + LEAST_STORAGE)));
    // RocksDB gets at most half as much as the heap, because several nodes may share the machine.
    long storage = Math.min(forStorage, heap / 2);
    long memtables =
        reader.isAuto(MEMTABLES)
            ? within(storage / 4, 4 * MIB, 256 * MIB)
            : reader.size(MEMTABLES, "1MiB", "1GiB");
    MemoryBudget budget =
        new MemoryBudget(
            resources,
            memtables,
            reader.isAuto(BLOCK_CACHE)
                ? Math.max(8 * MIB, storage - memtables)
                : reader.size(BLOCK_CACHE, "1MiB", "1TiB"),
            reader.isAuto(BODIES)
                ? within(spareHeap(resources) / 3, LARGEST_BODY, 128 * MIB)
                : reader.size(BODIES, Sizes.format(LARGEST_BODY), "64GiB"),
            reader.isAuto(QUEUE)
                ? within(heap / 8, limits.maxSiblingsBytes(), 64 * MIB)
                : reader.size(QUEUE, Sizes.format(limits.maxSiblingsBytes()), "4GiB"),
            heap / 100 * reader.integer(ROW_CACHE, 0, 50),
            reader.isAuto(LimitSettings.SIBLINGS_SIZE)
                ? Math.max(limits.maxValueBytes(), scaled(heap, 4 * MIB, limits.maxSiblingsBytes()))
                : limits.maxSiblingsBytes(),
            reader.isAuto(CONNECTIONS)
                ? (int) Math.min(4096, heap / 3 / CONNECTION_BYTES)
                : reader.integer(CONNECTIONS, 1, 100_000),
            reader.isAuto(FEEDS)
                ? (int) scaled(heap, 200, 2000)
                : reader.integer(FEEDS, 1, 100_000));
    budget.requireStorageFits(reader, forStorage);
    budget.requireHeapLimitsFit();
    return budget;
  }

  private void requireStorageFits(SettingReader reader, long forStorage) {
    String setting = reader.isAuto(BLOCK_CACHE) ? MEMTABLES : BLOCK_CACHE;
    InvalidSettingException.unless(
        memtableBytes + blockCacheBytes <= forStorage,
        setting,
        reader.text(setting),
        String.format(
            "must be smaller or auto. The memtables (%s) and the block cache (%s) must fit into the"
                + " %s that the Java heap and the JVM leave of the node's %s",
            mebibytes(memtableBytes),
            mebibytes(blockCacheBytes),
            mebibytes(forStorage),
            mebibytes(resources.memoryBytes())));
  }

  private void requireHeapLimitsFit() {
    InvalidSettingException.unless(
        bodyBytes + journalQueueBytes + rowCacheBytes <= resources.heapBytes() / 8 * 7,
        "-Xmx",
        mebibytes(resources.heapBytes()),
        String.format(
            "must be larger, or these settings must be smaller, because together they may use at"
                + " most seven eighths of the Java heap: %s (%s), %s (%s) and %s (%s)",
            BODIES,
            mebibytes(bodyBytes),
            QUEUE,
            mebibytes(journalQueueBytes),
            ROW_CACHE,
            mebibytes(rowCacheBytes)));
  }

  private static long spareHeap(Resources resources) {
    return resources.heapBytes() - BASE_HEAP;
  }

  private static long overheadBytes(Resources resources) {
    return BASE_OVERHEAD + OVERHEAD_PER_CORE * Math.min(32, resources.cores());
  }

  /** Returns the capacities of the node's accounts. */
  public Accounts.Shares shares() {
    long percent = resources.heapBytes() / 100;
    return new Accounts.Shares(8 * percent, 8 * percent, 16 * percent, 8 * percent, 10 * percent);
  }

  /** Returns the limit for the values that coordinators have requested from replicas. */
  public long readBytes() {
    return resources.heapBytes() / 8;
  }

  /**
   * Returns the limit for the large writes that each engine replicates at once. It is a small part
   * of the heap, because an owner holds several copies of the writes of several coordinators.
   */
  public long writeWindowBytes() {
    return resources.heapBytes() / 64;
  }

  /** Returns the limit for the values of acknowledged writes that still wait for a slow owner. */
  public long lingeringBytes() {
    return within(spareHeap(resources) / 6, 8 * MIB, 512 * MIB);
  }

  /** Returns the limit for the messages that are in flight on each channel to a peer. */
  public long peerBytes() {
    return within(spareHeap(resources) / 3, 12 * MIB, 128 * MIB);
  }

  /** Returns the limit for the large messages that have partly arrived. */
  public long reassemblyBytes() {
    return Math.max(peerBytes(), LARGEST_BODY + 4 * MIB);
  }

  /** Returns the limit for the changes that are buffered for the readers of change feeds. */
  public long feedBytes() {
    return resources.heapBytes() / 16;
  }

  /** Returns the limit for the cache of compiled Lua scripts. */
  public long scriptCacheBytes() {
    return within(spareHeap(resources) / 8, 8 * MIB, 32 * MIB);
  }

  /** Describes the budget in one line, for the log. */
  public String describe() {
    return String.format(
        Locale.ROOT,
        "Memory budget for %s and %d cores: heap %s, JVM overhead and direct buffers %s, memtables"
            + " %s, block cache %s. Limits within the heap: bodies %s, reads %s, journal queue %s,"
            + " row cache %s, feeds %s, queue per peer %s, siblings of a key %s,"
            + " writes in replication %s, writes for slow owners %s, %d connections per port,"
            + " %d open feeds",
        mebibytes(resources.memoryBytes()),
        resources.cores(),
        mebibytes(resources.heapBytes()),
        mebibytes(overheadBytes(resources)),
        mebibytes(memtableBytes),
        mebibytes(blockCacheBytes),
        mebibytes(bodyBytes),
        mebibytes(readBytes()),
        mebibytes(journalQueueBytes),
        mebibytes(rowCacheBytes),
        mebibytes(feedBytes()),
        mebibytes(peerBytes()),
        mebibytes(siblingsBytes),
        mebibytes(writeWindowBytes()),
        mebibytes(lingeringBytes()),
        maxConnections,
        maxFeeds);
  }

  /** Interpolates between the limit for a small heap and the limit for an ample heap. */
  private static long scaled(long heap, long least, long most) {
    long beyondSmall = within(heap, SMALL_HEAP, AMPLE_HEAP) - SMALL_HEAP;
    return least + (most - least) * beyondSmall / (AMPLE_HEAP - SMALL_HEAP);
  }

  private static long within(long value, long least, long most) {
    return Math.max(least, Math.min(most, value));
  }

  private static String mebibytes(long bytes) {
    return bytes / MIB + "MiB";
  }
}
