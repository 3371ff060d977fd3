package aitta.client;

import aitta.core.model.PartKind;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Result of a read: one version, several siblings, or nothing.
 *
 * <p>Each has a context that identifies the versions it shows. A write with this context ({@link
 * WriteOptions#after}) supersedes exactly those.
 */
public sealed interface ReadResult {
  /**
   * Opaque context token for this key. Never expires, and works with any node. Null for an object
   * with fields, which have contexts of their own.
   */
  String context();

  /** All live values, in no particular order: none, one, or one for each live sibling. */
  List<Value> values();

  /**
   * The value, if there is one.
   *
   * @throws IllegalStateException if there are siblings: merge {@link #values} and write the
   *     result, see {@link AittaClient#update}, or set the bucket's conflict policy to {@code
   *     latest}
   */
  Optional<Value> single();

  /** Single live version. */
  record Found(StoredVersion version, String context) implements ReadResult {
    public Value value() {
      return version.value();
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
   * Concurrent versions.
   *
   * @param versions two or more, tombstones included
   * @param etag of all siblings together
   */
  record Siblings(List<StoredVersion> versions, String etag, String context) implements ReadResult {
    public Siblings {
      versions = List.copyOf(versions);
    }

    @Override
    public List<Value> values() {
      return versions.stream()
          .filter(version -> !version.isDeleted())
          .map(StoredVersion::value)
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
   * One page of an object that has fields instead of a value. Only strong buckets have such
   * objects.
   *
   * @param fields in the byte order of their names, unless asked for otherwise
   * @param expires null without a time to live
   * @param next cursor of the next page; null on the last
   */
  record Fields(PartKind kind, List<Field> fields, Instant expires, String next)
      implements ReadResult {
    public Fields {
      fields = List.copyOf(fields);
    }

    @Override
    public String context() {
      return null;
    }

    @Override
    public List<Value> values() {
      throw new IllegalStateException(
          "the object is a " + kind.label() + ": it has fields, and no value");
    }

    @Override
    public Optional<Value> single() {
      return Optional.of(values().get(0));
    }
  }

  /** No live version: never written, deleted, or expired. */
  record Missing(String context) implements ReadResult {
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
