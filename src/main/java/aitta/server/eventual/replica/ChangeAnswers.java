package aitta.server.eventual.replica;

import aitta.core.feed.Place;
import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest.Show;
import aitta.core.version.ClientView;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.eventual.replica.table.ChangeIndex;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.clock.NodeClock;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Answers readers that follow a bucket, from what is on disk. Each answer reads at most a page. */
record ChangeAnswers(
    TableId table, RowStore store, NodeClock clock, ReplicaSiblings siblings, ChangeIndex index) {
  /** Most entries that are looked at for an answer: other requests to the replica wait. */
  private static final int MAX_LOOKED = 512;

  PeerMessage.Reply to(RangeMessage.FetchChanges fetch) {
    Place from = index.goOn(fetch.bucket(), fetch.after());
    if (from == null) {
      return new PeerMessage.Refused(
          fetch.id(),
          Reason.FORGOTTEN,
          "deletes in range " + table.range() + " are forgotten that were not told yet");
    }
    List<Changed> changes = new ArrayList<>();
    if (from.number() >= index.stored()) {
      return new RangeMessage.Changes(fetch.id(), changes, from.movedTo(from.number()), false);
    }
    byte[] first = RowNames.change(fetch.bucket(), from.number());
    byte[] end = RowNames.endOf(RowNames.changes(fetch.bucket()));
    int looked = 0;
    long bytes = 0;
    try (RowScan scan = store.scan(table, first, end)) {
      while (scan.next()) {
        if (looked++ == MAX_LOOKED
            || changes.size() >= fetch.max()
            || bytes >= RangeMessage.MAX_CHANGES_BYTES) {
          Place at = from.pausedAt(RowNames.numberOf(scan.row()));
          return new RangeMessage.Changes(fetch.id(), changes, at, true);
        }
        Key key = RowNames.keyOf(scan.value());
        if (startsWith(key.name(), fetch.prefix())) {
          Siblings held = siblings.storedOnce(key);
          bytes += held.valueBytes();
          changes.add(new Changed(key, entry(key, held, fetch, clock.millis())));
        }
      }
    }
    return new RangeMessage.Changes(fetch.id(), changes, from.movedTo(index.stored()), false);
  }

  private static boolean startsWith(byte[] name, byte[] prefix) {
    return name.length >= prefix.length
        && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
  }

  private static String nameOf(Key key) {
    return new String(RowNames.of(key), StandardCharsets.ISO_8859_1);
  }

  private static ListEntry entry(
      Key key, Siblings held, RangeMessage.FetchChanges fetch, long now) {
    Show show = fetch.values() ? Show.VALUES : Show.META;
    ClientView view = ClientView.of(held, fetch.latest(), now);
    if (view instanceof ClientView.One one) {
      return ListEntry.of(nameOf(key), List.of(one.version()), show);
    } else if (view instanceof ClientView.Several several) {
      return ListEntry.of(nameOf(key), several.versions(), show);
    }
    return new ListEntry(nameOf(key), List.of(), List.of());
  }
}
