package aitta.server.eventual.coordinator;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.ring.Route;
import aitta.core.version.NextVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds the outcomes of failed writes, including the error details that clients see. */
final class WriteOutcomes {
  private WriteOutcomes() {}

  private static int required(Route route, Request.Write write) {
    return write.w().of(route.owners().size(), route.quorum(write.strict()));
  }

  static Outcome ofRejected(NextVersion outcome) {
    if (outcome instanceof NextVersion.TooMany many) {
      return new Outcome.TooManySiblings(many.count(), many.bytes());
    }
    if (!(outcome instanceof NextVersion.NeverAssigned never)) {
      throw Invariant.unexpectedType(NextVersion.class, outcome);
    }
    return new Outcome.InvalidContext(
        "names write %s of a writer that has made only %s writes"
            .formatted(never.counter(), never.assigned()));
  }

  static Outcome notMet(Route route, Request.Write write, int received) {
    return notMet(route, write, received, List.of());
  }

  /**
   * Returns the outcome of a write that did not reach its write quorum.
   *
   * @param catchingUp owners that stored the version, but did not count towards the quorum because
   *     they are still recovering
   */
  static Outcome notMet(
      Route route, Request.Write write, int received, Collection<NodeId> catchingUp) {
    int required = required(route, write);
    return new Outcome.QuorumNotMet(
        required,
        received,
        "a write to range "
            + route.range()
            + " needs "
            + required
            + (write.strict() ? " of its owners " : " of its owners or their fallback nodes ")
            + route.owners()
            + " to store it on disk within "
            + write.timeout().toMillis()
            + " ms, but only "
            + received
            + " did"
            + catchingUp(catchingUp)
            + "; the write may still take effect: repeat it with the same context");
  }

  /** Returns the outcome of a write that stopped waiting for a slow owner to free its memory. */
  static Outcome gaveWay(Route route, Request.Write write, int received) {
    int required = required(route, write);
    return new Outcome.QuorumNotMet(
        required,
        received,
        String.format(
            "a write to range %s needs %s of its owners %s to store it on disk, but only %s have,"
                + " and %s; the write may still take effect: repeat it with the same context",
            route.range(), required, route.owners(), received, Outcome.QuorumNotMet.GAVE_WAY));
  }

  /**
   * Returns the outcome of a forwarded write whose result is unknown.
   *
   * @param last the owner that was tried last; null if every owner refused or was skipped
   */
  static Outcome unanswered(Route route, Request.Write write, @Nullable NodeId last) {
    return new Outcome.QuorumNotMet(
        required(route, write),
        0,
        "a write to range "
            + route.range()
            + " was forwarded to its owners "
            + route.owners()
            + ", but "
            + (last == null
                ? "none of them reported"
                : "the last one tried, " + last + ", did not report")
            + " the result within "
            + write.timeout().toMillis()
            + " ms; the write may still take effect: repeat it with the same context");
  }

  /**
   * Returns the outcome of a write that every owner refused to coordinate.
   *
   * @param why each owner's reason
   */
  static Outcome refused(Route route, Request.Write write, Map<NodeId, PeerMessage.Reason> why) {
    return Outcome.QuorumNotMet.withoutEffect(
        required(route, write),
        String.format(
            "every owner of range %s refused the write; check the owners' logs and retry later."
                + " Reasons: %s",
            route.range(), why));
  }

  /**
   * Returns the part of an error detail that names the owners that did not count because they are
   * catching up, or the empty string if there are none.
   */
  static String catchingUp(Collection<NodeId> owners) {
    if (owners.isEmpty()) {
      return "";
    }
    return "; %s more answered, but recovering replicas do not count until they have caught up: %s"
        .formatted(owners.size(), owners);
  }
}
