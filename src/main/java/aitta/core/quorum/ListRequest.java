package aitta.core.quorum;

import java.time.Duration;

/**
 * Request for a page of names in byte order.
 *
 * <p>Rows are named {@code bucket, zero byte, key}, with one character per byte, so that text order
 * is byte order.
 *
 * @param from first row, inclusive
 * @param to last row, exclusive; see also {@link Show#HASHED}
 * @param limit maximum number of entries
 * @param maxBytes approximate maximum size of the page; it has at least one entry
 * @param latest whether the bucket's conflict policy is {@code latest}
 * @param r owners of each range that are asked. What one of them has missed is read from a quorum,
 *     so a page from a quorum shows all that was acknowledged before. For keys of eventual buckets
 *     alone: those of strong ones are listed by the leaders
 */
public record ListRequest(
    Show show,
    String from,
    String to,
    int limit,
    int maxBytes,
    boolean latest,
    Duration timeout,
    ConsistencyLevel r) {

  /** Makes a request to one owner of each range. */
  public ListRequest(
      Show show,
      String from,
      String to,
      int limit,
      int maxBytes,
      boolean latest,
      Duration timeout) {
    this(show, from, to, limit, maxBytes, latest, timeout, ConsistencyLevel.ONE);
  }

  /** Content of the entries. The order is part of the wire format: add at the end. */
  public enum Show {
    /** Names of buckets with at least one live key. */
    BUCKETS,
    /** Keys only. */
    KEYS,
    /** Keys and versions without their values. */
    META,
    /** Keys and versions with their values. */
    VALUES,
    /** Keys with several versions, and these without their values. */
    CONFLICTS,
    /**
     * Names of buckets, a zero byte behind each, with the number and size of their keys; then how
     * many of these will expire, and the seconds until then, added up.
     */
    SIZES,
    /**
     * Keys as {@link #META}, in the order of their hashes, so that others which come and go do not
     * move them. {@link ListRequest#LEAF} characters precede the name of each row. Rows that begin
     * with {@code to} are listed, not those below it.
     */
    HASHED
  }

  /** Characters of the Merkle tree's leaf before rows that are listed by hash. */
  public static final int LEAF = 2;

  /** Bucket whose keys are listed; null for listings that may go through several. */
  public String bucket() {
    boolean isOfKeys = show == Show.KEYS || show == Show.META || show == Show.VALUES;
    int end = from.indexOf('\0');
    return isOfKeys && end >= 0 ? from.substring(0, end) : null;
  }

  /** Name of an entry's row, without what precedes it in some orders. */
  public String rowOf(ListEntry entry) {
    return show == Show.HASHED ? entry.name().substring(LEAF) : entry.name();
  }

  /** Lowest text behind all that begin with {@code prefix}; empty where there is none. */
  public static String behind(String prefix) {
    int length = prefix.length();
    while (length > 0 && prefix.charAt(length - 1) == 0xff) {
      length--;
    }
    return length == 0
        ? ""
        : prefix.substring(0, length - 1) + (char) (prefix.charAt(length - 1) + 1);
  }
}
