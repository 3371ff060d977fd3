package aitta.server.cluster.peer.message;

import aitta.core.codec.Rope;
import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.raft.Confirmation;
import aitta.core.request.Request;
import aitta.server.cluster.peer.message.PeerMessage.Forwarded;
import aitta.server.cluster.peer.message.PeerMessage.PeerRequest;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of strong buckets: requests to a leader, and those between Raft replicas. */
public final class StrongMessage {
  private StrongMessage() {}

  /**
   * Forwards a client's request to the leader of a range. The response is {@link Forwarded}.
   *
   * @param confirmation accompanies a read if the sender follows the leader; otherwise null
   * @param tenant whose share of the range the request uses; {@link Tenant#SYSTEM} if the sender
   *     runs release 2.1.0
   */
  public record ForwardToLeader(
      long id, int range, Request request, @Nullable Confirmation confirmation, Tenant tenant)
      implements PeerRequest {}

  /**
   * Reports that the responding node is not the Raft leader and did not execute the request.
   *
   * @param leader the current leader, or an empty list if it is unknown
   */
  public record LeaderHint(long id, List<NodeId> leader) implements PeerResponse {}

  /**
   * Reports that the leader of a range did not respond to the sender's request in time. There is no
   * response.
   */
  public record LeaderSuspected(long id, int range, NodeId leader) implements PeerRequest {}

  /**
   * Carries a Raft message between two replicas of a range. There is no response.
   *
   * @param message the encoded Raft message
   */
  public record RaftPayload(long id, int range, Rope message) implements PeerRequest {}

  /**
   * Requests one page of a range's objects from its Raft leader.
   *
   * @param from the first row of the page; empty for the first page
   * @param maxBytes the preferred size of the page, or 0 for the default
   */
  public record FetchObjects(long id, int range, byte[] from, int maxBytes)
      implements PeerRequest {}

  /**
   * The response to {@link FetchObjects}.
   *
   * @param part one page of objects, as encoded by the Raft replica
   */
  public record ObjectsPage(long id, byte[] part) implements PeerResponse {}

  /**
   * Requests the first page of a span of rows that the sender's Raft replica cannot read.
   *
   * @param applied the encoded position of the last entry that the sender has applied
   * @param isLossAccepted whether the sender also wants the rows of an incomplete page
   */
  public record FetchRows(
      long id, int range, byte[] from, byte[] to, byte[] applied, boolean isLossAccepted)
      implements PeerRequest {}

  /**
   * The response to {@link FetchRows}.
   *
   * @param isComplete false if rows of the page may be missing or outdated
   */
  public record RowsPage(long id, byte[] part, boolean isComplete) implements PeerResponse {}
}
