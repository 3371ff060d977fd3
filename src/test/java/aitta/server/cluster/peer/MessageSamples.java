package aitta.server.cluster.peer;

import aitta.core.codec.Rope;
import aitta.core.fairness.Tenant;
import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.model.PartKind;
import aitta.core.raft.Confirmation;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.StoredFieldPage;
import aitta.core.ring.Acceptor;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.core.strong.row.Notice;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.cluster.peer.message.RelayMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.cluster.peer.message.StrongMessage;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.recursive.comparison.RecursiveComparisonConfiguration;

/** Sample messages of every type. The file {@code messages-2.txt} contains their encoded bytes. */
final class MessageSamples {
  /** Compares messages regardless of how ropes are sliced, and of the tokens that keys cache. */
  static RecursiveComparisonConfiguration byContent() {
    return RecursiveComparisonConfiguration.builder()
        .withEqualsForType(Rope::equals, Rope.class)
        .withIgnoredFieldsMatchingRegexes("(.*\\.)?token")
        .build();
  }

  private static final NodeId NODE = new NodeId("node-2");
  private static final Key KEY = Key.confidential("bucket", new byte[] {0, -1, '/'});
  private static final Dot DOT = new Dot(0x0123456789abcdefL, 300);
  private static final ClientContext SEEN =
      new ClientContext(Context.ofDot(new Dot(1L << 40, 3)), 1L << 41);
  private static final Siblings SET =
      Siblings.EMPTY
          .write(
              Context.EMPTY,
              new Version(
                  DOT, 1L << 40, false, false, 1_800_000_000_000L, "text/ä", "gzip", bytes("one")))
          .write(Context.EMPTY, Version.tombstone(new Dot(-2, 1), 1L << 41, true));

  private MessageSamples() {}

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  static Map<String, Envelope> envelopes() {
    Map<String, Envelope> all = new LinkedHashMap<>();
    messages()
        .forEach((name, message) ->
            all.put(name, new Envelope(NODE, 1_790_000_000_000L, 300_000, 2000, message)));
    return all;
  }

  private static Map<String, PeerMessage> messages() {
    Map<String, PeerMessage> all = new LinkedHashMap<>();
    all.put("fetch", new EventualMessage.Fetch(1, KEY, true, 3));
    all.put("fetch-context", new EventualMessage.FetchContext(1, KEY, 3));
    all.put("store", new EventualMessage.Store(2, KEY, SET, -3, 400, 3));
    all.put("fetch-hint", new EventualMessage.FetchHint(5, KEY, List.of(NODE), false));
    all.put("keep", new EventualMessage.StoreHint(6, KEY, Set.of(NODE), SET));
    List<RangeTransfer> transfers =
        List.of(
            new RangeTransfer(12, NODE, 13, 14, 15, 16),
            new RangeTransfer(17, null, 18, 19, 20, -1));
    all.put(
        "report-with-sizes",
        new NodeReport(
            0,
            8,
            9,
            Map.of(),
            Map.of(),
            0,
            false,
            0,
            List.of(),
            0,
            "2.1.0",
            "",
            0,
            1,
            2,
            List.of(),
            0,
            3,
            4,
            Map.of(5, 6L)));
    all.put(
        "report",
        new NodeReport(
            0,
            8,
            9,
            Map.of(NODE, 10L),
            Map.of(NODE, 18L),
            11,
            true,
            12,
            transfers,
            0,
            "1.0.0",
            "0123456789ab",
            0,
            0,
            0,
            List.of(),
            0,
            0,
            0,
            Map.of()));
    writes()
        .forEach((name, write) ->
            all.put("forward-" + name, new EventualMessage.Forward(7, write, 1500, SEEN)));
    all.put("full", new EventualMessage.DataReply(8, SET, true));
    all.put("known", new EventualMessage.DigestReply(9, SET.digest(), false));
    all.put("context", new EventualMessage.ContextReply(9, SEEN, true));
    all.put("stored", new EventualMessage.Stored(10, 1L << 41, true, false, -3, 400));
    all.put("stored-behind", new EventualMessage.Stored(10, 1L << 41, false, false, -3, 400));
    all.put("stored-concurrent", new EventualMessage.Stored(10, 1L << 41, true, true, -3, 400));
    all.put("kept", new EventualMessage.HintStored(11, Set.of(NODE)));
    all.putAll(ofRanges());
    all.putAll(ofOwners());
    all.put("greet", new PeerMessage.Greet(13, 1));
    all.put("greeted", new PeerMessage.Greeted(13, 1, 0));
    all.put("underway", new PeerMessage.InProgress(13, 14, SEEN));
    all.put("go-on", new PeerMessage.Proceed(15));
    all.put("list-rows", listRows(Map.of()));
    all.put("list-rows-strictly", listRows(Map.of(0, 1, 300, 2)));
    all.putAll(ofLogs());
    all.putAll(ofChannels());

    all.put("rows", rows());

    all.put("ask", new ControlMessage.ControlRequest(19, "backup-first", "{\"name\":\"ä\"}"));
    all.put("told", new ControlMessage.ControlResponse(19, "{}"));
    for (PeerMessage.Reason reason : PeerMessage.Reason.values()) {
      all.put("refused-" + reason, new PeerMessage.Refused(13, reason, "because of ä"));
    }
    outcomes()
        .forEach((name, outcome) ->
            all.put("forwarded-" + name, new PeerMessage.Forwarded(14, outcome)));
    return all;
  }

