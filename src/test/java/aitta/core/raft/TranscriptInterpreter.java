package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Simulates a few replicas with their disks and connections, driven by the commands of a
 * transcript:
 *
 * <pre>
 * start A B C                starts the replicas with empty disks
 * tick A                     fires A's timer
 * complete-write A           completes A's pending disk write
 * deliver B to A             delivers the oldest message from B to A
 * drop B to A                drops the oldest message from B to A
 * propose A x                proposes an entry with the content x
 * read A 1                   starts linearizable read number 1
 * pause A                    makes "stabilize" skip A
 * resume A                   undoes "pause A"
 * restart A                  restarts A from its disk and drops the messages to it
 * wipe-disk A                restarts A with an empty disk
 * back-up-disk A             saves a copy of A's disk
 * restore-disk A             restarts A from that copy, without informing A
 * accept-loss A              accepts data loss, as an operator would
 * install-snapshot A from B  installs a current snapshot of B on A
 * notify A unreachable B     reports B to A as "unreachable", "reachable" or a "silent" leader
 * replace C with D           starts a new epoch on all replicas, with D instead of C
 * place A B D                makes those of the nodes that are not owners future owners
 * contact-leader D           makes the future owner D catch up
 * remove A                   removes A permanently and starts a new epoch without it
 * transfer-leadership A      asks A to transfer its leadership
 * stabilize                  completes writes and delivers messages until none are left
 * </pre>
 *
 * <p>In the output, {@code 1.2=x} is the entry of term 1 at index 2 with the content x. A no-op
 * entry has the content {@code -}.
 */
final class TranscriptInterpreter {
  private static final int MAX_LOG_BYTES = 8;
  private static final int MAX_LOADED = 100;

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
    if (words[0].equals("start")) {
      for (int i = 1; i < words.length; i++) {
        disks.put(new NodeId(words[i]), StoredLog.EMPTY);
      }
      members = new Members(1, disks.keySet().stream().sorted().toList(), List.of());
      disks.keySet().forEach(this::start);
      stabilize();
      return List.of();
    }
    if (line.equals("stabilize")) {
      return stabilize();
    }
    NodeId node = new NodeId(words[1]);
    String last = words[words.length - 1];
    return switch (words[0]) {
      case "tick" -> {
        now = Math.max(now, timers.getOrDefault(node, now));
        yield input(node, Fact.Signal.TICK);
      }
      case "complete-write" -> write(node);
      case "deliver" -> input(new NodeId(last), new Fact.Received(node, next(words[1], last)));
      case "drop" -> {
        next(words[1], last);
        yield List.of();
      }
      case "propose" -> {
        Position at = logs.get(node).nextProposalPosition().orElse(Position.START);
        yield input(node, new Fact.Propose(at, new Text(last)));
      }
      case "read" -> input(node, new Fact.Read(Long.parseLong(last)));
      case "pause" -> {
        paused.add(node);
        yield List.of();
      }
      case "resume" -> {
        paused.remove(node);
        yield List.of();
      }
      case "restore-disk" -> {
        paused.remove(node);
        yield restart(node, copies.get(node));
      }
      case "back-up-disk" -> {
        copies.put(node, disks.get(node));
        yield List.of();
      }
      case "accept-loss" -> input(node, Fact.Signal.LOSS_ACCEPTED);
      case "restart" -> {
        paused.remove(node);
        yield restart(node, disks.get(node));
      }
      case "wipe-disk" -> restart(node, StoredLog.LOST);
      case "install-snapshot" ->
          Stream.concat(
                  input(node, Fact.Signal.SNAPSHOT_RECEIVED).stream(),
                  input(node, new Fact.SnapshotInstalled(logs.get(new NodeId(last)).applied()))
                      .stream())
              .toList();
      case "replace" -> replace(new NodeId(last), node);
      case "place" -> place(Stream.of(words).skip(1).map(NodeId::new).toList());
      case "contact-leader" -> input(node, Fact.Signal.CONTACT_LEADER);
      case "remove" -> leave(node);
      case "transfer-leadership" -> input(node, Fact.Signal.HAND_OVER);
      case "notify" -> input(node, peerStatus(new NodeId(last), words[2]));
      default -> throw new IllegalArgumentException(line);
    };
  }

  private List<String> replace(NodeId node, NodeId old) {
    List<NodeId> next = new ArrayList<>(members.owners());
    next.set(next.indexOf(old), node);
    members = new Members(members.epoch() + 1, next, members.owners());
    List<String> lines = new ArrayList<>();
    logs.keySet().forEach(one -> lines.addAll(input(one, new Fact.Reconfigured(members))));
    lines.addAll(startIfNew(node));
    return lines;
  }

  private List<String> place(List<NodeId> target) {
    members = members.movingTo(target);
    List<String> lines = new ArrayList<>();
    logs.keySet().forEach(one -> lines.addAll(input(one, new Fact.Reconfigured(members))));
    target.forEach(node -> lines.addAll(startIfNew(node)));
    return lines;
  }

  private List<String> startIfNew(NodeId node) {
    return disks.putIfAbsent(node, StoredLog.EMPTY) == null ? start(node) : List.of();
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

  private static Fact peerStatus(NodeId peer, String status) {
    return switch (status) {
      case "unreachable" -> new Fact.PeerGone(peer);
      case "reachable" -> new Fact.PeerBack(peer);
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
    StoredEntries stored = StoredLog.reader(() -> disks.get(node), MAX_LOADED, MAX_LOADED);
    logs.put(
        node, new RaftProtocol(node, members, disks.get(node).saved(), stored, () -> 1L << 33));
    logs.get(node).keepAtMost(MAX_LOG_BYTES);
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

  private List<String> stabilize() {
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
          all.addAll(play("deliver " + connection));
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
              + " starts write: term "
              + state.term()
              + (state.vote() == null ? "" : ", vote for " + state.vote())
              + (state.table() == HardState.Table.WHOLE ? "" : ", awaiting snapshot")
              + (state.isLost() ? ", possible data loss" : "")
              + (effects.write().entries().isEmpty() ? "" : ", " + effects.write().entries()));
    }
    for (Effects.OutgoingMessage sending : effects.messages()) {
      connections
          .computeIfAbsent(node + " to " + sending.to(), any -> new ArrayList<>())
          .add(sending.message());
      lines.add(node + " to " + sending.to() + ": " + Text.of(sending.message().body()));
    }
    effects.committed().forEach(entry -> lines.add(node + " applies " + entry));
    effects.notifications().forEach(notification -> lines.add(node + " emits " + notification));
    timers.put(node, effects.wakeAtMillis());
    return lines;
  }
}
