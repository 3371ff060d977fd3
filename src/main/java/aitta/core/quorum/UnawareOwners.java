package aitta.core.quorum;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Owners that refuse a leader's version because they do not serve that leader, as just after its
 * election. Keeps their refusals from the {@link WriteRound} while the version may still be
 * decided. For one thread.
 *
 * <p>A leads by the vote of B, and C has yet to hear of it. C refuses A's version. Once A and B
 * have it, no later leader can miss it, and C is sent it as it may be by anybody. If B refuses too,
 * no quorum is left, and the round hears that neither has stored it.
 */
public final class UnawareOwners {
  private final WriteRound round;
  private final int quorum;
  private final Set<NodeId> silent; // owners that have not answered
  private final Set<NodeId> unaware = new HashSet<>();

  /**
   * @param round of a strict write to {@code owners}; gets its replies through this class
   */
  public UnawareOwners(List<NodeId> owners, WriteRound round) {
    this.round = round;
    this.quorum = owners.size() / 2 + 1;
    this.silent = new HashSet<>(owners);
  }

  /** Whether a strict quorum has the version: no later leader can miss it then. */
  public boolean isDecided() {
    return round.count() >= quorum;
  }

  /**
   * Records that an owner does not serve this leader.
   *
   * @return messages to send now
   */
  public List<WriteRound.Send> add(NodeId owner) {
    unaware.add(owner);
    return answered(owner, List.of());
  }

  /**
   * Passes any other reply to the round.
   *
   * @return messages to send now
   */
  public List<WriteRound.Send> replied(WriteRound.Reply reply) {
    return answered(reply.from(), round.replied(reply));
  }

  private List<WriteRound.Send> answered(NodeId from, List<WriteRound.Send> first) {
    silent.remove(from);
    List<WriteRound.Send> sends = new ArrayList<>(first);
    if (isDecided()) {
      unaware.forEach(owner -> sends.add(new WriteRound.SendStore(owner)));
      unaware.clear();
    } else if (round.count() + silent.size() < quorum) {
      unaware.forEach(owner -> sends.addAll(round.replied(new WriteRound.NotStored(owner))));
      unaware.clear();
    }
    return sends;
  }
}
