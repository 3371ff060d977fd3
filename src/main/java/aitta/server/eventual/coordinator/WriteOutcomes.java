package aitta.server.eventual.coordinator;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.ring.Route;
import aitta.core.version.NextVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Outcomes of failed writes, with their messages. */
final class WriteOutcomes {
  /** Outcome of a write that its client has given up. */
  static final Outcome UNWANTED =
      new Outcome.NotReady("the client ended the connection before the write; nothing was done");

  private WriteOutcomes() {}

  static Outcome ofRejected(NextVersion outcome) {
    if (outcome instanceof NextVersion.TooMany many) {
      return new Outcome.TooManySiblings(many.count(), many.bytes());
    }
    NextVersion.NeverAssigned never = (NextVersion.NeverAssigned) outcome;
    return new Outcome.InvalidContext(
        "names write " + never.counter() + " of a writer that has made only " + never.assigned());
  }

  static Outcome notMet(Route route, Request.Write write, int received) {
    return notMet(route, write, received, List.of());
  }

  /**
   * @param catchingUp owners that have it too, but did not count
   */
  static Outcome notMet(
      Route route, Request.Write write, int received, Collection<NodeId> catchingUp) {
    int required = write.w().of(route.owners().size());
    return new Outcome.QuorumNotMet(
        required,
        received,
        "a write to range "
            + route.range()
            + " needs "
            + required
            + (write.strict() ? " of its owners " : " of its owners or their fallback nodes ")
            + route.owners()
            + " to have it on disk within "
            + write.timeout().toMillis()
            + " ms, and "
            + received
            + " had"
            + catchingUp(catchingUp)
            + "; it may still take effect: repeat it with the same context");
  }

  /**
   * Outcome of a forwarded write without an answer.
   *
   * @param last owner that was asked last; null if each one refused or was skipped
   */
  static Outcome unanswered(Route route, Request.Write write, NodeId last) {
    return new Outcome.QuorumNotMet(
        write.w().of(route.owners().size()),
        0,
        "a write to range "
            + route.range()
            + " is coordinated by one of its owners "
            + route.owners()
            + ", and "
            + (last == null ? "none of them" : "the last one asked, " + last + ", did not")
            + (last == null ? " said within " : " say within ")
            + write.timeout().toMillis()
            + " ms what became of it; it may still take effect: repeat it with the same context");
  }

  /**
   * Outcome of a write that every owner refused to coordinate.
   *
   * @param why reason of each owner
   */
  static Outcome refused(Route route, Request.Write write, Map<NodeId, PeerMessage.Reason> why) {
    return new Outcome.QuorumNotMet(
        write.w().of(route.owners().size()),
        0,
        String.format(
            "a write to range %s is coordinated by one of its owners, and each of them refused it:"
                + " %s; nothing was done",
            route.range(), why));
  }

  /** Explains why some answers did not count; empty if there were none. */
  static String catchingUp(Collection<NodeId> owners) {
    if (owners.isEmpty()) {
      return "";
    }
    return "; "
        + owners.size()
        + " more answered, but do not count until they have caught up: "
        + owners;
  }
}
