package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

/**
 * The progress of a range transfer to the reporting node.
 *
 * @param from the sending node, or null if several owners send parts
 * @param etaSeconds the estimated time remaining, or -1 if unknown
 */
public record RangeTransfer(
    int range,
    @JsonSetter(nulls = Nulls.SET) NodeId from,
    long bytesDone,
    long bytesTotal,
    long bytesPerSecond,
    long etaSeconds) {}
