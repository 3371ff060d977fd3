package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates a few replicas with their disks and connections, driven by the commands of a
 * transcript:
 *
 * <pre>
 * owners A B C        starts the replicas with empty disks
 * A wakes             fires A's timer
 * A writes            completes A's pending disk write
 * A hears B           delivers the oldest message from B to A
 * A misses B          drops the oldest message from B to A
 * A proposes x        proposes an entry with the content x
 * A reads 1           starts linearizable read number 1
 * A stands still      pauses A, so that "all settle" skips it
 * A goes on           resumes A
 * A restarts          restarts A from its disk and drops the messages to it
 * A loses its disk    restarts A with an empty disk
 * A keeps a copy      backs up A's disk
 * A goes back         restarts A from that backup, without informing A
 * A accepts the loss  accepts data loss, as an operator would
 * A copies B          installs a current snapshot of B on A
 * A finds B gone      reports B as unreachable; also "back", or "silent" for a leader
 * D replaces C        starts a new epoch on all replicas, with D instead of C
 * A leaves            removes A permanently and starts a new epoch without it
 * A gives way         asks A to transfer its leadership
 * all settle          completes writes and delivers messages until none are left
 * </pre>
 */
final class TranscriptInterpreter {
  private static final int MOST_BYTES = 8;

  private final Map<NodeId, RaftProtocol> logs = new TreeMap<>();
  private final Map<NodeId, StoredLog> disks = new HashMap<>();
  private final Map<NodeId, Write> writes = new HashMap<>();
  // applied index as of each pending write
  private final Map<NodeId, Long> tables = new HashMap<>();
  private final Map<NodeId, StoredLog> copies = new HashMap<>();
  private final Map<String, List<Message>> connections = new TreeMap<>();
  private final Map<NodeId, Long> timers = new HashMap<>();
  private final Set<NodeId> paused = new HashSet<>();
  private Members members;
  private long now;

  /** Executes one transcript command and returns the replicas' reactions as lines of text. */
  List<String> play(String line) {
    String[] words = line.split(" ");
    if (words[0].equals("owners")) {
      for (int i = 1; i < words.length; i++) {
        disks.put(new NodeId(words[i]), StoredLog.EMPTY);
      }
      members = new Members(1, disks.keySet().stream().sorted().toList(), List.of());
      disks.keySet().forEach(this::start);
      settle();
      return List.of();
    }
    if (line.equals("all settle")) {
      return settle();
    }
    NodeId node = new NodeId(words[0]);
    String last = words[words.length - 1];
    return switch (words[1]) {
      case "wakes" -> {
        now = Math.max(now, timers.getOrDefault(node, now));
        yield input(node, Fact.Signal.TICK);
      }
      case "writes" -> write(node);
      case "hears" -> input(node, new Fact.Received(new NodeId(last), next(last, words[0])));
      case "misses" -> {
        next(last, words[0]);
        yield List.of();
      }
      case "proposes" -> {
        Position at = logs.get(node).nextProposalPosition().orElse(Position.START);
        yield input(node, new Fact.Propose(at, new Text(last)));
      }
      case "reads" -> input(node, new Fact.Read(Long.parseLong(last)));
      case "stands" -> {
        paused.add(node);
        yield List.of();
      }
      case "goes" -> {
        paused.remove(node);
        yield last.equals("back") ? restart(node, copies.get(node)) : List.of();
      }
      case "keeps" -> {
        copies.put(node, disks.get(node));
        yield List.of();
      }
      case "accepts" -> input(node, Fact.Signal.LOSS_ACCEPTED);
      case "restarts" -> {
        paused.remove(node);
        yield restart(node, disks.get(node));
      }
      case "loses" -> restart(node, StoredLog.LOST);
      case "copies" ->
          input(node, new Fact.SnapshotInstalled(logs.get(new NodeId(last)).applied()));
      case "replaces" -> replace(node, new NodeId(last));
      case "leaves" -> leave(node);
      case "gives" -> input(node, Fact.Signal.HAND_OVER);
      case "finds" -> input(node, found(new NodeId(words[2]), last));
      default -> throw new IllegalArgumentException(line);
    };
  }

