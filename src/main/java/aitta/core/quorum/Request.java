package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import aitta.core.version.Version;
import java.time.Duration;
import java.util.List;

/** Request of a client, mostly for one key, with the bucket's defaults applied. */
public sealed interface Request {
  Key key();

  /** Time that the client waits, from now on: 1 ms to 60 s. */
  Duration timeout();

  /** Whether it changes nothing, so that it may be repeated. */
  default boolean isRead() {
    return !(this instanceof Write);
  }

  /** Whether it may be sent again where its answer may be lost. */
  default boolean mayRepeat() {
    return isRead();
  }

  /**
   * Whether only a strong bucket can execute this request. An eventual bucket supports only reads,
   * unconditional writes and deletes of whole values; for anything else the outcome is {@link
   * Outcome.StrongBucketRequired}.
   */
  default boolean needsStrongBucket() {
    if (key().isPart()) {
      return true;
    }
    if (this instanceof Write write) {
      boolean isTouch = write.content() != null && write.content().isPresent();
      return write.precondition() != null || write.adds() || isTouch;
    }
    return !(this instanceof Read);
  }

  /**
   * Runs commands of another protocol on a strong bucket, where the key's range is led.
   *
   * @param commands as that protocol encodes them; the outcome is {@link Outcome.CommandsDone}
   * @param isRead whether they change nothing
   * @param waiter client that waits until they have something to answer; null if they answer now
   * @param place by which a leader recognizes them when they come again; null for none
   */
  record RunCommands(
      Key key, byte[] commands, boolean isRead, Duration timeout, Waiter waiter, Place place)
      implements Request {
    public RunCommands(Key key, byte[] commands, boolean isRead, Duration timeout) {
      this(key, commands, isRead, timeout, null, null);
    }

    public RunCommands(Key key, byte[] commands, boolean isRead, Duration timeout, Waiter waiter) {
      this(key, commands, isRead, timeout, waiter, null);
    }

    /** Copies the request for another state of its client. */
    public RunCommands with(Waiter other) {
      return new RunCommands(key, commands, isRead, timeout, other, place);
    }

    /** Copies the request with other commands. */
    public RunCommands with(byte[] other) {
      return new RunCommands(key, other, isRead, timeout, waiter, place);
    }

    /** Copies the request with a place. */
    public RunCommands at(Place other) {
      return new RunCommands(key, commands, isRead, timeout, waiter, other);
    }

    @Override
    public boolean mayRepeat() {
      return isRead || waiter != null || place != null;
    }
  }

  /**
   * Place of a change among those that a node has under way. The next one there has a higher turn,
   * so a leader needs to know only the last one of each place. Lee et al., <i>Implementing
   * Linearizability at Large Scale and Low Latency</i>, 2015, section 3.
   *
   * @param node random, anew with each start of the node
   * @param isRepeated whether an earlier question for this change may still be on its way
   */
  record Place(long node, int number, long turn, boolean isRepeated) {
    public Place(long node, int number, long turn) {
      this(node, number, turn, false);
    }

    public Place repeated() {
      return new Place(node, number, turn, true);
    }

    public Place next() {
      return new Place(node, number, turn + 1);
    }
  }

  /**
   * Client that waits until its request has something to answer. Such a request may be repeated: it
   * is done once, and each repetition has the same answer.
   *
   * @param id random; the client has one such request at a time
   * @param number of the request, higher than those of the client before
   * @param maxMillis how long it waits in all; {@link #FOR_EVER} for no end
   * @param waitedMillis how long it has waited: who came first is served first
   * @param back id for the answer if there is none yet; 0 to wait no longer, but answer now
   */
  record Waiter(long id, long number, long maxMillis, long waitedMillis, long back) {
    public static final long FOR_EVER = Long.MAX_VALUE;

    public Waiter(long id, long number, long maxMillis) {
      this(id, number, maxMillis, 0, 0);
    }

    public boolean mayWait() {
      return back != 0;
    }
  }

