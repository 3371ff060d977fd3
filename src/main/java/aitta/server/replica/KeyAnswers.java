package aitta.server.replica;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.PartOrder;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.PartRange;
import aitta.core.version.Digest;
import aitta.core.version.Newest;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.clock.NodeClock;
import aitta.server.peer.PeerMessage;
import aitta.server.storage.RowScan;
import aitta.server.storage.RowStore;
import aitta.server.storage.TableId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Answers what coordinators ask about a key or its parts, from what is on disk. */
record KeyAnswers(
    TableId table,
    RowStore store,
    NodeClock clock,
    ReplicaSiblings siblings,
    ObjectParts parts,
    LargeRows large) {
  private static final byte[] END = new byte[0];

  /** Number of dead fields above which paging through them takes too long. */
  private static final int MAX_DEAD = 1_000;

  PeerMessage.Reply to(PeerMessage.Fetch fetch, boolean caughtUp) {
    if (large.isTooLargeFor(fetch)) {
      return new PeerMessage.Refused(
          fetch.id(), PeerMessage.Reason.TOO_LARGE, "the siblings of " + fetch.key());
    }
    StoredSiblings row = siblings.row(fetch.key());
    Siblings shown = siblings.withObject(fetch.key(), row.siblings());
    large.read(fetch.key(), shown);
    boolean hasFields =
        !fetch.key().isPart() && parts.showsFields(fetch.key(), shown, clock.millis());
    if (hasFields) {
      siblings.forget(fetch.key()); // reads from memory know nothing of fields
    } else if (!fetch.key().isPart()) {
      siblings.cache(fetch.key(), row);
    }
    return fetch.answer(shown, caughtUp, hasFields);
  }

  PeerMessage.Reply to(PeerMessage.FetchContext fetch, boolean caughtUp) {
    Siblings stored = siblings.stored(fetch.key());
    if (fetch.whole()) {
      long now = clock.millis();
      return fetch.key().isPart()
          ? new PeerMessage.DataReply(
              fetch.id(),
              siblings.withObject(fetch.key(), stored),
              caughtUp,
              parts.conflict(fetch.key(), now) != null)
          : new PeerMessage.DataReply(
              fetch.id(), stored.with(parts.fieldsOf(fetch.key(), now)), caughtUp);
    }
    Related fields = fetch.key().isPart() ? Related.NOTHING : parts.toEnd(fetch.key());
    if (stored.hasAdditions()) { // the sums of totals are needed, not only their dots
      return new PeerMessage.DataReply(fetch.id(), stored.with(fields), caughtUp);
    }
    // What replaces a version has to be newer, whichever clock is behind.
    Newest newest = stored.newest().max(fields.newest());
    for (Version version : stored.versions()) {
      newest = newest.max(new Newest(version.modifiedAt(), version.dot()));
    }
    Digest digest = new Digest(stored.context().join(fields.fields()), List.of(), newest);
    return new PeerMessage.DigestReply(fetch.id(), digest, caughtUp);
  }

  PeerMessage.Reply to(PeerMessage.FetchParts fetch, boolean caughtUp) {
    PartPage page =
        fetch.parts().isEmpty()
            ? page(fetch.key(), fetch.range())
            : new PartPage(fetch.parts().stream().map(this::stored).toList(), END);
    return new PeerMessage.PartsReply(fetch.id(), page, caughtUp);
  }

  private PartPage page(Key object, PartRange range) {
    byte[] prefix = RowNames.inOrder(object, range.order());
    boolean byName = range.order() == PartOrder.NAME;
    byte[] to =
        range.to().length > 0 ? RowNames.joined(prefix, range.to()) : RowNames.endOf(prefix);
    List<PartPage.Part> page = new ArrayList<>();
    PartPage.Part own = stored(object); // says which fields have ended
    if (!own.siblings().isEmpty()) {
      page.add(own);
    }
    if (skipsDeadFields(object, own.siblings())) {
      return new PartPage(page, END);
    }
    int most = page.size() + range.limit();
    long bytes = 0;
    byte[] last = END;
    try (RowScan scan = store.scan(table, RowNames.joined(prefix, range.from()), to)) {
      while (scan.next()) {
        if (page.size() >= most || bytes >= PartRange.MAX_BYTES) {
          return new PartPage(page, last);
        }
        last = Arrays.copyOfRange(scan.row(), prefix.length, scan.row().length);
        Key part =
            byName
                ? RowNames.keyOf(scan.row())
                : object.part(PartKind.RANKING, range.order().nameAt(last));
        Siblings stored = byName ? SiblingsFormat.decode(scan.value()) : siblings.stored(part);
        bytes += scan.row().length + stored.valueBytes();
        page.add(new PartPage.Part(part, stored));
      }
    }
    return new PartPage(page, END);
  }

  /**
   * Whether to answer without the fields of an object, as there are many and all are deleted. The
   * coordinator still asks for those that other owners list. Expired fields are never skipped:
   * another owner may have prolonged the object's time to live.
   */
  private boolean skipsDeadFields(Key object, Siblings own) {
    PartCount count = PartCount.of(object, table, store);
    return count.isAllDead() && count.parts() > MAX_DEAD && ObjectEnd.of(own).endedMillis(0) == 0;
  }

  private PartPage.Part stored(Key key) {
    return new PartPage.Part(key, siblings.stored(key));
  }
}
