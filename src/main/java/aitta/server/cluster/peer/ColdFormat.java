package aitta.server.cluster.peer;

import static java.util.Map.entry;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Acceptor;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import aitta.core.ring.ProposalNumber;
import aitta.core.version.Context;
import aitta.core.version.Digest;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.RelayMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.support.serialization.Cbor;
import java.time.Duration;
import java.util.Map;
import java.util.Set;

/**
 * Encodes infrequent ("cold") messages as {@link Cbor}: messages about ranges, replica sets and
 * listings, forwarded writes, and administrative requests. Small records on disk use the same
 * codec. Each type has a fixed wire name that does not depend on its class name.
 */
public final class ColdFormat {
  private static final Map<String, Class<?>> MESSAGES =
      Map.ofEntries(
          entry("forward", EventualMessage.Forward.class),
          entry("forwarded", PeerMessage.Forwarded.class),
          entry("doubt-leader", StrongMessage.LeaderSuspected.class),
          entry("leader-is", StrongMessage.LeaderHint.class),
          entry("fetch-objects", StrongMessage.FetchObjects.class),
          entry("objects", StrongMessage.ObjectsPage.class),
          entry("fetch-strong-rows", StrongMessage.FetchRows.class),
          entry("strong-rows", StrongMessage.RowsPage.class),
          entry("greet", PeerMessage.Greet.class),
          entry("greeted", PeerMessage.Greeted.class),
          entry("relay-probe", RelayMessage.Probe.class),
          entry("relay-probe-response", RelayMessage.ProbeResponse.class),
          entry("relay-carried", RelayMessage.Carried.class),
          entry("report", NodeReport.class),
          entry("deliver", ChannelMessage.Deliver.class),
          entry("delivered", ChannelMessage.Delivered.class),
          entry("want", ChannelMessage.AnnounceSubscriptions.class),
          entry("ask-listeners", ChannelMessage.CountSubscribers.class),
          entry("listeners", ChannelMessage.SubscriberCounts.class),
          entry("load-script", ChannelMessage.LoadScript.class),
          entry("flush-scripts", ChannelMessage.FlushScripts.class),
          entry("watch", FeedMessage.Watch.class),
          entry("noticed", FeedMessage.WatchResponse.class),
          entry("ask", ControlMessage.ControlRequest.class),
          entry("told", ControlMessage.ControlResponse.class),
          entry("list-rows", ListingMessage.ListRows.class),
          entry("rows", ListingMessage.Rows.class),
          entry("prepare", OwnerMessage.Prepare.class),
          entry("accept", OwnerMessage.Accept.class),
          entry("voted", OwnerMessage.Voted.class),
          entry("decided", OwnerMessage.Decided.class),
          entry("ask-stands", OwnerMessage.FetchOwnerState.class),
          entry("stands", OwnerMessage.OwnerState.class),
          entry("fill", OwnerMessage.Fill.class),
          entry("fill-is", OwnerMessage.FillStatus.class),
          entry("list-is", OwnerMessage.NewerReplicaSet.class),
          entry("compare", RangeMessage.Compare.class),
          entry("compared", RangeMessage.Compared.class),
          entry("fetch-leaves", RangeMessage.FetchLeaves.class),
          entry("leaves", RangeMessage.Leaves.class),
          entry("list-keys", RangeMessage.ListKeys.class),
          entry("key-list", RangeMessage.KeyList.class),
          entry("fetch-sets", RangeMessage.FetchSiblings.class),
          entry("sets", RangeMessage.SiblingsPage.class),
          entry("fetch-piece", RangeMessage.FetchPiece.class),
          entry("store-sets", RangeMessage.StoreSiblings.class),
          entry("fetch-reclaim", RangeMessage.FetchCollection.class),
          entry("last-reclaim", RangeMessage.LastCollection.class),
          entry("approve-reclaim", RangeMessage.ApproveCollection.class),
          entry("approved", RangeMessage.Approved.class),
          entry("apply-reclaim", RangeMessage.ApplyCollection.class),
          entry("confirm", RangeMessage.Confirm.class),
          entry("confirmed", RangeMessage.Confirmed.class),
          entry("hints-about", RangeMessage.FindHints.class),
          entry("held-hints", RangeMessage.HeldHints.class),
          entry("start-repair", RangeMessage.StartRepair.class),
          entry("start-collection", RangeMessage.StartCollection.class),
          entry("started", RangeMessage.Started.class),
          entry("repair-progress", RangeMessage.RepairProgress.class),
          entry("progress", RangeMessage.Progress.class),
          entry("accept-loss", RangeMessage.AcceptLoss.class),
          entry("fetch-changes", RangeMessage.FetchChanges.class),
          entry("changes", RangeMessage.Changes.class));

