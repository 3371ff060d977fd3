package aitta.server.store;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.peer.LocalHandlers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.FeedMessage;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RelayMessage;
import aitta.server.store.admin.NodeReports;
import aitta.server.store.feed.Watchers;
import aitta.server.store.listing.RowLister;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Routes the peer requests that are not addressed to a replica (status reports, listings, feeds,
 * Pub/Sub and control messages) to the services that span both engines.
 *
 * @param channels handles Pub/Sub requests, which belong to a front end
 */
public record ServiceRequests(
    NodeReports reports,
    ActorRef<RowLister.Command> rowLister,
    Watchers feeds,
    ControlPlane control,
    LocalHandlers channels)
    implements LocalHandlers {
  @Override
  public void answer(
      NodeId from,
      PeerMessage.PeerRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    if (request instanceof NodeReport report) {
      reports.put(from, report);
    } else if (request instanceof ListingMessage.ListRows list) {
      rowLister.tell(new RowLister.ReadRows(list, deadlineNanos, replyTo));
    } else if (request instanceof ChannelMessage.PubSubRequest) {
      channels.answer(from, request, deadlineNanos, replyTo);
    } else if (request instanceof FeedMessage.Watch ofFeeds) {
      feeds.answer(from, ofFeeds, replyTo);
    } else if (request instanceof ControlMessage.ControlRequest ask) {
      control.answer(ask, replyTo);
    } else if (!(request instanceof RelayMessage)) { // A peer could nest one in another.
      throw Invariant.unexpectedType(PeerMessage.PeerRequest.class, request);
    }
  }
}
