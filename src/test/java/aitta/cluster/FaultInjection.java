package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The JUnit extension behind {@link FaultyCluster}. It starts or reuses a cluster before the test,
 * and repairs or stops the cluster afterwards.
 */
final class FaultInjection implements ParameterResolver, AfterEachCallback {
  private static final Namespace NAMESPACE = Namespace.create(FaultInjection.class);

  /**
   * Settings for fast tombstone garbage collection and a small hint store. Once the hint store is
   * full, anti-entropy must repair the remaining writes that a node missed.
   */
  private static final List<String> BASE_CONFIG =
      List.of("aitta.tombstone.settle-time = 1s", "aitta.hint.max-size = 1MiB");

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == Faults.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    FaultyCluster wanted = context.getRequiredTestMethod().getAnnotation(FaultyCluster.class);
    if (wanted.separate()) {
      assertThat(context.getTags()).as("tags of a test that needs root").contains("external");
    }
    Faults faults = ClusterPool.acquire(wanted, () -> start(wanted));
    faults.begin(Seeds.random(context.getDisplayName()));
    context.getStore(NAMESPACE).put(Faults.class, faults);
    return faults;
  }

  private static Faults start(FaultyCluster wanted) {
    TestCluster cluster =
        TestCluster.of(Paths.fresh("faulty-" + FreeTestPorts.FORK), wanted.nodes());
    // Anti-entropy and tombstone garbage collection run within seconds, unless the test overrides
    // these settings.
    cluster.with("AITTA_REPAIR_INTERVAL", "2s").with("AITTA_TOMBSTONE_GRACE", "1s");
    for (String setting : wanted.settings()) {
      String[] parts = setting.split("=", 2);
      cluster.with(parts[0], parts[1]);
    }
    List<String> config = new ArrayList<>(BASE_CONFIG);
    config.addAll(List.of(wanted.config()));
    cluster.config(config.toArray(String[]::new));
    StallableDisk disk = null;
    if (wanted.separate()) {
      cluster.in(TestNetwork.open(wanted.nodes()));
      disk = StallableDisk.make();
    }
    Faults faults = new Faults(cluster, disk);
    try {
      cluster.prepare();
      if (disk != null) {
        TestNode last = cluster.node(wanted.nodes() - 1);
        last.env().put("AITTA_DATA_DIR", disk.folder().toString());
      }
      cluster.nodes().forEach(TestNode::start);
      TestNode.awaitAllReady(cluster.nodes());
      if (wanted.discardAfterTest()) {
        cluster.awaitAllUp(); // The check for health would leave a tombstone in an empty cluster.
      } else {
        cluster.awaitHealthy();
      }
      await("one Pekko cluster").until(cluster::hasNoOutsiders);
      return faults;
    } catch (RuntimeException | Error e) {
      ShowLogs.print("starting a cluster for fault injection");
      faults.close();
      throw e;
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Faults faults = context.getStore(NAMESPACE).get(Faults.class, Faults.class);
    if (faults == null) {
      return;
    }
    FaultyCluster wanted = context.getRequiredTestMethod().getAnnotation(FaultyCluster.class);
    boolean resized = faults.cluster().nodes().size() != wanted.nodes();
    if (wanted.discardAfterTest() || resized || context.getExecutionException().isPresent()) {
      ClusterPool.drop(faults);
      return;
    }
    try {
      faults.repair();
      PekkoMembers.awaitOneCluster(
          faults.cluster(),
          stranded -> {
            stranded.kill();
            faults.repair();
          });
    } catch (RuntimeException | Error e) {
      ShowLogs.print("repairing the cluster after " + context.getDisplayName());
      ClusterPool.drop(faults);
      throw e;
    }
  }
}