  private static final Map<String, Class<?>> VOTES =
      Map.of(
          "promised", Acceptor.Promised.class,
          "sealed", Acceptor.Sealed.class,
          "outbid", Acceptor.Rejected.class,
          "decided", Acceptor.Decided.class,
          "unaware", Acceptor.Unaware.class);

  private static final Map<String, Class<?>> OUTCOMES =
      Map.ofEntries(
          entry("read", Outcome.ReadDone.class),
          entry("parts", Outcome.FieldsRead.class),
          entry("written", Outcome.WriteDone.class),
          entry("all", Outcome.BatchDone.class),
          entry("one", Outcome.BatchRefused.class),
          entry("large", Outcome.TooLarge.class),
          entry("nothing-yet", Outcome.Blocked.class),
          entry("precondition", Outcome.PreconditionFailed.class),
          entry("quorum", Outcome.QuorumNotMet.class),
          entry("siblings", Outcome.TooManySiblings.class),
          entry("kind", Outcome.WrongKind.class),
          entry("strong-required", Outcome.StrongBucketRequired.class),
          entry("context", Outcome.InvalidContext.class),
          entry("overloaded", Outcome.Overloaded.class),
          entry("busy", Outcome.Busy.class),
          entry("not-ready", Outcome.NotReady.class));

  private static final Map<String, Class<?>> SUPERSEDES =
      Map.of(
          "all-known", Request.Supersedes.AllKnown.class,
          "nothing", Request.Supersedes.Nothing.class,
          "exactly", Request.Supersedes.Exactly.class,
          "restored", Request.Supersedes.Restored.class,
          "increment", Request.Supersedes.Increment.class);

  private static final Map<String, Class<?>> PRECONDITIONS =
      Map.of(
          "nothing", Precondition.NothingLive.class,
          "something", Precondition.SomethingLive.class,
          "matches", Precondition.Matches.class,
          "matches-none", Precondition.MatchesNone.class);

  private static final Set<Class<?>> TYPES = Set.copyOf(MESSAGES.values());

  /** The CBOR codec for all records that contain keys, siblings, digests or replica sets. */
  public static final Cbor RECORDS =
      new Cbor()
          .compact(Key.class, Key::writeTo, Key::readFrom)
          .compact(Siblings.class, SiblingsFormat::write, SiblingsFormat::read)
          .compact(Digest.class, Digest::writeTo, Digest::readFrom)
          .compact(Context.class, Context::writeTo, Context::readFrom)
          .compact(
              Duration.class,
              (time, out) -> out.putVarint(time.toMillis()),
              in -> Duration.ofMillis(in.getVarint()))
          .nullable(PartKind.class)
          .nullable(AcceptedReplicaSet.class)
          .nullable(Precondition.class)
          .nullable(Request.Content.class)
          .nullable(ProposalNumber.class)
          .named(PeerMessage.class, MESSAGES)
          .named(Acceptor.Reply.class, VOTES)
          .named(Outcome.class, OUTCOMES)
          .named(Precondition.class, PRECONDITIONS)
          .named(Request.Supersedes.class, SUPERSEDES);

  private ColdFormat() {}

  static boolean has(PeerMessage message) {
    boolean isCompact =
        message instanceof PeerMessage.Forwarded forwarded
            && PeerFormat.isCompact(forwarded.outcome());
    return !isCompact && TYPES.contains(message.getClass());
  }

  static byte[] encode(PeerMessage message) {
    return RECORDS.encode(message, PeerMessage.class);
  }

  static PeerMessage decode(byte[] bytes) {
    return RECORDS.decode(bytes, PeerMessage.class);
  }
}
