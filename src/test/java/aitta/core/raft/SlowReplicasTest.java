package aitta.core.raft;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs three healthy replicas whose disks and messages are slower than Raft's initial timeouts. */
class SlowReplicasTest {
  private static final List<NodeId> OWNERS =
      List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));

  @ParameterizedTest
  @CsvSource({"600, 1", "1500, 1", "10, 600", "10, 1500", "600, 600"})
  void groupElectsALeaderAndKeepsCommitting(int diskMillis, int messageMillis) {
    for (int seed = 0; seed < 10; seed++) {
      Group group = new Group(seed, diskMillis, messageMillis);
      assertThat(group.runUntil(120_000)).as("seed %d", seed).isPositive();
      assertThat(group.runUntil(240_000)).as("seed %d", seed).isPositive();
    }
  }

  private record Event(long atMillis, long number, NodeId node, Fact fact) {}

  private static final class Group {
    private final Map<NodeId, RaftProtocol> replicas = new HashMap<>();
    private final Queue<Event> events =
        new PriorityQueue<>(Comparator.comparingLong(Event::atMillis).thenComparing(Event::number));
    private final int diskMillis;
    private final int messageMillis;
    private long now;
    private long lastEvent;
    private int applied;

    Group(int seed, int diskMillis, int messageMillis) {
      this.diskMillis = diskMillis;
      this.messageMillis = messageMillis;
      Members members = new Members(1, OWNERS, List.of());
      SplittableRandom random = new SplittableRandom(seed);
      for (NodeId node : OWNERS) {
        replicas.put(node, LoadsAll.start(node, members, StoredLog.EMPTY.saved(), random));
        schedule(0, node, Fact.Signal.TICK);
        schedule(1 + random.nextInt(500), node, Fact.Signal.LEADER_SILENT);
      }
    }

    /** Proposes entries whenever possible, and returns how often a replica has applied one. */
    int runUntil(long millis) {
      applied = 0;
      while (events.element().atMillis() < millis) {
        Event event = events.remove();
        now = event.atMillis();
        input(event.node(), event.fact());
        if (event.fact() == Fact.Signal.LEADER_SILENT) {
          schedule(now + 500, event.node(), event.fact()); // as for a client that is waiting
        }
      }
      return applied;
    }

    private void input(NodeId node, Fact fact) {
      RaftProtocol raft = replicas.get(node);
      long wakeAt = raft.wakeAt();
      Effects effects = LoadsAll.on(raft, fact, now);
      if (effects.write() != null) {
        schedule(now + diskMillis, node, new Fact.Persisted(effects.write().number()));
      }
      for (Effects.OutgoingMessage sent : effects.messages()) {
        schedule(now + messageMillis, sent.to(), new Fact.Received(node, sent.message()));
      }
      if (effects.wakeAtMillis() != wakeAt) {
        schedule(effects.wakeAtMillis(), node, Fact.Signal.TICK);
      }
      effects.committed().forEach(entry -> applied += entry.content() instanceof Text ? 1 : 0);
      raft.nextProposalPosition().ifPresent(at -> input(node, new Fact.Propose(at, new Text("x"))));
    }

    private void schedule(long atMillis, NodeId node, Fact fact) {
      events.add(new Event(atMillis, ++lastEvent, node, fact));
    }
  }
}
