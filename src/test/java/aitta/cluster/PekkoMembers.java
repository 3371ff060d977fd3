package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the nodes of a cluster report and log about their membership in Pekko Cluster. */
public record PekkoMembers(List<PekkoMembers.Report> reports) {
  private static final Pattern STAGE =
      Pattern.compile(
          "Actor system (\\S+) is (\\w+) in the Pekko cluster; it joined through (\\S+)");

  /**
   * The report of one node. Its system, stage and admitter are empty until it is admitted.
   *
   * @param system the uid of the node's actor system
   * @param admitter the uid of the actor system that admitted it
   */
  public record Report(
      String id, String system, String stage, String admitter, List<String> outsiders) {
    public static Report of(TestNode node) {
      List<String> outsiders = new ArrayList<>();
      node.client()
          .get("/v1/cluster")
          .expect(200)
          .json()
          .required("outsiders")
          .forEach(id -> outsiders.add(id.asText()));
      String log = node.logSinceStart();
      Matcher line =
          STAGE.matcher(log.substring(log.lastIndexOf("Restarting the actor system") + 1));
      Report latest = new Report(node.id(), "", "", "", outsiders);
      while (line.find()) {
        latest = new Report(node.id(), line.group(1), line.group(2), line.group(3), outsiders);
      }
      return latest;
    }
  }

  public static PekkoMembers of(TestCluster cluster) {
    return new PekkoMembers(cluster.nodes().stream().map(Report::of).toList());
  }

  /**
   * Waits until the nodes, which must all reach each other, are in one Pekko cluster. Only a
   * {@linkplain #stranded stranded} node gets a restart, as it would from an operator.
   */
  public static void awaitOneCluster(TestCluster cluster, Consumer<TestNode> restart) {
    for (int restarts = 0; ; restarts++) {
      PekkoMembers members =
          await("one Pekko cluster")
              .pollDelay(Duration.ZERO)
              .pollInterval(Duration.ofMillis(200))
              .until(() -> of(cluster), now -> now.hasNoOutsiders() || now.stranded().isPresent());
      if (members.hasNoOutsiders()) {
        return;
      }
      assertThat(restarts).as("restarts before %s", members).isLessThan(cluster.nodes().size());
      Report stranded = members.stranded().orElseThrow();
      System.out.println("Restarting the stranded node " + stranded.id() + " of " + members);
      restart.accept(cluster.node(members.reports().indexOf(stranded)));
    }
  }

  private boolean hasNoOutsiders() {
    return reports.stream().allMatch(node -> node.outsiders().isEmpty());
  }

  /**
   * Returns whether all nodes are fully up. A node that is only weakly up is no outsider either.
   */
  public boolean areAllUp() {
    return hasNoOutsiders() && reports.stream().allMatch(node -> node.stage().equals("UP"));
  }

  /** Returns a node that a member does not count, although a system that has died admitted it. */
  Optional<Report> stranded() {
    return reports.stream()
        .filter(node -> !node.admitter().isEmpty() && membersWithout(node) > 0)
        .filter(node -> reports.stream().noneMatch(other -> isRivalFounder(other, node)))
        .filter(node -> reports.stream().noneMatch(other -> other.system().equals(node.admitter())))
        .max(Comparator.comparingLong(this::membersWithout));
  }

  /** A second cluster that was formed is a bug, even though its founder counts no other node. */
  private static boolean isRivalFounder(Report founder, Report node) {
    return node.stage().equals("UP")
        && founder.stage().equals("UP")
        && founder.system().equals(founder.admitter())
        && founder.outsiders().contains(node.id());
  }

  private long membersWithout(Report node) {
    return reports.stream()
        .filter(other -> !other.outsiders().contains(other.id()))
        .filter(member -> member.outsiders().contains(node.id()))
        .count();
  }
}
