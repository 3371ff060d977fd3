package aitta.client;

import aitta.core.model.PartKind;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read: one version, several siblings, a page of fields, or a missing key.
 *
 * <p>The result carries a causal context that identifies the versions it contains. A write with
 * this context ({@link WriteOptions#after}) supersedes exactly those versions.
 */
public sealed interface ReadResult {
  /**
   * Returns the opaque causal context of the versions that were read. A context never expires and
   * is valid on any node. Returns null for a map or set, whose fields each have their own context,
   * and for a key of which a batch found no trace.
   */
  @Nullable String context();

  /**
   * Returns the distinct live values in no particular order. Deleted and expired siblings are
   * omitted, so writing a merge of these values undoes a concurrent delete. {@link
   * Siblings#versions} includes them.
   */
  List<Value> values();

  /**
   * Returns the value, or an empty result if the key is missing.
   *
   * @throws IllegalStateException if the key has siblings, even if all but one are deleted or have
   *     expired. In that case merge {@link #values} and write the result (see {@link
   *     AittaClient#update}), or set the bucket's conflict policy to {@code latest}.
   */
  Optional<Value> single();

  /** The key has one live version, or several with equal content. The context covers them all. */
  record Found(StoredVersion version, String context) implements ReadResult {
    public Value value() {
      return Objects.requireNonNull(version.value());
    }

    @Override
    public List<Value> values() {
      return List.of(value());
    }

    @Override
    public Optional<Value> single() {
      return Optional.of(value());
    }
  }

  /**
   * The key has several concurrent versions, which the application should merge.
   *
   * @param versions two or more versions, including deleted and expired ones
   * @param etag one ETag that identifies the whole set of siblings
   */
  record Siblings(List<StoredVersion> versions, @Nullable String etag, String context)
      implements ReadResult {
    public Siblings {
      versions = List.copyOf(versions);
    }

    @Override
    public List<Value> values() {
      return versions.stream()
          .filter(version -> !version.isDeleted())
          .map(StoredVersion::value)
          .distinct()
          .toList();
    }

    @Override
    public Optional<Value> single() {
      throw new IllegalStateException(
          "the key has "
              + versions.size()
              + " concurrent versions; merge values() and write the result");
    }
  }

  /**
   * One page of the fields of a map, set or similar object. Only strong buckets have such objects.
   *
   * @param fields the fields, in the byte order of their names unless another order was requested
   * @param expires the expiry time, or null if the object does not expire
   * @param next the cursor of the next page, or null on the last page
   */
  record Fields(PartKind kind, List<Field> fields, @Nullable Instant expires, @Nullable String next)
      implements ReadResult {
    public Fields {
      fields = List.copyOf(fields);
    }

    @Override
    public @Nullable String context() {
      return null;
    }

    @Override
    public List<Value> values() {
      throw new IllegalStateException(
          "the object is a "
              + kind.label()
              + ", which has fields instead of a value; read it with fields()");
    }

    @Override
    public Optional<Value> single() {
      return Optional.of(values().get(0));
    }
  }

  /** The key has no live version: it was never written, was deleted, or has expired. */
  record Missing(@Nullable String context) implements ReadResult {
    @Override
    public List<Value> values() {
      return List.of();
    }

    @Override
    public Optional<Value> single() {
      return Optional.empty();
    }
  }
}
