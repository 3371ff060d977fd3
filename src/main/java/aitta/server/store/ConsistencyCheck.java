package aitta.server.store;

import aitta.core.model.Invariant;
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
    if (request instanceof EventualMessage.ReplicaRequest ofReplica) {
      return !isStrong(ofReplica.key().bucket());
    } else if (request instanceof EventualMessage.HintRequest ofHint) {
      return !isStrong(ofHint.key().bucket());
    } else if (request instanceof EventualMessage.Forward forward) {
      return !isStrong(forward.write().key().bucket());
    } else if (request instanceof StrongMessage.ForwardToLeader forward) {
      Key key = forward.request().key();
      Spread spread = spreads.apply(key.bucket());
      return spread != Spread.APART && spread.rangeOf(key, ranges) == forward.range();
    } else if (request instanceof RangeMessage.FetchChanges feed) {
      return feed.strong() == isStrong(feed.bucket());
    } else if (request instanceof ListingMessage.ListRows listing) {
      String bucket = ListRequest.bucketOf(listing.show(), listing.from());
      return bucket == null || listing.ledOnly() == isStrong(bucket);
    }
    // The remaining requests do not read or write a bucket's keys in an engine that a coordinator
    // chose. Those about a range are named one by one, because a new one may need a check, as
    // FetchChanges does.
    if (request instanceof StrongMessage.RaftPayload
        || request instanceof StrongMessage.LeaderSuspected
        || request instanceof StrongMessage.FetchObjects
        || request instanceof StrongMessage.FetchRows
        || request instanceof RangeMessage.Compare
        || request instanceof RangeMessage.FetchLeaves
        || request instanceof RangeMessage.ListKeys
        || request instanceof RangeMessage.FetchSiblings
        || request instanceof RangeMessage.FetchPiece
        || request instanceof RangeMessage.StoreSiblings
        || request instanceof RangeMessage.FetchCollection
        || request instanceof RangeMessage.ApproveCollection
        || request instanceof RangeMessage.ApplyCollection
        || request instanceof RangeMessage.FindHints
        || request instanceof RangeMessage.Confirm
        || request instanceof RangeMessage.StartRepair
        || request instanceof RangeMessage.StartCollection
        || request instanceof RangeMessage.RepairProgress
        || request instanceof RangeMessage.AcceptLoss
        || request instanceof OwnerMessage.OwnershipRequest
        || request instanceof ChannelMessage.PubSubRequest
        || request instanceof ControlMessage.ControlRequest
        || request instanceof FeedMessage.Watch
        || request instanceof NodeReport
        || request instanceof RelayMessage
        || request instanceof PeerMessage.Greet
        || request instanceof PeerMessage.Unreadable) {
      return true;
    }
    throw Invariant.unexpectedType(PeerMessage.PeerRequest.class, request);
  }

  private boolean isStrong(String bucket) {
    return spreads.apply(bucket) != Spread.APART;
  }
}