  private static Map<String, PeerMessage> ofChannels() {
    byte[] bytes = {1, -2};
    Map<String, PeerMessage> all = new LinkedHashMap<>();
    all.put(
        "deliver",
        new ChannelMessage.Deliver(
            40, List.of(new Notice.Published("redis-0", true, bytes, new byte[0]))));
    all.put("delivered", new ChannelMessage.Delivered(40, new long[] {3}));
    all.put("want", new ChannelMessage.AnnounceSubscriptions(41, 7, 8, new long[] {-1, 5}));
    all.put(
        "ask-listeners",
        new ChannelMessage.CountSubscribers(42, "redis-0", 2, List.of("\u00e4"), "a*"));
    all.put(
        "listeners",
        new ChannelMessage.SubscriberCounts(
            42, List.of(new ChannelMessage.SubscriberCount("\u00e4", 9))));
    all.put("load-script", new ChannelMessage.LoadScript(42, new byte[] {59}, ""));
    all.put("flush-scripts", new ChannelMessage.FlushScripts(42));
    return all;
  }

  private static Map<String, PeerMessage> ofLogs() {
    Map<String, PeerMessage> all = new LinkedHashMap<>();
    Duration time = Duration.ofMillis(1500);
    all.put("of-log", new StrongMessage.RaftPayload(0, 17, Rope.of(new byte[] {1, 2})));
    all.put("doubt-leader", new StrongMessage.LeaderSuspected(0, 17, NODE));
    NodeId origin = new NodeId("node-3");
    all.put("relay-probe", new RelayMessage.Probe(0, origin, NODE, -5_000_000_000L));
    all.put("relay-probe-response", new RelayMessage.ProbeResponse(0, origin, NODE, 7));
    all.put("relay-carried", new RelayMessage.Carried(0, NODE, new byte[] {1, 2}));
    all.put("fetch-objects", new StrongMessage.FetchObjects(36, 17, new byte[] {3}, 0));
    all.put(
        "fetch-strong-rows",
        new StrongMessage.FetchRows(36, 17, new byte[] {3}, new byte[] {4}, new byte[] {5}, true));
    all.put("strong-rows", new StrongMessage.RowsPage(36, new byte[] {4, 5}, true));
    all.put("objects", new StrongMessage.ObjectsPage(36, new byte[] {4, 5}));
    all.put("leader-is", new StrongMessage.LeaderHint(37, List.of(NODE)));
    all.put("leader-unknown", new StrongMessage.LeaderHint(37, List.of()));
    all.put(
        "ask-leader-read",
        new StrongMessage.ForwardToLeader(
            37, 17, new Request.Read(KEY, ConsistencyLevel.ONE, true, time), null, Tenant.SYSTEM));
    all.put(
        "ask-leader-confirmed",
        new StrongMessage.ForwardToLeader(
            37,
            17,
            new Request.RunCommands(KEY, new byte[] {6, 7}, true, time),
            new Confirmation(2, 300),
            Tenant.SYSTEM));
    all.put(
        "ask-leader-tenant",
        new StrongMessage.ForwardToLeader(
            37,
            17,
            new Request.RunCommands(KEY, new byte[] {6, 7}, true, time),
            new Confirmation(2, 300),
            new Tenant("shop")));
    FieldRange range = new FieldRange(FieldOrder.HIGHEST, new byte[] {7}, new byte[0], 10);
    all.put(
        "ask-leader-parts",
        new StrongMessage.ForwardToLeader(
            37, 17, new Request.ReadFields(KEY, range, time), null, Tenant.SYSTEM));
    all.put(
        "ask-leader-run",
        new StrongMessage.ForwardToLeader(
            37,
            17,
            new Request.RunCommands(KEY, new byte[] {6, 7}, true, time),
            null,
            Tenant.SYSTEM));
    all.put(
        "ask-leader-several",
        new StrongMessage.ForwardToLeader(
            37, 17, new Request.Batch(List.copyOf(writes().values()), time), null, Tenant.SYSTEM));
    Request.Waiter waiter = new Request.Waiter(-5, 6, 7_000, 8, 9);
    all.put(
        "ask-leader-wait",
        new StrongMessage.ForwardToLeader(
            37,
            17,
            new Request.RunCommands(KEY, new byte[] {6, 7}, false, time, waiter),
            null,
            Tenant.SYSTEM));
    Request.DedupId place = new Request.DedupId(-5, 300, 7);
    all.put(
        "ask-leader-again",
        new StrongMessage.ForwardToLeader(
            37,
            17,
            new Request.RunCommands(KEY, new byte[] {6, 7}, false, time).at(place),
            null,
            Tenant.SYSTEM));
    all.put(
        "ask-leader-repeated",
        new StrongMessage.ForwardToLeader(
            37,
            17,
            new Request.RunCommands(KEY, new byte[] {6, 7}, false, time).at(place.repeated()),
            null,
            Tenant.SYSTEM));
    Request.Content content =
        new Request.Content(new byte[] {6, 7}, "text/plain", "gzip", 0).withTtl(time, 9_000);
    all.put(
        "ask-leader-overwrite",
        new StrongMessage.ForwardToLeader(
            37,
            17,
            new Request.Write(
                KEY,
                content,
                Request.Supersedes.AllKnown.INSTANCE,
                null,
                ConsistencyLevel.QUORUM,
                true,
                false,
                time,
                "id-1"),
            null,
            Tenant.SYSTEM));
    Request.Supersedes restored = new Request.Supersedes.Restored(new Dot(-5, 7), 9);
    all.put(
        "ask-leader-restored",
        new StrongMessage.ForwardToLeader(
            37, 17, write(restored, null, ConsistencyLevel.QUORUM), null, Tenant.SYSTEM));
    writes()
        .forEach((name, write) ->
            all.put(
                "ask-leader-" + name,
                new StrongMessage.ForwardToLeader(37, 17, write, null, Tenant.SYSTEM)));
    return all;
  }

