package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.util.List;
import java.util.Set;

/** Result of a {@link Request}. Each request ends with one of these by its timeout. */
public sealed interface Outcome {
  /**
   * Merged siblings of a read; may be empty.
   *
   * @param answered replicas that had answered
   * @param n owners of the key's range
   * @param hasFields whether the key is an object with fields instead of a value; always false in
   *     an eventual bucket
   */
  record ReadDone(Siblings siblings, int answered, int n, boolean hasFields) implements Outcome {}

  /**
   * A page of the fields of an object in a strong bucket.
   *
   * @param answered number of owners in a majority
   * @param object context of the object's last change
   */
  record PartsRead(PartPage page, int answered, int n, ClientContext object) implements Outcome {}

  /**
   * The write is durable on w replicas.
   *
   * @param siblings merged view of the coordinator after the write
   * @param dot the new version
   * @param seen context for the client: what it superseded and the new version
   */
  record WriteDone(Siblings siblings, Dot dot, ClientContext seen, int answered, int n)
      implements Outcome {}

  /**
   * Commands of another protocol have run.
   *
   * @param reply as that protocol encodes it
   */
  record CommandsDone(byte[] reply) implements Outcome {}

  /**
   * Several requests were carried out together.
   *
   * @param outcomes in their order
   */
  record AllDone(List<Outcome> outcomes) implements Outcome {
    public AllDone {
      outcomes = List.copyOf(outcomes);
    }
  }

  /**
   * One of several requests could not be carried out, so none was.
   *
   * @param index of that request, from 0 on
   * @param outcome what it would have had alone
   */
  record OneRefused(int index, Outcome outcome) implements Outcome {}

  /** The answer would be larger than one may be; nothing was done. */
  record TooLarge(long maxBytes) implements Outcome {}

  /**
   * Commands have nothing to answer yet, and have done nothing. The answer follows once there is
   * one.
   *
   * @param keys objects of which one has to change before
   * @param commands in the form in which they mean the same later
   */
  record NothingYet(List<Key> keys, byte[] commands) implements Outcome {
    public NothingYet {
      keys = List.copyOf(keys);
    }
  }

  /** The precondition did not hold; nothing was written. */
  record PreconditionFailed(Siblings current) implements Outcome {}

  /** Too few replicas answered in time. A write may still take effect. */
  record QuorumNotMet(int required, int received, String detail) implements Outcome {
    /** Detail for a repeated write that took effect, but whose reply was too long to be stored. */
    public static final String REPLY_LOST = "it was done, but its answer was lost with the leader";

    /** Whether it is unknown if the write took effect, or still will. */
    public boolean leavesEffectUnknown() {
      return !detail.endsWith("nothing was done") && !detail.equals(REPLY_LOST);
    }
  }

  /** The write would make too many siblings, or too many bytes of them; nothing was done. */
  record TooManySiblings(int count, long bytes) implements Outcome {}

  /**
   * The object is of another kind than the request is for; nothing was done.
   *
   * @param detail what it is
   */
  record WrongKind(String detail) implements Outcome {
    private static final Set<String> OF_REDIS = Set.of("a list", "a stream");

    /** Whether it is an object that only programs made for Redis read and change. */
    public boolean isOfRedis() {
      return OF_REDIS.contains(detail);
    }
  }

  /**
   * The request {@linkplain Request#needsStrongBucket needs a strong bucket}, but its bucket is
   * eventual; nothing was done.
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

  /** The context names versions that were never written; nothing was done. */
  record InvalidContext(String detail) implements Outcome {}

  /** The node sheds load; nothing was done. */
  record Overloaded(String detail) implements Outcome {}

  /**
   * Another request has kept the leader of the key's range busy for all the time; nothing was done.
   */
  record Busy(String detail) implements Outcome {}

  /** The node is starting or leaving, or the client has gone; nothing was done. */
  record NotReady(String detail) implements Outcome {}
}
