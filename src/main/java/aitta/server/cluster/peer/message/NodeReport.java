package aitta.server.cluster.peer.message;

import aitta.api.Alert;
import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The status that each node sends to all other nodes every few seconds. There is no response.
 *
 * @param keys the number of keys in the node's replicas, including objects of strong buckets
 * @param bytes the total size of their values
 * @param hintsFor the number of hints that the node holds, by target node
 * @param toCompare for each other owner, the number of ranges that still need anti-entropy since
 *     one of the two nodes was unreachable
 * @param catchingUp the number of replicas that do not yet count towards strict reads
 * @param diskFull whether the node rejects new data
 * @param orphanedFolders always 0; the format requires the field
 * @param transfers the ranges being transferred to the node, at most {@value #MAX_TRANSFERS}
 * @param logs the number of ranges for which the node has a Raft log
 * @param version the release of Aitta that the node runs
 * @param commit the Git commit from which that release was built
 * @param wallMillis the node's wall clock in epoch milliseconds
 * @param usedBytes the size of the node's RocksDB files and event journal; 0 if it is unknown
 * @param freeBytes the free space on the node's disk; valid only if {@code usedBytes} is not 0
 * @param alerts the conditions that only the node itself can detect
 * @param scrubbedMillis when the last pass of the scrub ended, in epoch milliseconds, or 0
 * @param stateBytes the size of the node's RocksDB files and memtables; 0 before release 2.1.0
 * @param reserveBytes the free space at which the disk counts as full; 0 before release 2.1.0
 * @param rangeBytes the part of {@code bytes} in each of the {@value #MAX_RANGES} largest ranges;
 *     empty before release 2.1.0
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
    int logs,
    String version,
    String commit,
    long wallMillis,
    long usedBytes,
    long freeBytes,
    List<Alert> alerts,
    long scrubbedMillis,
    long stateBytes,
    long reserveBytes,
    Map<Integer, Long> rangeBytes)
    implements PeerMessage.PeerRequest {
  static final int MAX_TRANSFERS = 64;
  static final int MAX_RANGES = 128;

  public NodeReport {
    hintsFor = Map.copyOf(hintsFor);
    toCompare = Map.copyOf(toCompare);
    alerts = List.copyOf(alerts);
    transfers = transfers.stream().limit(MAX_TRANSFERS).toList();
    rangeBytes =
        rangeBytes.entrySet().stream()
            .sorted(Map.Entry.<Integer, Long>comparingByValue().reversed())
            .limit(MAX_RANGES)
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
  }
}
