package aitta.server.store;

import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.request.ListRequest;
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
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tests whether a peer's request fits the consistency that its bucket has on this node. A
 * coordinator that was restored from an old copy of its disk may have chosen the wrong engine,
 * which would report keys as absent and store writes that no other node reads.
 *
 * @param ranges the number of ranges in the ring
 * @param spreads returns how a bucket's keys are distributed; only an eventual bucket has {@link
 *     Spread#APART}
 */
public record ConsistencyCheck(int ranges, Function<String, Spread> spreads)
    implements Predicate<PeerMessage.PeerRequest> {
  @Override
  public boolean test(PeerMessage.PeerRequest request) {
    return switch (request) {
      case EventualMessage.ReplicaRequest ofReplica -> !isStrong(ofReplica.key().bucket());
      case EventualMessage.HintRequest ofHint -> !isStrong(ofHint.key().bucket());
      case EventualMessage.Forward forward -> !isStrong(forward.write().key().bucket());
      case StrongMessage.ForwardToLeader forward -> {
        Key key = forward.request().key();
        Spread spread = spreads.apply(key.bucket());
        yield spread != Spread.APART && spread.rangeOf(key, ranges) == forward.range();
      }
      case RangeMessage.FetchChanges feed -> feed.strong() == isStrong(feed.bucket());
      case ListingMessage.ListRows listing -> {
        String bucket = ListRequest.bucketOf(listing.show(), listing.from());
        yield bucket == null || listing.ledOnly() == isStrong(bucket);
      }
      // The remaining requests do not read or write a bucket's keys in an engine that a coordinator
      // chose. Those about a range are named one by one, because a new one may need a check, as
      // FetchChanges does.
      case StrongMessage.RaftPayload _,
          StrongMessage.LeaderSuspected _,
          StrongMessage.FetchObjects _,
          StrongMessage.FetchRows _,
          RangeMessage.Compare _,
          RangeMessage.FetchLeaves _,
          RangeMessage.ListKeys _,
          RangeMessage.FetchSiblings _,
          RangeMessage.FetchPiece _,
          RangeMessage.StoreSiblings _,
          RangeMessage.FetchCollection _,
          RangeMessage.ApproveCollection _,
          RangeMessage.ApplyCollection _,
          RangeMessage.FindHints _,
          RangeMessage.Confirm _,
          RangeMessage.StartRepair _,
          RangeMessage.StartCollection _,
          RangeMessage.RepairProgress _,
          RangeMessage.AcceptLoss _,
          OwnerMessage.OwnershipRequest _,
          ChannelMessage.PubSubRequest _,
          ControlMessage.ControlRequest _,
          FeedMessage.Watch _,
          NodeReport _,
          RelayMessage _,
          PeerMessage.Greet _,
          PeerMessage.Unreadable _ ->
          true;
    };
  }

  private boolean isStrong(String bucket) {
    return spreads.apply(bucket) != Spread.APART;
  }
}
