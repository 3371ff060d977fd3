package aitta.server.cluster.peer.message;

import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Messages between nodes for listing the keys of a bucket. */
public final class ListingMessage {
  private ListingMessage() {}

  /**
   * Requests the listing entries of several ranges, merged in byte order. In {@code from} and
   * {@code to}, each character represents one byte of a row key.
   *
   * @param from the lower bound, inclusive
   * @param to the upper bound, exclusive; empty for no upper bound
   * @param limit the maximum number of entries in the response
   * @param maxBytes the approximate size limit of the response; one entry is always allowed
   * @param ledOnly if true, the receiver lists only the ranges for which it is the Raft leader, and
   *     the result includes all writes acknowledged before the request
   * @param epochs for a strict listing, the epoch in which the coordinator collects each range's
   *     quorum; otherwise empty. Release 2.0.0 ignores it
   */
  public record ListRows(
      long id,
      List<Integer> ranges,
      String from,
      String to,
      int limit,
      int maxBytes,
      ListRequest.Show show,
      boolean latest,
      boolean ledOnly,
      Map<Integer, Integer> epochs)
      implements PeerMessage.PeerRequest {
    public ListRows {
      ranges = List.copyOf(ranges);
      epochs = Collections.unmodifiableMap(new TreeMap<>(epochs));
    }

    /** Returns whether a replica that counts in this epoch may list the range. */
    public boolean accepts(int range, int epoch) {
      return epochs.getOrDefault(range, epoch) == epoch;
    }

    /** Returns the same request for other ranges. */
    public ListRows of(List<Integer> others) {
      return new ListRows(id, others, from, to, limit, maxBytes, show, latest, ledOnly, epochs);
    }
  }

  /**
   * The response to {@link ListRows}.
   *
   * @param reached the first row that was not read; empty if all rows were read
   * @param missing the requested ranges that the responding node cannot list
   * @param withoutLog if {@code ledOnly} was set, the missing ranges that have never had a Raft log
   *     on the responding node
   */
  public record Rows(
      long id,
      List<ListEntry> entries,
      String reached,
      List<Integer> missing,
      List<Integer> withoutLog)
      implements PeerMessage.PeerResponse {
    public Rows {
      entries = List.copyOf(entries);
      missing = List.copyOf(missing);
      withoutLog = List.copyOf(withoutLog);
    }

    /**
     * Returns a copy of this response that also reports the ranges in {@code more} as missing.
     *
     * @param unused the new value of {@code withoutLog}
     */
    public Rows without(List<Integer> more, List<Integer> unused) {
      List<Integer> all = new ArrayList<>(missing);
      all.addAll(more);
      return new Rows(id, entries, reached, all, unused);
    }
  }
}
