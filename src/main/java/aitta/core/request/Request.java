package aitta.core.request;

import aitta.core.model.Key;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import aitta.core.version.Version;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client request, usually for one key, with the bucket's defaults already applied. */
public sealed interface Request {
  Key key();

  /** Returns how long the client waits for the outcome, counted from now: 1 ms to 60 s. */
  Duration timeout();

  /**
   * Reads all siblings of a key.
   *
   * @param r number of replicas that must respond
   * @param strict whether only owners count towards r; otherwise the quorum is sloppy and fallback
   *     nodes count too
   */
  record Read(Key key, ConsistencyLevel r, boolean strict, Duration timeout) implements Request {
    @Override
    public boolean isRead() {
      return true;
    }
  }

  /**
   * Writes a value or a tombstone.
   *
   * @param content the value; null for a delete
   * @param supersedes the versions that the write replaces
   * @param w number of replicas that must store the write durably
   * @param strict whether only owners count towards w; otherwise fallback nodes count too
   * @param latest whether the bucket's conflict policy is {@code latest} (last write wins)
   * @param id idempotency key with which a strong bucket deduplicates retries; may be empty
   */
  record Write(
      Key key,
      @Nullable Content content,
      Supersedes supersedes,
      @Nullable Precondition precondition,
      ConsistencyLevel w,
      boolean strict,
      boolean latest,
      Duration timeout,
      String id)
      implements Request {
    /** The maximum length of an idempotency key, in characters. */
    public static final int MAX_ID = 128;

    public Write(
        Key key,
        @Nullable Content content,
        Supersedes supersedes,
        @Nullable Precondition precondition,
        ConsistencyLevel w,
        boolean strict,
        boolean latest,
        Duration timeout) {
      this(key, content, supersedes, precondition, w, strict, latest, timeout, "");
    }

    @Override
    public boolean isRead() {
      return false;
    }

    /**
     * Returns whether this write is an overwrite, which supersedes all versions that the owners
     * know.
     */
    public boolean replacesAll() {
      return supersedes == Supersedes.AllKnown.INSTANCE;
    }

    /** Returns whether this write increments a counter. An increment is not idempotent. */
    public boolean isIncrement() {
      return supersedes == Supersedes.Increment.INSTANCE;
    }

    /** Returns the causal context that the client sent, or an empty context if it sent none. */
    public ClientContext seen() {
      return supersedes instanceof Supersedes.Exactly exactly
          ? exactly.seen()
          : ClientContext.NOTHING;
    }

    /** Returns a copy that supersedes exactly the versions in the given context. */
    public Write superseding(ClientContext other) {
      return new Write(
          key,
          content,
          new Supersedes.Exactly(other),
          precondition,
          w,
          strict,
          latest,
          timeout,
          id);
    }

    /** Returns a copy with the given precondition instead of its own. */
    public Write onlyIf(Precondition other) {
      return new Write(key, content, supersedes, other, w, strict, latest, timeout, id);
    }

    /** Returns a copy with the given idempotency key. */
    public Write withId(String other) {
      return new Write(key, content, supersedes, precondition, w, strict, latest, timeout, other);
    }

    /** Returns a copy with the given timeout. */
    public Write within(Duration left) {
      return new Write(key, content, supersedes, precondition, w, strict, latest, left, id);
    }
  }

