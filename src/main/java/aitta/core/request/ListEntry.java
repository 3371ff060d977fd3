package aitta.core.request;

import aitta.core.model.PartKind;
import aitta.core.version.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One bucket or key in a listing.
 *
 * @param name either a bucket name, or {@code bucket + '\0' + key}; each character represents one
 *     byte
 * @param versions the versions that a read would return, ordered by dot; empty or without values if
 *     the request did not ask for them
 * @param sizes size of each value in bytes; for {@link ListRequest.Show#SIZES}, the totals
 *     described there
 * @param kind the type of a collection, such as a map; null for a key with a single value
 * @param expiresAtMillis expiry of a collection, in ms since 1970; 0 if it never expires
 */
public record ListEntry(
    String name,
    List<Version> versions,
    List<Long> sizes,
    @Nullable PartKind kind,
    long expiresAtMillis) {
  public ListEntry {
    versions = List.copyOf(versions);
    sizes = List.copyOf(sizes);
    if (!versions.isEmpty() && versions.size() != sizes.size()) {
      throw new IllegalArgumentException(
          "expected one size per version, but got %s sizes for %s versions"
              .formatted(sizes.size(), versions.size()));
    }
  }

  public ListEntry(String name, List<Version> versions, List<Long> sizes) {
    this(name, versions, sizes, null, 0);
  }

  /**
   * Creates the entry for a key that holds a value, with only the details that {@code show}
   * selects.
   *
   * @param versions the versions that a read would return, with their values
   */
  public static ListEntry of(String name, List<Version> versions, ListRequest.Show show) {
    if (show == ListRequest.Show.KEYS) {
      return new ListEntry(name, List.of(), List.of());
    }
    List<Long> sizes = versions.stream().map(version -> (long) version.value().length).toList();
    boolean whole = show == ListRequest.Show.VALUES;
    return new ListEntry(
        name, whole ? versions : versions.stream().map(Version::withoutValue).toList(), sizes);
  }

  /** Creates the entry for an object with fields, such as a map or a set. */
  public static ListEntry ofKind(String name, PartKind kind, long expiresAtMillis) {
    return new ListEntry(name, List.of(), List.of(), kind, expiresAtMillis);
  }

  /**
   * Merges this entry with an entry for the same name from another range. If the entries hold the
   * totals of a bucket, the totals are added up. Otherwise an entry for a collection wins over one
   * for a plain value, and this entry wins a tie.
   */
  public ListEntry joined(ListEntry other) {
    if (!versions.isEmpty() || sizes.isEmpty()) {
      return kind == null && other.kind != null ? other : this;
    }
    List<Long> sums = new ArrayList<>();
    for (int i = 0; i < sizes.size(); i++) {
      sums.add(sizes.get(i) + other.sizes.get(i));
    }
    return new ListEntry(name, versions, sums, kind, expiresAtMillis);
  }

  /** Returns the approximate size of this entry in memory and in a response, in bytes. */
  public long bytes() {
    long bytes = name.length() + 32L;
    for (Version version : versions) {
      bytes += 128L + version.value().length + version.contentType().length();
    }
    return bytes;
  }
}
