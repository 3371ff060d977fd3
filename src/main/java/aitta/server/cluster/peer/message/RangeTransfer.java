package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

/**
 * Transfer of a range to the node that reports it.
 *
 * @param from sending node; null if several owners send parts
 * @param etaSeconds estimated time left; -1 if unknown
 */
public record RangeTransfer(
    int range,
    @JsonSetter(nulls = Nulls.SET) NodeId from,
    long bytesDone,
    long bytesTotal,
    long bytesPerSecond,
    long etaSeconds) {}