  /**
   * A value to write, with its metadata.
   *
   * @param expiresAtMillis expiry in wall-clock ms since 1970; 0 if the value never expires
   * @param contentEncoding empty if the value is not encoded
   * @param use whether to store {@code value} or keep the current value
   * @param ttlMillis the TTL from which the expiry was computed, or 0. The leader of a strong
   *     bucket recomputes the expiry from the clock of its Raft log
   */
  record Content(
      byte[] value,
      String contentType,
      String contentEncoding,
      long expiresAtMillis,
      Use use,
      long ttlMillis) {
    /**
     * Selects which value a write stores. Ordinals are part of the wire format, so add new
     * constants at the end.
     */
    public enum Use {
      /** The write stores the given value. */
      GIVEN,
      /** The write keeps the current value and changes only its expiry. */
      PRESENT
    }

    public Content(byte[] value, String contentType, String contentEncoding, long expiresAtMillis) {
      this(value, contentType, contentEncoding, expiresAtMillis, Use.GIVEN, 0);
    }

    /**
     * Creates content that keeps the key's current value and changes only its expiry.
     *
     * @param expiresAtMillis new expiry in ms since 1970; 0 if the value never expires
     */
    public static Content present(long expiresAtMillis) {
      return new Content(new byte[0], Version.DEFAULT_TYPE, "", expiresAtMillis, Use.PRESENT, 0);
    }

    /**
     * Returns a copy with the given time to live.
     *
     * @param ttl null to leave the content unchanged
     * @param nowMillis start of the TTL, in ms since 1970
     */
    public Content withTtl(@Nullable Duration ttl, long nowMillis) {
      return ttl == null
          ? this
          : new Content(
              value, contentType, contentEncoding, nowMillis + ttl.toMillis(), use, ttl.toMillis());
    }

    /** Returns a copy with another expiry time. */
    public Content expiringAt(long millis) {
      return new Content(value, contentType, contentEncoding, millis, use, ttlMillis);
    }

    /** Returns whether the write keeps the key's current value and changes only its expiry. */
    public boolean isPresent() {
      return use == Use.PRESENT;
    }
  }

  /** Selects the existing versions that a write replaces. */
  sealed interface Supersedes {
    /** The write replaces all previously acknowledged versions that the reachable owners know. */
    enum AllKnown implements Supersedes {
      INSTANCE
    }

    /**
     * The write replaces nothing, so the new version becomes a sibling of any existing versions.
     */
    enum Nothing implements Supersedes {
      INSTANCE
    }

    /** The write replaces exactly the versions in the client's causal context. */
    record Exactly(ClientContext seen) implements Supersedes {}

    /**
     * The write restores a value from a backup into a strong bucket and replaces the current
     * version. If the key does not exist yet, the restored version keeps the dot and modification
     * time from the backup.
     *
     * @param millis modification time, in ms since 1970
     */
    record Restored(Dot dot, long millis) implements Supersedes {}

    /**
     * The write adds its content to a counter in a strong bucket. The content's expiry applies only
     * if the counter does not exist yet.
     */
    enum Increment implements Supersedes {
      INSTANCE
    }
  }

  /** Returns whether the request is read-only, and therefore safe to retry. */
  boolean isRead();

  /** Returns the size of the values or commands that the request writes, in bytes. */
  default long writtenBytes() {
    return switch (this) {
      case Write write -> write.content() == null ? 0 : write.content().value().length;
      case Batch batch -> batch.requests().stream().mapToLong(Request::writtenBytes).sum();
      case RunCommands run -> run.isRead() ? 0 : run.commands().length;
      case Read _, ReadFields _ -> 0;
    };
  }

  /** Returns whether the request is safe to resend when its response may have been lost. */
  default boolean mayRepeat() {
    return isRead();
  }

  /**
   * Returns whether only a strong bucket can execute this request. An eventual bucket supports only
   * reads, unconditional writes and deletes of whole values; for anything else the outcome is
   * {@link Outcome.StrongBucketRequired}.
   */
  default boolean needsStrongBucket() {
    if (key().isPart()) {
      return true;
    }
    if (this instanceof Write write) {
      boolean isTouch = write.content() != null && write.content().isPresent();
      return write.precondition() != null || write.isIncrement() || isTouch;
    }
    return !(this instanceof Read);
  }

  // Only strong buckets execute the remaining requests.

  /**
   * Reads a page of the fields of an object in a strong bucket.
   *
   * @param key the key of the object
   */
  record ReadFields(Key key, FieldRange range, Duration timeout) implements Request {
    @Override
    public boolean isRead() {
      return true;
    }
  }

