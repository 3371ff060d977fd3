package aitta.server.cluster.peer.message;

import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest;
import java.util.ArrayList;
import java.util.List;

/** Messages between nodes for listing the keys of a bucket. */
public final class ListingMessage {
  private ListingMessage() {}

  /**
   * Requests the entries of several ranges, merged in byte order.
   *
   * @param from the first row, inclusive; one character per byte
   * @param to the last row, exclusive; one character per byte; empty for no upper bound
   * @param limit the maximum number of entries in the response
   * @param maxBytes the approximate size limit of the response; one entry is always allowed
   * @param ledOnly whether the receiver lists only the ranges for which it is the Raft leader,
   *     including all previously acknowledged writes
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
      boolean ledOnly)
      implements PeerMessage.PeerRequest {
    public ListRows {
      ranges = List.copyOf(ranges);
    }

    /** Returns the same request for other ranges. */
    public ListRows of(List<Integer> others) {
      return new ListRows(id, others, from, to, limit, maxBytes, show, latest, ledOnly);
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
     * Returns a copy in which {@code more} is added to the missing ranges and {@code unused}
     * replaces {@code withoutLog}.
     */
    public Rows without(List<Integer> more, List<Integer> unused) {
      List<Integer> all = new ArrayList<>(missing);
      all.addAll(more);
      return new Rows(id, entries, reached, all, unused);
    }
  }
}
