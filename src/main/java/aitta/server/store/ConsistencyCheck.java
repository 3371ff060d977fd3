package aitta.server.store;

import aitta.core.model.Key;
import aitta.core.model.Spread;
import aitta.core.request.ListRequest;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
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
    return true;
  }

  private boolean isStrong(String bucket) {
    return spreads.apply(bucket) != Spread.APART;
  }
}