  /**
   * An atomic batch of requests on strong objects in one range: either all are executed, or none.
   * The outcome is {@link Outcome.BatchDone} or {@link Outcome.BatchRefused}.
   *
   * @param requests at least one read or write; their own timeouts are ignored
   */
  record Batch(List<Request> requests, Duration timeout) implements Request {
    public Batch {
      requests = List.copyOf(requests);
    }

    @Override
    public Key key() {
      return requests.get(0).key();
    }

    @Override
    public boolean isRead() {
      return requests.stream().allMatch(Request::isRead);
    }
  }

  /**
   * Executes Redis commands in a strong bucket, on the leader of the key's range. The outcome is
   * {@link Outcome.CommandsDone}.
   *
   * @param commands the commands, encoded in the client's protocol
   * @param isRead whether the commands are read-only
   * @param waiter the client of a blocking command; null if the commands do not block
   * @param dedupId lets a leader deduplicate retries of this request; may be null
   */
  record RunCommands(
      Key key,
      byte[] commands,
      boolean isRead,
      Duration timeout,
      @Nullable Waiter waiter,
      @Nullable DedupId dedupId)
      implements Request {
    public RunCommands(Key key, byte[] commands, boolean isRead, Duration timeout) {
      this(key, commands, isRead, timeout, null, null);
    }

    public RunCommands(
        Key key, byte[] commands, boolean isRead, Duration timeout, @Nullable Waiter waiter) {
      this(key, commands, isRead, timeout, waiter, null);
    }

    /** Returns a copy with the given state of the blocked client. */
    public RunCommands with(Waiter other) {
      return new RunCommands(key, commands, isRead, timeout, other, dedupId);
    }

    /** Returns a copy with the given commands. */
    public RunCommands with(byte[] other) {
      return new RunCommands(key, other, isRead, timeout, waiter, dedupId);
    }

    /** Returns a copy with the given deduplication id. */
    public RunCommands at(DedupId other) {
      return new RunCommands(key, commands, isRead, timeout, waiter, other);
    }

    @Override
    public boolean mayRepeat() {
      return isRead || waiter != null || dedupId != null;
    }
  }

  /**
   * Identifies a write so that a leader can deduplicate retries. Each write that a node has in
   * flight occupies one numbered slot. The next write in the same slot has a higher sequence
   * number, so a leader has to remember only the last write per slot. Lee et al., <i>Implementing
   * Linearizability at Large Scale and Low Latency</i>, 2015, section 3.
   *
   * @param node random id of the sender, which changes at every restart
   * @param isRepeated whether an earlier attempt at this write may still be in flight
   */
  record DedupId(long node, int number, long sequence, boolean isRepeated) {
    public DedupId(long node, int number, long sequence) {
      this(node, number, sequence, false);
    }

    public DedupId repeated() {
      return new DedupId(node, number, sequence, true);
    }

    public DedupId next() {
      return new DedupId(node, number, sequence + 1);
    }
  }

  /**
   * A client that is blocked in a command such as BLPOP. Its request is safe to retry: it is
   * executed once, and every retry gets the same reply.
   *
   * @param id random id of the client, which has at most one blocking request at a time
   * @param number sequence number of the request, higher than those of the client's earlier
   *     requests
   * @param maxMillis total time that the client may block; {@link #FOR_EVER} for no limit
   * @param waitedMillis time that the client has been blocked; the longest-waiting client is served
   *     first
   * @param replyId request id to which a deferred reply is sent; 0 to reply now instead of blocking
   */
  record Waiter(long id, long number, long maxMillis, long waitedMillis, long replyId) {
    public static final long FOR_EVER = Long.MAX_VALUE;

    public Waiter(long id, long number, long maxMillis) {
      this(id, number, maxMillis, 0, 0);
    }

    public boolean mayWait() {
      return replyId != 0;
    }
  }
}
