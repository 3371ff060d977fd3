package aitta.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import java.util.Optional;

/**
 * A node that is blocking a cluster operation, such as a range transfer or a repair.
 *
 * @param ranges the number of ranges that are waiting for the node
 */
public record HeldUpBy(String node, Reason reason, int ranges) {
  /** The reason why the node blocks the operation. */
  public enum Reason {
    @JsonProperty("unreachable")
    UNREACHABLE("unreachable"),
    @JsonProperty("disk-full")
    DISK_FULL("its disk is full"),
    /** Some of the node's replicas lack data that other replicas have or once had. */
    @JsonProperty("catching-up")
    CATCHING_UP("catching up"),
    /** The node was asked to leave, but fewer nodes than the replication factor would remain. */
    @JsonProperty("too-few-others")
    TOO_FEW_OTHERS("stays until another node joins");

    private final String text;

    Reason(String text) {
      this.text = text;
    }
  }

  /**
   * Returns advice for the operator if one of the nodes is still catching up, because such a node
   * blocks forever if too few up-to-date replicas are left. Otherwise the result is empty.
   */
  public static Optional<String> advice(List<HeldUpBy> all) {
    return all.stream().anyMatch(one -> one.reason == Reason.CATCHING_UP)
        ? Optional.of("If a node never finishes catching up, see the troubleshooting guide")
        : Optional.empty();
  }

  /** Returns a sentence which says that the node blocks range transfers. */
  public String describeMoves() {
    return "%d range%s can't move to other nodes yet: waiting for %s."
        .formatted(ranges, ranges == 1 ? "" : "s", this);
  }

  /** Returns a human-readable description, such as {@code n3 (unreachable)}. */
  @Override
  public String toString() {
    return node + " (" + reason.text + ")";
  }
}
