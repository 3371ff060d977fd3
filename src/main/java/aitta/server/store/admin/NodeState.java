package aitta.server.store.admin;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.text.DurationText;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The states that change what a node does. The cluster report, the metrics, the log and the alerts
 * all enumerate these constants, so a new state needs only a constant and a source in {@code
 * StateWatch}. Several states can apply at once. Their {@linkplain #label labels} are public API.
 */
public enum NodeState {
  STOPPING("2m", "Check its log and its disk."),
  STARTING("10m", "See 'A node that refuses to start' in the troubleshooting guide."),
  DRAINING("5m", "Check its log, and AITTA_DRAIN_TIME."),
  DISK_SLOW("0s", "Other owners do its work. Check the disk.", Trait.CRITICAL),
  WARMING_UP("2m", "Check whether its machine is short of CPU time."),
  AWAITING_TRANSFERS("5m", "Check its clients, and AITTA_DRAIN_TRANSFER_TIME."),
  NO_QUORUMS("1m", "Start the other nodes, or check the network.", Trait.CRITICAL),
  DISK_FULL("0s", "It refuses new data until you free some space.", Trait.CRITICAL),
  STORAGE_STALLED("1m", "Check its disk.", Trait.CRITICAL, Trait.INTERMITTENT),
  RESUMING("1m", "Check whether its machine is suspended or starved.", Trait.INTERMITTENT),
  SATURATED("5m", "Find the busiest clients with 'aitta top', or add nodes.", Trait.INTERMITTENT),
  HEAP_FULL("5m", "Give it a larger heap.", Trait.INTERMITTENT),
  CATCHING_UP(
      "0s",
      "That needs no action while it makes progress; otherwise see the troubleshooting guide."),
  RECOVERING("6h", "Start the other owners of its ranges."),
  OUTSIDER("0s", "It joins once all nodes are reachable. If it still does not, restart it."),
  NO_REGION("0s", "Correct AITTA_ZONE, or change the plan with 'aitta replicas'."),
  JOINING("6h", "See 'handoff stuck' in the troubleshooting guide."),
  LEAVING("1d", "See 'handoff stuck' in the troubleshooting guide, or cancel the leave."),
  STOP_RESERVED("10m", "Stop it, or run 'aitta ok-to-stop' with its id and --cancel."),
  BACKING_UP("1d", "Check the backup's progress with 'aitta backup'."),
  SCRUBBING("7d", "Check its log, or raise aitta.storage.scrub-rate."),
  DELETING("1d", "Check its log, and whether all nodes are reachable."),
  MOVING_RANGES("1d", "Check the progress with 'aitta replicas'.", Trait.CLUSTER_WIDE),
  BUCKET_CLOSED(
      "5m",
      "See 'one bucket is unavailable' in the troubleshooting guide.",
      Trait.CRITICAL,
      Trait.CLUSTER_WIDE),
  UNFINALIZED("7d", "Run 'aitta finalize', or roll back.", Trait.CLUSTER_WIDE),
  LOG_LEVEL_CHANGED(
      "1h", "Set the value to null, or put it into the configuration.", Trait.CLUSTER_WIDE),
  RATES_CHANGED(
      "1d", "Set the value to null, or put it into the configuration.", Trait.CLUSTER_WIDE);

  /** The phase of a node that is in none of the {@link #PHASES}. */
  public static final String SERVING = "serving";

  /** The states that are also phases. If several apply, the first one is the node's phase. */
  public static final List<NodeState> PHASES =
      List.of(STOPPING, STARTING, DRAINING, DISK_SLOW, WARMING_UP);

  enum Trait {
    /** Requests fail or data is at risk, so the alert is critical. */
    CRITICAL,
    /** The cause comes and goes within seconds, so the state outlasts short gaps. */
    INTERMITTENT,
    /** All nodes have the state, so they share one alert. */
    CLUSTER_WIDE
  }

  private final Duration limit;
  private final String remedy;

  @SuppressWarnings("ImmutableEnumChecker") // Set.of returns an immutable set.
  private final Set<Trait> traits;

  /**
   * Creates a state.
   *
   * @param limit how long the state may last without an alert
   */
  NodeState(String limit, String remedy, Trait... traits) {
    this.limit = Objects.requireNonNull(DurationText.parse(limit));
    this.remedy = remedy;
    this.traits = Set.of(traits);
  }

  /** Returns the name in reports and metrics, which is also the kind of the alert. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  Duration limit() {
    return limit;
  }

  boolean is(Trait trait) {
    return traits.contains(trait);
  }

  /** Returns the phase of a node that is in the given states. */
  public static String phaseOf(Collection<ClusterReport.State> states) {
    return PHASES.stream()
        .filter(phase -> phase.isAmong(states))
        .map(NodeState::label)
        .findFirst()
        .orElse(SERVING);
  }

  public boolean isAmong(Collection<ClusterReport.State> states) {
    return states.stream().map(ClusterReport.State::name).anyMatch(label()::equals);
  }

  /** Returns an alert for each state that has lasted too long, except those of later releases. */
  public static List<Alert> alerts(String node, Collection<ClusterReport.State> states) {
    return states.stream()
        .flatMap(state ->
            named(state.name())
                .filter(known -> state.seconds() >= known.limit.toSeconds())
                .map(known -> known.alert(node, state.detail()))
                .stream())
        .toList();
  }

  private static Optional<NodeState> named(String label) {
    return Arrays.stream(values()).filter(state -> state.label().equals(label)).findFirst();
  }

  private Alert alert(String node, String detail) {
    boolean isShared = is(Trait.CLUSTER_WIDE);
    String age = limit.isZero() ? "" : " This has lasted over " + DurationText.format(limit) + ".";
    String text = (isShared ? "The cluster " : "Node " + node + " ") + detail + "." + age;
    String subject = isShared ? "" : node;
    return is(Trait.CRITICAL)
        ? Alert.critical(label(), subject, text + " " + remedy)
        : Alert.warning(label(), subject, text + " " + remedy);
  }
}
