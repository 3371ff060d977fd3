package aitta.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft leaders and their followers, returned by {@code GET /v1/cluster/leaders}.
 *
 * @param ranges the ranges that have a Raft log. A range gets its log when it is first used for a
 *     strong bucket
 * @param databases the numbered Redis databases whose range has a Raft log
 */
public record LeaderReport(
    List<Range> ranges, List<Database> databases, List<MissingNode> missing) {

  public LeaderReport {
    ranges = List.copyOf(ranges);
    databases = List.copyOf(databases);
    missing = List.copyOf(missing);
  }

  /**
   * The Raft group of one range.
   *
   * @param leader null if no node that responded leads the range; the numbers are then 0
   * @param committed the index of the last committed Raft entry
   * @param followers the owners other than the leader
   */
  public record Range(
      int range, @Nullable String leader, long term, long committed, List<Follower> followers) {
    public Range {
      followers = List.copyOf(followers);
    }
  }

  /**
   * One follower of a range.
   *
   * @param lag the number of committed entries that the follower has not acknowledged; null if it
   *     has acknowledged nothing to this leader
   */
  public record Follower(String node, State state, @Nullable Long lag) {}

  /** The condition of a follower. */
  public enum State {
    @JsonProperty("following")
    FOLLOWING,
    /** The replica is starting, has lost data, or is installing a snapshot. It does not vote. */
    @JsonProperty("recovering")
    RECOVERING,
    /** The node is missing from the report. */
    @JsonProperty("unknown")
    UNKNOWN
  }

  /** A numbered Redis database, all of whose keys are in one range. */
  public record Database(int database, int range, @Nullable String leader) {}
}