  private List<String> replace(NodeId node, NodeId old) {
    List<NodeId> next = new ArrayList<>(members.owners());
    next.set(next.indexOf(old), node);
    members = new Members(members.epoch() + 1, next, members.owners());
    List<String> lines = new ArrayList<>();
    logs.keySet().forEach(one -> lines.addAll(input(one, new Fact.Reconfigured(members))));
    disks.put(node, StoredLog.EMPTY);
    lines.addAll(start(node));
    return lines;
  }

  private List<String> leave(NodeId node) {
    logs.remove(node);
    paused.add(node);
    List<NodeId> next = members.owners().stream().filter(logs::containsKey).toList();
    members = new Members(members.epoch() + 1, next, members.owners());
    List<String> lines = new ArrayList<>();
    logs.keySet().forEach(one -> lines.addAll(input(one, new Fact.Reconfigured(members))));
    return lines;
  }

  private static Fact found(NodeId peer, String how) {
    return switch (how) {
      case "gone" -> new Fact.PeerGone(peer);
      case "back" -> new Fact.PeerBack(peer);
      default -> Fact.Signal.LEADER_SILENT;
    };
  }

  private List<String> restart(NodeId node, StoredLog disk) {
    writes.remove(node);
    disks.put(node, disk);
    connections.keySet().removeIf(connection -> connection.endsWith(" to " + node));
    return start(node);
  }

  private List<String> start(NodeId node) {
    logs.put(node, new RaftProtocol(node, members, disks.get(node).saved(), () -> 1L << 33));
    logs.get(node).keepAtMost(MOST_BYTES);
    return input(node, Fact.Signal.TICK);
  }

  private List<String> write(NodeId node) {
    Write write = writes.remove(node);
    disks.put(node, disks.get(node).with(write, tables.get(node), logs.get(node).promises()));
    return input(node, new Fact.Persisted(write.number()));
  }

  private Message next(String from, String to) {
    return connections.get(from + " to " + to).remove(0);
  }

  private List<String> settle() {
    List<String> all = new ArrayList<>();
    for (boolean isMoving = true; isMoving; ) {
      isMoving = false;
      for (NodeId node : logs.keySet()) {
        if (writes.containsKey(node) && !paused.contains(node)) {
          all.addAll(write(node));
          isMoving = true;
        }
      }
      for (String connection : List.copyOf(connections.keySet())) {
        String[] ends = connection.split(" to ");
        if (!connections.get(connection).isEmpty() && !paused.contains(new NodeId(ends[1]))) {
          all.addAll(play(ends[1] + " hears " + ends[0]));
          isMoving = true;
        }
      }
    }
    return all;
  }

  private List<String> input(NodeId node, Fact fact) {
    Effects effects = logs.get(node).on(fact, now);
    List<String> lines = new ArrayList<>();
    if (effects.write() != null) {
      writes.put(node, effects.write());
      tables.put(node, logs.get(node).applied().index());
      HardState state = effects.write().state();
      lines.add(
          node
              + " writes term "
              + state.term()
              + (state.vote() == null ? "" : ", vote for " + state.vote())
              + (state.table() == HardState.Table.WHOLE ? "" : ", table " + state.table())
              + (state.isLost() ? ", may have forgotten" : "")
              + (effects.write().entries().isEmpty() ? "" : ", " + effects.write().entries()));
    }
    for (Effects.OutgoingMessage sending : effects.messages()) {
      connections
          .computeIfAbsent(node + " to " + sending.to(), any -> new ArrayList<>())
          .add(sending.message());
      lines.add(node + " to " + sending.to() + ": " + Text.of(sending.message().body()));
    }
    effects.committed().forEach(entry -> lines.add(node + " applies " + entry));
    effects.notifications().forEach(notification -> lines.add(node + " says " + notification));
    timers.put(node, effects.wakeAtMillis());
    return lines;
  }
}
