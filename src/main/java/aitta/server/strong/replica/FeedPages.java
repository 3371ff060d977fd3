package aitta.server.strong.replica;

import aitta.core.feed.FeedPosition;
import aitta.core.feed.KnownFeedPositions;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest.Show;
import aitta.core.strong.ChangeIndex;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.strong.table.CommittedRows;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Builds the pages of a strong bucket's change feed. Change numbers are derived from Raft log
 * indexes, so they are the same on every owner.
 */
final class FeedPages {
  private static final int MAX_SCANNED = 512;

  private FeedPages() {}

  /**
   * Returns the next page of changes, or a refusal if the cursor has expired.
   *
   * @param rows the state after all committed entries
   */
  static PeerMessage.PeerResponse answer(RangeMessage.FetchChanges fetch, CommittedRows rows) {
    long next = ChangeIndex.next(rows, FeedPosition.firstNumberAfter(rows.commitIndex()));
    KnownFeedPositions knownPositions = ChangeIndex.places(rows);
    FeedPosition given = fetch.after();
    if (given.start() != 0 && !knownPositions.contains(given, next)) {
      return new PeerMessage.Refused(
          fetch.id(), Reason.ROLLED_BACK, "range " + fetch.range() + " is older than the cursor");
    }
    FeedPosition from =
        knownPositions.resumePosition(fetch.bucket(), given.movedTo(given.complete()), next);
    if (from == null) {
      return new PeerMessage.Refused(
          fetch.id(),
          Reason.FORGOTTEN,
          "the cursor has expired: range "
              + fetch.range()
              + " has purged deletes that the reader has not received");
    }
    Show show = fetch.values() ? Show.VALUES : Show.META;
    List<Changed> changes = new ArrayList<>();
    int scanned = 0;
    long bytes = 0;
    for (ChangeIndex.Changed one : ChangeIndex.of(rows, fetch.bucket(), from.number(), show)) {
      if (scanned++ == MAX_SCANNED
          || changes.size() >= fetch.max()
          || bytes >= RangeMessage.MAX_CHANGES_BYTES) {
        // The page is full. It omits keys that changed again before the change number "next", so
        // the cursor records that number: a rollback to an earlier state must expire the cursor.
        // The client resumes from the cursor's complete() position.
        FeedPosition at = from.movedTo(one.number()).pausedAt(next);
        return new RangeMessage.Changes(fetch.id(), changes, at, true);
      }
      byte[] name = one.key().name();
      byte[] prefix = fetch.prefix();
      if (name.length >= prefix.length
          && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length)) {
        ListEntry entry = one.entry() == null ? deleted(one) : one.entry();
        bytes += entry.sizes().stream().mapToLong(Long::longValue).sum();
        changes.add(new Changed(one.key(), entry));
      }
    }
    return new RangeMessage.Changes(fetch.id(), changes, from.movedTo(next), false);
  }

  private static ListEntry deleted(ChangeIndex.Changed one) {
    String name = new String(one.key().name(), StandardCharsets.ISO_8859_1);
    return new ListEntry(one.key().bucket() + '\0' + name, List.of(), List.of());
  }
}