  private static Map<String, PeerMessage> ofRanges() {
    ReplicaStatus status =
        new ReplicaStatus(
            -3,
            400,
            5,
            true,
            3,
            new AcceptorState(
                new ProposalNumber(9, NODE),
                new AcceptedReplicaSet(
                    new ProposalNumber(8, NODE), new ReplicaSet(17, 4, List.of(NODE)))));
    List<RangeMessage.KeySiblings> sets = List.of(new RangeMessage.KeySiblings(KEY, SET));
    List<RangeMessage.DeadKey> dead = List.of(new RangeMessage.DeadKey(KEY, SET.digest()));
    byte[] after = {'b', 0, -1};
    Map<String, PeerMessage> all = new LinkedHashMap<>();
    all.put(
        "compare",
        new RangeMessage.Compare(
            20, 17, status, -9, new FeedPosition(-7, 400), new FeedPosition(9, 300)));
    all.put(
        "compared",
        new RangeMessage.Compared(20, status, 300, new long[] {1, -2}, new FeedPosition(-7, 400)));
    all.put("fetch-leaves", new RangeMessage.FetchLeaves(21, 17, new int[] {0, 31}));
    all.put("leaves", new RangeMessage.Leaves(21, new long[] {3, -4}));
    all.put("list-keys", new RangeMessage.ListKeys(22, 17, new int[] {7, 1023}, after));
    all.put(
        "key-list",
        new RangeMessage.KeyList(22, List.of(new RangeMessage.KeyHash(1023, KEY, -5)), true));
    all.put("fetch-sets", new RangeMessage.FetchSiblings(23, 17, List.of(KEY)));
    all.put("sets", new RangeMessage.SiblingsPage(23, sets));
    all.put("fetch-piece", new RangeMessage.FetchPiece(23, 17, after, 65_536));
    all.put("piece", new RangeMessage.Piece(23, 5, 700, sets));
    all.put("store-sets", new RangeMessage.StoreSiblings(24, 17, status, sets));
    all.put("fetch-reclaim", new RangeMessage.FetchCollection(25, 17, 0));
    all.put("last-reclaim", new RangeMessage.LastCollection(25, 5, -6, dead));
    all.put("approve-reclaim", new RangeMessage.ApproveCollection(26, 17, 6, -6, dead));
    all.put("approved", new RangeMessage.Approved(26, new int[] {0}));
    all.put("apply-reclaim", new RangeMessage.ApplyCollection(27, 17, 6, -6, dead));
    all.put(
        "confirm",
        new RangeMessage.Confirm(28, List.of(new RangeMessage.RangeIncarnation(17, -3, 400))));
    all.put(
        "confirmed",
        new RangeMessage.Confirmed(28, new int[] {17}, new int[] {300}, new int[0], new int[0]));
    all.put("hints-about", new RangeMessage.FindHints(29, 17, List.of(KEY)));
    all.put("held-hints", new RangeMessage.HeldHints(29, new int[] {0}));
    all.put("start-repair", new RangeMessage.StartRepair(30, -1));
    all.put("start-collection", new RangeMessage.StartCollection(30, 17));
    all.put("started", new RangeMessage.Started(30));
    all.put("repair-progress", new RangeMessage.RepairProgress(31));
    all.put(
        "progress",
        new RangeMessage.Progress(
            31, List.of(new RangeMessage.RangeRepair(17, 1L << 40, 300, 2, true))));
    all.put("accept-loss", new RangeMessage.AcceptLoss(32, 17));
    all.putAll(ofChanges());
    return all;
  }

