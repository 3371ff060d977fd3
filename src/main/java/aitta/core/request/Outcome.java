package aitta.core.request;

import aitta.core.model.Key;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.util.List;
import java.util.Set;

/** The result of a {@link Request}. Every request gets exactly one outcome before its timeout. */
public sealed interface Outcome {
  /**
   * A read succeeded.
   *
   * @param siblings the merged versions of the key; empty if the key does not exist
   * @param answered number of replicas that responded
   * @param n number of owners of the key's range
   * @param hasFields whether the key is an object with fields instead of a value; always false in
   *     an eventual bucket
   */
  record ReadDone(Siblings siblings, int answered, int n, boolean hasFields) implements Outcome {}

  /**
   * A write succeeded and is durable on w replicas.
   *
   * @param siblings the coordinator's merged versions of the key after the write
   * @param dot identifies the new version
   * @param seen causal context for the client, which covers the new version and the versions that
   *     it superseded
   */
  record WriteDone(Siblings siblings, Dot dot, ClientContext seen, int answered, int n)
      implements Outcome {}

  /**
   * Too few replicas responded in time.
   *
   * @param effect what is known about the effect of the request, if it was a write
   * @param isDiskFull whether a replica refused the write because its disk is full or has failed;
   *     false if the outcome comes from a node before release 2.2.0
   */
  record QuorumNotMet(int required, int received, String detail, Effect effect, boolean isDiskFull)
      implements Outcome {
    /** Part of the detail if long requests occupied the leader. Metrics recognize it. */
    public static final String STILL_WORKING =
        "was still working on this request or on earlier large ones at the timeout";

    /** Part of the detail if a tenant's writes held too much memory. Metrics recognize it. */
    public static final String GAVE_WAY = "this node needs the write's memory for other requests";

    /** What a failed write has done. Peers exchange the ordinals, so only append constants. */
    public enum Effect {
      /** The write may or may not take effect, now or later. */
      UNKNOWN,
      /** The write has had no effect and never will. */
      NONE,
      /** The write has taken effect, but its response is lost. */
      APPLIED
    }

    public QuorumNotMet(int required, int received, String detail, Effect effect) {
      this(required, received, detail, effect, false);
    }

    /** Creates a failure whose effect is unknown. */
    public QuorumNotMet(int required, int received, String detail) {
      this(required, received, detail, Effect.UNKNOWN);
    }

    /** Returns the failure of a request that certainly had no effect. Its detail says so. */
    public static QuorumNotMet withoutEffect(int required, String why) {
      return new QuorumNotMet(required, 0, why + "; nothing was done", Effect.NONE);
    }

    /**
     * Returns the outcome of a retried write that took effect, but whose response was too large to
     * be stored for retries.
     */
    public static QuorumNotMet replyLost(int majority) {
      return new QuorumNotMet(
          majority,
          majority,
          "the request was executed, but its response was lost in a leader failover; do not retry it",
          Effect.APPLIED);
    }

    /**
     * Returns whether the client can assume neither that the write took effect nor that it did not.
     */
    public boolean leavesEffectUnknown() {
      return effect == Effect.UNKNOWN;
    }
  }

  /** Marks a missed quorum as caused by a full disk. Other outcomes are returned unchanged. */
  default Outcome causedByFullDisk() {
    return this instanceof QuorumNotMet few
        ? new QuorumNotMet(few.required(), few.received(), few.detail(), few.effect(), true)
        : this;
  }

  /** Returns whether this is the failure of a write that has taken effect, or still may. */
  default boolean failedWithPossibleEffect() {
    return this instanceof QuorumNotMet notMet && notMet.effect() != QuorumNotMet.Effect.NONE;
  }

  /**
   * The write was refused because the key would exceed its limit on the number or total size of
   * siblings.
   */
  record TooManySiblings(int count, long bytes) implements Outcome {}

  /** The write was refused because its causal context names versions that were never written. */
  record InvalidContext(String detail) implements Outcome {}

