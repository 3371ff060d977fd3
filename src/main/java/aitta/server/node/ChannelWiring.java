package aitta.server.node;

import aitta.core.model.NodeId;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Peer;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.support.concurrent.Supervision;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;

/** Makes the channels of clients of Redis. With tokens each database has its own. */
final class ChannelWiring {
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** Database whose channels all share. */
  private static final String FIRST = "redis-0";

  private ChannelWiring() {}

  static Channels start(ActorSystem<?> system, NodeContext node, Peers peers) {
    boolean hasTokens = node.settings().security().tokensFile().isPresent();
    UnaryOperator<String> sharing =
        bucket -> hasTokens || bucket.equals(BucketProperties.OF_REDIS_CLUSTER) ? bucket : FIRST;
    UnaryOperator<String> events =
        bucket ->
            node.runtimeSettings()
                .keyEvents(
                    hasTokens
                        ? RuntimeSetting.keyEventsOf(bucket)
                        : RuntimeSetting.KEY_EVENTS.key());
    Channels channels =
        new Channels(peers, node.view().get().start(), new Others(node.view()), sharing, events);
    Supervision.every(system, INTERVAL, channels::look);
    return channels;
  }

  /** Other nodes in reach, with the numbers of their starts. Made anew for each view. */
  private static final class Others implements Supplier<Map<NodeId, Long>> {
    private record Known(ClusterView view, Map<NodeId, Long> starts) {}

    private final Supplier<ClusterView> views;
    private volatile Known known = new Known(null, Map.of());

    private Others(Supplier<ClusterView> views) {
      this.views = views;
    }

    @Override
    public Map<NodeId, Long> get() {
      ClusterView view = views.get();
      Known last = known;
      if (last.view() != view) {
        Map<NodeId, Long> starts = new HashMap<>();
        for (Peer peer : view.peers().values()) {
          if (peer.reachable() && !peer.id().equals(view.self())) {
            starts.put(peer.id(), peer.start());
          }
        }
        last = new Known(view, starts);
        known = last;
      }
      return last.starts();
    }
  }
}