  private static Map<String, PeerMessage> ofChanges() {
    FeedPosition place = new FeedPosition(-7, 400, 300);
    byte[] prefix = {'p', -1};
    ListEntry entry = new ListEntry("bucket\0k", SET.versions(), List.of(3L, 0L));
    Key field = KEY.part(PartKind.MAP, new byte[] {0, -1});
    Map<String, PeerMessage> all = new LinkedHashMap<>();
    all.put(
        "fetch-changes",
        new RangeMessage.FetchChanges(35, 17, 3, true, "bucket", prefix, place, 100, true, true));
    all.put(
        "changes",
        new RangeMessage.Changes(35, List.of(new RangeMessage.Changed(field, entry)), place, true));
    all.put("watch", new FeedMessage.Watch(34, 300, new long[] {0, -2}));
    all.put("noticed", new FeedMessage.WatchResponse(34, 301, true, new long[] {7L << 32 | 17}));
    return all;
  }

  private static Map<String, PeerMessage> ofOwners() {
    ReplicaSet list = new ReplicaSet(17, 300, List.of(NODE, new NodeId("n3")));
    ProposalNumber proposal = new ProposalNumber(1L << 40, NODE);
    AcceptedReplicaSet accepted = new AcceptedReplicaSet(proposal, list);
    Map<String, PeerMessage> all = new LinkedHashMap<>();
    all.put("prepare", new OwnerMessage.Prepare(40, 17, 300, proposal));
    all.put("accept", new OwnerMessage.Accept(41, proposal, list));
    all.put("decided", new OwnerMessage.Decided(0, list));
    all.put("ask-stands", new OwnerMessage.FetchOwnerState(42, 17));
    all.put("fill", new OwnerMessage.Fill(43, list, NODE, 1L << 40, false));
    all.put("promised", new OwnerMessage.Voted(40, new Acceptor.Promised(accepted)));
    all.put("promised-first", new OwnerMessage.Voted(40, new Acceptor.Promised(null)));
    all.put("sealed", new OwnerMessage.Voted(41, new Acceptor.Sealed()));
    all.put("outbid-list", new OwnerMessage.Voted(41, new Acceptor.Rejected(proposal)));
    all.put("decided-already", new OwnerMessage.Voted(41, new Acceptor.Decided(list)));
    all.put("unaware", new OwnerMessage.Voted(41, new Acceptor.Unaware(300)));
    all.put(
        "stands",
        new OwnerMessage.OwnerState(42, list, true, false, 300, 1L << 40, List.of(NODE), false));
    all.put("fill-is", new OwnerMessage.FillStatus(43, true));
    all.put("list-is", new OwnerMessage.NewerReplicaSet(44, list));
    return all;
  }

  private static ListingMessage.ListRows listRows(Map<Integer, Integer> epochs) {
    ListRequest.Show meta = ListRequest.Show.META;
    return new ListingMessage.ListRows(
        15, List.of(0, 300), "b\0\u00ff", "b\1", 99, 70_000, meta, true, false, epochs);
  }

