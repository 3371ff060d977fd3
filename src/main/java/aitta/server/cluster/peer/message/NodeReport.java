package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;

/**
 * Status that each node sends to all others every few seconds. Not answered.
 *
 * @param keys number of keys in all its replicas, and of its strong objects
 * @param bytes size of their values
 * @param hintsFor number of hints that it holds, by target
 * @param toCompare number of ranges that it has yet to compare with each owner since one of the two
 *     was away
 * @param catchingUp number of its replicas that strict reads may not count yet
 * @param diskFull whether it refuses new data
 * @param orphanedFolders folders with orphaned data that may exist nowhere else
 * @param transfers ranges on their way to it, at most {@value #MAX_TRANSFERS}
 * @param logs number of ranges whose log it has
 */
public record NodeReport(
    long id,
    long keys,
    long bytes,
    Map<NodeId, Long> hintsFor,
    Map<NodeId, Long> toCompare,
    int catchingUp,
    boolean diskFull,
    int orphanedFolders,
    List<RangeTransfer> transfers,
    int logs)
    implements PeerMessage.Question {
  static final int MAX_TRANSFERS = 64;

  public NodeReport {
    hintsFor = Map.copyOf(hintsFor);
    toCompare = Map.copyOf(toCompare);
    transfers = transfers.stream().limit(MAX_TRANSFERS).toList();
  }
}
