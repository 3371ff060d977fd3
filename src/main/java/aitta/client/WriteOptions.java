package aitta.client;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Options of a write or delete. Null means the bucket's default.
 *
 * @param basis versions that the write replaces, or its condition
 * @param w replicas that must have it durably: a number, {@code one}, {@code quorum} or {@code all}
 * @param strict whether only owners count
 * @param timeout for the cluster to answer, 1 ms to 60 s; null for the server's default, 2 s
 * @param ttl time to live, 1 s to 3650 d; ignored by a delete
 * @param id by which a strong bucket knows the write when it is repeated; empty for a new one with
 *     each call, null for none
 */
public record WriteOptions(
    Basis basis, String w, Boolean strict, Duration timeout, Duration ttl, String id) {
  /** Plain overwrite with the bucket's defaults. */
  public static final WriteOptions DEFAULT =
      new WriteOptions(Overwrite.INSTANCE, null, null, null, null, null);

  /** Versions that a write replaces, or its condition. */
  public sealed interface Basis {}

  /** Replaces all versions acknowledged before. */
  public enum Overwrite implements Basis {
    INSTANCE
  }

  /** Replaces nothing: the new version becomes a sibling of what is there. */
  public enum Beside implements Basis {
    INSTANCE
  }

  /** Replaces exactly the versions that the context covers. */
  public record After(String context) implements Basis {
    public After {
      Objects.requireNonNull(context, "a write after a read needs its context");
    }
  }

  /** Writes only if the key does not exist. Needs a strong bucket. */
  public enum IfAbsent implements Basis {
    INSTANCE
  }

  /**
   * Writes only if the current version has one of these ETags. Needs a strong bucket.
   *
   * @param etags without quotes; empty for any version
   */
  public record IfMatch(List<String> etags) implements Basis {
    public IfMatch {
      etags = List.copyOf(etags);
    }
  }

  /**
   * Replaces exactly the versions that {@code context} covers. Others are concurrent and stay as
   * siblings: nothing is lost.
   */
  public WriteOptions after(String context) {
    return with(new After(context));
  }

  /** Replaces exactly the versions that were read. */
  public WriteOptions after(ReadResult read) {
    return after(read.context());
  }

  /** Replaces nothing: the new version becomes a sibling of what is there. */
  public WriteOptions beside() {
    return with(Beside.INSTANCE);
  }

  /**
   * Writes only if the key does not exist, so at most one of several concurrent writers succeeds.
   * Needs a strong bucket.
   */
  public WriteOptions ifAbsent() {
    return with(IfAbsent.INSTANCE);
  }

  /**
   * Writes only if the current version has one of these ETags (compare-and-set). Needs a strong
   * bucket.
   */
  public WriteOptions ifMatch(String... etags) {
    return with(new IfMatch(List.of(etags)));
  }

  public WriteOptions w(int replicas) {
    return w(Integer.toString(replicas));
  }

  public WriteOptions w(String level) {
    return new WriteOptions(basis, level, strict, timeout, ttl, id);
  }

  /** Counts only owners, no fallback nodes. */
  public WriteOptions strictly() {
    return new WriteOptions(basis, w, true, timeout, ttl, id);
  }

  public WriteOptions timeout(Duration limit) {
    return new WriteOptions(basis, w, strict, limit, ttl, id);
  }

  public WriteOptions ttl(Duration time) {
    return new WriteOptions(basis, w, strict, timeout, time, id);
  }

  /**
   * Does the write once, though the client sends it again where no answer came. Only for buckets
   * that are strong; others refuse it.
   */
  public WriteOptions once() {
    return once("");
  }

  /**
   * Does the write once, also if the program itself repeats it: within 10 minutes, one with the
   * same id has the first answer. Only for buckets that are strong; others refuse it.
   *
   * @param id 1 to 128 visible characters of ASCII, another one for each write of a key
   */
  public WriteOptions once(String id) {
    return new WriteOptions(basis, w, strict, timeout, ttl, id);
  }

  private WriteOptions with(Basis other) {
    return new WriteOptions(other, w, strict, timeout, ttl, id);
  }

  /**
   * Whether the write may be repeated if it is unknown whether an attempt took effect.
   *
   * <p>Plain overwrites and writes after a context may: at worst, two equal siblings are left. A
   * write beside others would leave two versions, and a conditional one would fail on its own first
   * attempt. With an id, any write may.
   */
  boolean isRepeatable() {
    return id != null || basis == Overwrite.INSTANCE || basis instanceof After;
  }

  /** Id to send with a call, however often; null for none. */
  String idOfCall() {
    return id != null && id.isEmpty() ? UUID.randomUUID().toString() : id;
  }
}
