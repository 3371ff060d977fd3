package aitta.core.raft;

import aitta.core.raft.RaftModel.Packet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A bounded model checker, which visits every state that a {@link RaftModel} can reach with a
 * limited number of timeouts, faults, restarts, snapshots and client requests.
 *
 * <p>A message that has been sent may arrive at any later time, any number of times, or never.
 * Nodes learn of a new epoch at any time. Followers forward reads if the search allows a read. A
 * write completes at once, except on {@linkplain #slowDisks slow disks}.
 *
 * <p>Two reductions make the search affordable, and neither loses a state of the nodes. A step
 * changes only one node and the shared history, so its result is computed once for each such pair.
 * And a state is skipped if another one has the same nodes and history, and at least the same
 * messages and remaining steps. States are compared by value, not by a hash.
 */
final class RaftModelChecker {
  /** A search stops at this number of states to protect the heap, and is then incomplete. */
  private static final int MAX_STATES = 4_000_000;

  /** A recovery skips a multiple of this number of terms. */
  private static final int SKIPPED_TERMS = 256;

  private static final List<Step.Kind> UNLIMITED = List.of(Step.Kind.WRITE, Step.Kind.LEARN);

  /**
   * The result of a search.
   *
   * @param unreached the descriptions of the {@linkplain #reaching expected states} that did not
   *     occur
   * @param wrong the violation and its trace; empty if none was found
   */
  record Result(int states, boolean isComplete, Set<String> unreached, String wrong) {}

  /** One distinct state of a node or of the history, and a model that has this state. */
  private static final class Part {
    final RaftModel model;
    // For a node: the results of its inputs, by the history and the number of the input.
    final Map<Part, List<Move>> moves = new HashMap<>();

    Part(RaftModel model) {
      this.model = model;
    }
  }

  /** The result of an input. The messages are given as numbers of inputs. */
  private record Move(Part node, Part history, BitSet sent) {}

  /**
   * A step or a delivery.
   *
   * @param packet null unless the input is a delivery
   * @param permits the bits of which the input consumes one; empty if it is unlimited
   */
  private record Input(Step step, Packet packet, int... permits) {
    @Override
    public String toString() {
      return packet == null ? step.toString() : packet.toString();
    }
  }

  /**
   * One combination of the nodes and the history.
   *
   * @param parts the nodes, followed by the history
   * @param enabled the steps that the model allows here
   * @param states the states with these parts that no other state subsumes
   */
  private record Group(Part[] parts, BitSet enabled, List<State> states) {}

  /** A group with the messages that were sent, the permits that remain, and the way to it. */
  private static final class State {
    final Group group;
    final long[] sent;
    final int permits;
    final State before;
    final Input input;
    boolean isSubsumed;

    State(Group group, long[] sent, int permits, State before, Input input) {
      this.group = group;
      this.sent = sent;
      this.permits = permits;
      this.before = before;
      this.input = input;
    }

    boolean subsumes(State other) {
      boolean hasAll = (other.permits & ~permits) == 0 && other.sent.length <= sent.length;
      for (int i = 0; hasAll && i < other.sent.length; i++) {
        hasAll = (other.sent[i] & ~sent[i]) == 0;
      }
      return hasAll;
    }
  }

  private final RaftModel scene;
  private final int nodes;
  private final BitSet slowDisks = new BitSet();
  private final Map<String, Predicate<RaftModel>> unreached = new TreeMap<>();
  private final List<Input> inputs = new ArrayList<>(); // the steps, followed by the deliveries
  private final Map<Packet, Integer> deliveries = new HashMap<>();
  private final Map<Object, Part> parts = new HashMap<>();
  private final Map<List<Part>, Group> groups = new HashMap<>();
  private final Deque<State> queue = new ArrayDeque<>();
  private int lastTerm = Integer.MAX_VALUE;
  private boolean hasReads;
  private int permits;
  private int states;
  private State current;
  private Input currentInput;

  RaftModelChecker(RaftModel scene) {
    this.scene = scene;
    nodes = scene.logs.length;
    for (Step.Kind kind : UNLIMITED) {
      IntStream.range(0, nodes)
          .forEach(node -> inputs.add(new Input(new Step(kind, node, 0), null)));
    }
  }

  /** Allows a kind of step up to {@code times} in total, on any of the given nodes. */
  RaftModelChecker allow(int times, Step.Kind kind, int... on) {
    return allow(times, Arrays.stream(on).mapToObj(n -> new Step(kind, n, 0)).toArray(Step[]::new));
  }

  /** Allows any of the steps, up to {@code times} in total. */
  RaftModelChecker allow(int times, Step... steps) {
    int[] bits = IntStream.range(permits, permits + times).map(bit -> 1 << bit).toArray();
    permits += times;
    for (Step step : steps) {
      if (step.kind().isOfPacket()
          || step.kind() == Step.Kind.RESTORE_DISK
          || step.kind() == Step.Kind.PROPOSE_LATE) {
        throw new IllegalArgumentException(step + " cannot be searched; use a random walk for it");
      }
      hasReads |= step.kind() == Step.Kind.READ;
      inputs.add(new Input(step, null, bits));
    }
    return this;
  }

  /** Leaves out the steps that begin a later term. The terms that a recovery skips do not count. */
  RaftModelChecker upToTerm(int term) {
    lastTerm = term;
    return this;
  }

  /** Lets the writes of these nodes complete at any later time, or never. */
  RaftModelChecker slowDisks(int... on) {
    Arrays.stream(on).forEach(slowDisks::set);
    return this;
  }

  /** Names a state that the search must reach, to show that its bounds are wide enough. */
  RaftModelChecker reaching(String description, Predicate<RaftModel> state) {
    unreached.put(description, state);
    return this;
  }

  Result run() {
    Part[] first = new Part[nodes + 1];
    Arrays.setAll(first, i -> i < nodes ? nodeOf(scene, i) : historyOf(scene));
    try {
      visit(first, sentIn(scene), (1 << permits) - 1);
      while (!queue.isEmpty() && states < MAX_STATES) {
        current = queue.remove();
        if (!current.isSubsumed) {
          expand();
        }
      }
      return new Result(states, queue.isEmpty(), unreached.keySet(), "");
    } catch (RaftSafetyChecker.PropertyViolation | IllegalStateException e) {
      return new Result(states, false, unreached.keySet(), e + "\n" + trace());
    }
  }

  private void expand() {
    Part[] from = current.group.parts();
    List<List<Move>> known = new ArrayList<>();
    for (int node = 0; node < nodes; node++) {
      known.add(from[node].moves.computeIfAbsent(from[nodes], history -> new ArrayList<>()));
    }
    BitSet sent = BitSet.valueOf(current.sent);
    // Deliveries that change no node only add responses, so they all come first.
    for (int count = -1; count < sent.cardinality(); ) {
      count = sent.cardinality();
      for (int i = sent.nextSetBit(0); i >= 0; i = sent.nextSetBit(i + 1)) {
        Move move = move(known, i);
        if (changesNothing(move)) {
          sent.or(move.sent());
        }
      }
    }
    if (!Arrays.equals(sent.toLongArray(), current.sent)) {
      currentInput = null;
      visit(from, sent, current.permits);
      return;
    }
    BitSet possible = (BitSet) sent.clone();
    possible.or(current.group.enabled());
    for (int i = possible.nextSetBit(0); i >= 0; i = possible.nextSetBit(i + 1)) {
      int left = permitsAfter(inputs.get(i));
      Move move = left < 0 ? null : move(known, i);
      if (move != null && !(sent.get(i) && changesNothing(move))) {
        Part[] to = from.clone();
        to[currentInput.step().node()] = move.node();
        to[nodes] = move.history();
        BitSet all = (BitSet) sent.clone();
        all.or(move.sent());
        visit(to, all, left);
      }
    }
  }

  private boolean changesNothing(Move move) {
    Part[] from = current.group.parts();
    return move.node() == from[currentInput.step().node()] && move.history() == from[nodes];
  }

  /** Returns the permits that remain after the input, or -1 if it has none left. */
  private int permitsAfter(Input input) {
    for (int bit : input.permits()) {
      if ((current.permits & bit) != 0) {
        return current.permits & ~bit;
      }
    }
    return input.permits().length == 0 ? current.permits : -1;
  }

  private Move move(List<List<Move>> known, int input) {
    currentInput = inputs.get(input);
    Step step = currentInput.step();
    List<Move> moves = known.get(step.node());
    while (moves.size() <= input) {
      moves.add(null);
    }
    // A snapshot also depends on the node that it comes from.
    if (moves.get(input) == null || step.kind() == Step.Kind.COPY) {
      moves.set(input, play(step, currentInput.packet()));
    }
    return moves.get(input);
  }

  private Move play(Step step, Packet packet) {
    int node = step.node();
    RaftModel world = new RaftModel(assemble(current.group.parts()));
    world.logs[node] = Clones.of(world.logs[node]);
    if (packet != null) {
      world.packets.add(packet);
    }
    world.play(step);
    Step write = new Step(Step.Kind.WRITE, node, 0);
    while (!slowDisks.get(node) && world.allows(write)) {
      world.play(write);
    }
    if (world.logs[node] != null && world.logs[node].state().term() % SKIPPED_TERMS > lastTerm) {
      Part[] from = current.group.parts();
      return new Move(from[node], from[nodes], new BitSet(0));
    }
    if (!hasReads) {
      world.dropForwardedReads();
    }
    return new Move(nodeOf(world, node), historyOf(world), sentIn(world));
  }

  private void visit(Part[] to, BitSet sent, int left) {
    Group group = groups.computeIfAbsent(Arrays.asList(to), key -> check(to));
    State state = new State(group, sent.toLongArray(), left, current, currentInput);
    for (State other : group.states()) {
      if (other.subsumes(state)) {
        return;
      }
    }
    group.states().forEach(other -> other.isSubsumed = state.subsumes(other));
    group.states().removeIf(other -> other.isSubsumed);
    group.states().add(state);
    states++;
    if (currentInput == null) {
      queue.addFirst(state); // It takes the position of the current state.
    } else {
      queue.addLast(state);
    }
  }

  /** Checks the properties that span several nodes, in a combination that is new. */
  private Group check(Part[] combination) {
    RaftModel world = assemble(combination);
    world.checkAcrossNodes();
    unreached.values().removeIf(expected -> expected.test(world));
    BitSet enabled = new BitSet();
    for (int i = 0; i < inputs.size() - deliveries.size(); i++) {
      enabled.set(i, world.allows(inputs.get(i).step()));
    }
    return new Group(combination, enabled, new ArrayList<>(1));
  }

  /** Returns a model of the combination, which is valid until the next call. */
  private RaftModel assemble(Part[] combination) {
    RaftModel world = combination[nodes].model;
    for (int node = 0; node < nodes; node++) {
      world.adopt(node, combination[node].model);
    }
    world.forwardReads();
    return world;
  }

  private Part nodeOf(RaftModel world, int node) {
    return parts.computeIfAbsent(world.stateOf(node), key -> new Part(world));
  }

  private Part historyOf(RaftModel world) {
    return parts.computeIfAbsent(world.history(), key -> new Part(new RaftModel(world)));
  }

  private BitSet sentIn(RaftModel world) {
    BitSet sent = new BitSet(0);
    for (Packet packet : world.packets) {
      if (deliveries.putIfAbsent(packet, inputs.size()) == null) {
        inputs.add(new Input(new Step(Step.Kind.DELIVER, packet.to(), 0), packet));
      }
      sent.set(deliveries.get(packet));
    }
    return sent;
  }

  /** Lists the inputs that led to the current one, without the deliveries that changed no node. */
  private String trace() {
    Deque<String> lines = new ArrayDeque<>(List.of(String.valueOf(currentInput)));
    for (State state = current; state != null; state = state.before) {
      if (state.input != null) {
        lines.addFirst(state.input.toString());
      }
    }
    return String.join("\n", lines);
  }
}