  /**
   * The write was refused because a quota of its bucket is reached. Only the node of the client
   * produces this outcome.
   *
   * @param detail names the limit, the remedy and, if the client may see it, the usage
   */
  record QuotaReached(String detail) implements Outcome {}

  /** The node is overloaded and refused the request without executing it. */
  record Overloaded(String detail) implements Outcome {}

  /**
   * The request was not executed, because the node is starting or leaving, or the client has
   * disconnected.
   */
  record NotReady(String detail) implements Outcome {}

  /**
   * The request or its response would exceed a limit, so the request was not executed.
   *
   * @param maxBytes the limit that was exceeded or, for Redis commands, the limit that would
   *     suffice
   * @param detail names the limit that the request itself exceeds, as it would on every retry;
   *     empty if only the response is too large
   */
  record TooLarge(long maxBytes, String detail) implements Outcome {
    /** Creates the outcome for a response that is too large. */
    public TooLarge(long maxBytes) {
      this(maxBytes, "");
    }
  }

  /**
   * The request was refused because it {@linkplain Request#needsStrongBucket needs a strong
   * bucket}, but its bucket is eventual.
   */
  record StrongBucketRequired(String bucket) implements Outcome {
    /** Explains the refusal to a user, with the command that creates a strong bucket. */
    public String detail() {
      return String.format(
          "bucket '%1$s' is eventual, but this operation needs a strong bucket and was not done."
              + " Create a strong bucket with `aitta bucket create %1$s --strong`, or send"
              + " {\"consistency\":\"strong\"} to PUT /v1/buckets/%1$s. Only an empty bucket can"
              + " be changed, so choose another name if this bucket has keys",
          bucket);
    }
  }

  /**
   * The request triggered a bug in the leader of its range and was rolled back. It must not be
   * resent, because it would trigger the bug again.
   */
  record Failed(String detail) implements Outcome {}

  // The remaining outcomes come only from strong buckets.

  /** The precondition did not hold, so nothing was written. */
  record PreconditionFailed(Siblings current) implements Outcome {}

  /**
   * The request was refused because it does not apply to the type of the stored object.
   *
   * @param detail the actual type, such as "a list"
   */
  record WrongKind(String detail) implements Outcome {
    private static final Set<String> OF_REDIS = Set.of("a list", "a stream");

    /** Returns whether the object is a list or a stream, which only Redis commands can access. */
    public boolean isRedisOnly() {
      return OF_REDIS.contains(detail);
    }
  }

  /**
   * A page of the fields of an object in a strong bucket.
   *
   * @param answered the number of replicas to report to the client, which is a majority of the
   *     owners
   * @param object the causal context of the object's last change
   */
  record FieldsRead(StoredFieldPage page, int answered, int n, ClientContext object)
      implements Outcome {}

  /**
   * All requests of an atomic batch were executed.
   *
   * @param outcomes one outcome per request, in request order
   */
  record BatchDone(List<Outcome> outcomes) implements Outcome {
    public BatchDone {
      outcomes = List.copyOf(outcomes);
    }
  }

  /**
   * One request of an atomic batch was refused, so none of the requests was executed.
   *
   * @param index zero-based index of the refused request
   * @param outcome the outcome that this request would have had on its own
   */
  record BatchRefused(int index, Outcome outcome) implements Outcome {}

  /**
   * The commands of a {@link Request.RunCommands} were executed.
   *
   * @param reply the reply, encoded in the client's protocol (Redis)
   */
  record CommandsDone(byte[] reply) implements Outcome {}

  /**
   * A blocking command, such as BLPOP, has no result yet and has changed nothing. The reply is sent
   * later, once there is a result.
   *
   * @param keys the client stays blocked until one of these keys changes
   * @param commands the commands, rewritten so that they keep their meaning when they are retried
   */
  record Blocked(List<Key> keys, byte[] commands) implements Outcome {
    public Blocked {
      keys = List.copyOf(keys);
    }
  }

  /**
   * The request was not executed, because another request kept the leader of the key's range busy
   * until the timeout.
   */
  record Busy(String detail) implements Outcome {}
}
