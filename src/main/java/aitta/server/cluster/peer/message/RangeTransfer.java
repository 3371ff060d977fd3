package aitta.server.cluster.peer.message;

import aitta.core.model.NodeId;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a range that is being copied to the node that sends the {@link NodeReport}.
 *
 * @param from the source node, or null if the data comes from several owners
 * @param etaSeconds the estimated time remaining, or -1 if unknown
 */
public record RangeTransfer(
    int range,
    @JsonSetter(nulls = Nulls.SET) @Nullable NodeId from,
    long bytesDone,
    long bytesTotal,
    long bytesPerSecond,
    long etaSeconds) {}
