package aitta.server.cluster.peer.message;

import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest;
import java.util.ArrayList;
import java.util.List;

/** Messages between nodes about listings. */
public final class ListingMessage {
  private ListingMessage() {}

  /**
   * Asks for the entries of several ranges, merged in byte order.
   *
   * @param from first row, included; one character per byte, as in {@code to}
   * @param to last row, excluded; empty for the end
   * @param limit maximum number of entries in the answer
   * @param maxBytes approximate limit of the answer's size; one entry is always allowed
   * @param ledOnly whether the node answers only for ranges whose logs it leads, and then with all
   *     that was acknowledged before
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
      implements PeerMessage.Question {
    public ListRows {
      ranges = List.copyOf(ranges);
    }

    /** Copies the question for other ranges. */
    public ListRows of(List<Integer> others) {
      return new ListRows(id, others, from, to, limit, maxBytes, show, latest, ledOnly);
    }
  }

  /**
   * Entries of all ranges but {@code missing}, up to {@code reached}.
   *
   * @param reached first row that was not read; empty if all were
   * @param missing ranges that this node cannot answer for
   * @param withoutLog those of them that have never had a log here, if leaders were asked for
   */
  public record Rows(
      long id,
      List<ListEntry> entries,
      String reached,
      List<Integer> missing,
      List<Integer> withoutLog)
      implements PeerMessage.Reply {
    public Rows {
      entries = List.copyOf(entries);
      missing = List.copyOf(missing);
      withoutLog = List.copyOf(withoutLog);
    }

    /** Copies the answer, with more ranges missing. */
    public Rows without(List<Integer> more, List<Integer> unused) {
      List<Integer> all = new ArrayList<>(missing);
      all.addAll(more);
      return new Rows(id, entries, reached, all, unused);
    }
  }
}