  private static ListingMessage.Rows rows() {
    ListEntry entry = new ListEntry("b\0\u00ff", SET.versions(), List.of(3L, 0L));
    return new ListingMessage.Rows(
        17,
        List.of(entry, new ListEntry("b\0k", List.of(), List.of())),
        "b\0l",
        List.of(300),
        List.of());
  }

  private static Map<String, Request.Write> writes() {
    Request.Supersedes all = Request.Supersedes.AllKnown.INSTANCE;
    Request.Supersedes nothing = Request.Supersedes.Nothing.INSTANCE;
    Map<String, Request.Write> writes = new LinkedHashMap<>();
    writes.put("plain", write(all, null, ConsistencyLevel.QUORUM));
    writes.put("beside", write(nothing, null, ConsistencyLevel.ALL));
    writes.put(
        "addition",
        write(Request.Supersedes.Increment.INSTANCE, null, ConsistencyLevel.ALL).withId("id-1"));
    writes.put(
        "after", write(new Request.Supersedes.Exactly(SET.seen()), null, ConsistencyLevel.ONE));
    writes.put("nothing-live", write(all, Precondition.NothingLive.INSTANCE, ConsistencyLevel.ONE));
    writes.put(
        "something-live", write(all, Precondition.SomethingLive.INSTANCE, ConsistencyLevel.ONE));
    writes.put(
        "matches", write(all, new Precondition.Matches(Set.of("1-2")), new ConsistencyLevel(3)));
    writes.put(
        "matches-none",
        write(all, new Precondition.MatchesNone(Set.of("1-2")), ConsistencyLevel.ONE));
    return writes;
  }

  private static Request.Write write(
      Request.Supersedes supersedes, Precondition precondition, ConsistencyLevel w) {
    return new Request.Write(
        KEY, null, supersedes, precondition, w, true, false, Duration.ofMillis(1500));
  }

  /**
   * Returns a sample write that has a value. It is kept apart from the other samples, because its
   * byte array cannot be compared with {@code equals}.
   */
  static Request.Write writeWithContent() {
    Request.Content content = new Request.Content(bytes("value"), "a/b", "br", 17);
    Request.Supersedes all = Request.Supersedes.AllKnown.INSTANCE;
    return new Request.Write(
        KEY, content, all, null, ConsistencyLevel.QUORUM, false, true, Duration.ofSeconds(2));
  }

  private static Map<String, Outcome> outcomes() {
    Map<String, Outcome> outcomes = new LinkedHashMap<>();
    outcomes.put("done", new Outcome.WriteDone(SET, DOT, SET.seen(), 2, 3));
    outcomes.put("done-abbreviated", new Outcome.WriteDone(SET, DOT, SET.abbreviated(), 2, 3));
    outcomes.put("precondition-failed", new Outcome.PreconditionFailed(SET));
    outcomes.put("quorum-not-met", new Outcome.QuorumNotMet(2, 1, "too few"));
    outcomes.put("too-many", new Outcome.TooManySiblings(101, 1L << 24));
    outcomes.put("invalid-context", new Outcome.InvalidContext("not ours"));
    outcomes.put("wrong-kind", new Outcome.WrongKind("a map"));
    outcomes.put("overloaded", new Outcome.Overloaded("full"));
    outcomes.put("busy", new Outcome.Busy("a script"));
    outcomes.put("not-ready", new Outcome.NotReady("starting"));
    outcomes.put("strong-required", new Outcome.StrongBucketRequired("barn"));
    outcomes.put("read", new Outcome.ReadDone(SET, 2, 3, true));
    outcomes.put(
        "parts",
        new Outcome.FieldsRead(
            new StoredFieldPage(List.of(new StoredFieldPage.Field(KEY, SET)), new byte[1]),
            2,
            3,
            SEEN));
    Outcome refused = new Outcome.WrongKind("a set");
    outcomes.put(
        "all", new Outcome.BatchDone(List.of(refused, new Outcome.PreconditionFailed(SET))));
    outcomes.put("one", new Outcome.BatchRefused(7, refused));
    outcomes.put("too-large", new Outcome.TooLarge(1L << 24));
    outcomes.put("commands", new Outcome.CommandsDone(new byte[] {8, 9}));
    outcomes.put("nothing-yet", new Outcome.Blocked(List.of(KEY), new byte[] {3}));
    return outcomes;
  }
}