  /**
   * Runs several requests on strong objects of one range together: all of them, or none. The
   * outcome is {@link Outcome.AllDone} or {@link Outcome.OneRefused}.
   *
   * @param requests reads and writes, one at least; their timeouts say nothing
   */
  record Several(List<Request> requests, Duration timeout) implements Request {
    public Several {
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
   * Reads the key's siblings.
   *
   * @param r replicas that must answer
   * @param strict whether only owners count
   */
  record Read(Key key, ConsistencyLevel r, boolean strict, Duration timeout) implements Request {}

  /**
   * Reads fields of an object in a strong bucket.
   *
   * @param key of the object
   */
  record ReadParts(Key key, PartRange range, Duration timeout) implements Request {}

  /**
   * Writes a value or a tombstone.
   *
   * @param content the value; null deletes
   * @param supersedes versions that the write replaces
   * @param precondition null for an ordinary write
   * @param w replicas that must have it durably
   * @param strict whether only owners count
   * @param latest whether the bucket's conflict policy is {@code latest}
   * @param id by which a strong bucket recognizes the write when it is repeated; empty for none
   */
  record Write(
      Key key,
      Content content,
      Supersedes supersedes,
      Precondition precondition,
      ConsistencyLevel w,
      boolean strict,
      boolean latest,
      Duration timeout,
      String id)
      implements Request {
    /** Characters of an id. */
    public static final int MAX_ID = 128;

    public Write(
        Key key,
        Content content,
        Supersedes supersedes,
        Precondition precondition,
        ConsistencyLevel w,
        boolean strict,
        boolean latest,
        Duration timeout) {
      this(key, content, supersedes, precondition, w, strict, latest, timeout, "");
    }

    /** Whether it replaces all versions that owners know. */
    public boolean replacesAll() {
      return supersedes == Supersedes.AllKnown.INSTANCE;
    }

    /** Whether it adds to a number: done twice, it would count twice. */
    public boolean adds() {
      return supersedes == Supersedes.Increment.INSTANCE;
    }

    /** The context that the client has sent; empty if it has sent none. */
    public ClientContext seen() {
      return supersedes instanceof Supersedes.Exactly exactly
          ? exactly.seen()
          : ClientContext.NOTHING;
    }

    /** Copies the request with another context. */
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

    /** Copies the request with an id. */
    public Write withId(String other) {
      return new Write(key, content, supersedes, precondition, w, strict, latest, timeout, other);
    }

    /** Copies the request with another timeout. */
    public Write within(Duration left) {
      return new Write(key, content, supersedes, precondition, w, strict, latest, left, id);
    }
  }

  /**
   * Value with its metadata.
   *
   * @param expiresAtMillis wall clock, ms since 1970; 0 for never
   * @param contentEncoding empty for none
   * @param use how the value is taken
   * @param ttlMillis time to live from which the end was made; 0 for none. The leader of a strong
   *     bucket counts it from the time of its log instead
   */
  record Content(
      byte[] value,
      String contentType,
      String contentEncoding,
      long expiresAtMillis,
      Use use,
      long ttlMillis) {
    /** How a value is taken. The order is part of the message format: add new ones at the end. */
    public enum Use {
      /** As it is. */
      GIVEN,
      /** Not at all: the present value stays, and only ends at another time. */
      PRESENT
    }

    public Content(byte[] value, String contentType, String contentEncoding, long expiresAtMillis) {
      this(value, contentType, contentEncoding, expiresAtMillis, Use.GIVEN, 0);
    }

    /**
     * Makes the content of a conditional write that only changes when the present value ends.
     *
     * @param expiresAtMillis as above
     */
    public static Content present(long expiresAtMillis) {
      return new Content(new byte[0], Version.DEFAULT_TYPE, "", expiresAtMillis, Use.PRESENT, 0);
    }

    /**
     * Copies the content with a time to live.
     *
     * @param ttl null for none
     * @param nowMillis from when it counts, ms since 1970
     */
    public Content lasting(Duration ttl, long nowMillis) {
      return ttl == null
          ? this
          : new Content(
              value, contentType, contentEncoding, nowMillis + ttl.toMillis(), use, ttl.toMillis());
    }

    /** Counts its time to live, if it has one, from another time. */
    public Content from(long nowMillis) {
      return ttlMillis == 0 ? this : lasting(Duration.ofMillis(ttlMillis), nowMillis);
    }

    /** Whether it stands for the value that is there. */
    public boolean isPresent() {
      return use == Use.PRESENT;
    }
  }

  /** Versions that a write replaces. */
  sealed interface Supersedes {
    /** All versions acknowledged before, as far as reachable owners know. */
    enum AllKnown implements Supersedes {
      INSTANCE
    }

    /** None: the new version becomes a sibling of what is there. */
    enum Nothing implements Supersedes {
      INSTANCE
    }

    /** The versions that the client has seen. */
    record Exactly(ClientContext seen) implements Supersedes {}

    /**
     * The present version, in a strong bucket: the content comes from a backup. If the key is new
     * to the bucket, it keeps the dot and the modification time that it had in the backup.
     *
     * @param millis modification time, ms since 1970
     */
    record Restored(Dot dot, long millis) implements Supersedes {}

    /**
     * The present number, in a strong bucket: the content is added to it. The expiry of the content
     * applies if the number does not exist yet.
     */
    enum Increment implements Supersedes {
      INSTANCE
    }
  }
}
