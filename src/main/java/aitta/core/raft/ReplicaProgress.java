package aitta.core.raft;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * The progress of one replica, for reports to operators. The protocol does not use it.
 *
 * @param isIntact whether the replica votes and can be elected: it has finished its recovery, and
 *     has all the data that it has ever acknowledged
 * @param isLeader whether the replica leads and has committed an entry of its term
 * @param acknowledged for a leader, the highest index that each follower has acknowledged in this
 *     term, by node id; otherwise empty
 */
public record ReplicaProgress(
    int epoch,
    long term,
    long commitIndex,
    boolean isIntact,
    boolean isLeader,
    Map<String, Long> acknowledged) {

  /** The progress of a replica that is starting or does not respond. */
  public static final ReplicaProgress UNKNOWN =
      new ReplicaProgress(0, 0, 0, false, false, Map.of());

  public ReplicaProgress {
    acknowledged = Map.copyOf(acknowledged);
  }

  /** Reads the progress of a replica between two of its inputs. */
  public static ReplicaProgress of(RaftProtocol raft) {
    Leader leader =
        raft.role() instanceof Leader elected && raft.commitIndex() >= elected.first()
            ? elected
            : null;
    return new ReplicaProgress(
        raft.state().epoch(),
        raft.state().term(),
        raft.commitIndex(),
        raft.hasIntactStateMachine() && !(raft.role() instanceof Recovering),
        leader != null,
        leader == null
            ? Map.of()
            : leader.peers().entrySet().stream()
                .collect(
                    Collectors.toMap(
                        peer -> peer.getKey().value(), peer -> peer.getValue().matchIndex())));
  }
}
