package aitta.simulation.cluster;

import aitta.server.cluster.membership.OutsiderReplicator;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.RingRegistry;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.support.config.HostPort;
import aitta.simulation.WholeNodeRun;
import aitta.simulation.scenario.Option;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import scala.concurrent.duration.FiniteDuration;

/**
 * A model of Pekko Cluster for one actor system. It has the properties of Pekko that shape Aitta's
 * membership:
 *
 * <ul>
 *   <li>A member ignores gossip from an actor system that it does not know, so clusters that formed
 *       separately never merge.
 *   <li>While a member is unreachable, the leader removes no member, and admits new members only as
 *       weakly up.
 *   <li>An actor system cannot join while an earlier one with its address is still a member.
 *   <li>A removed actor system is quarantined as soon as it contacts a member.
 * </ul>
 */
public final class SimulatedGossip implements Gossip {
  private static final long TICK_NANOS = 300_000_000;
  private static final long UNREACHABLE_AFTER_NANOS = 3_500_000_000L;
  private static final long WEAKLY_UP_AFTER_NANOS = 3_000_000_000L;
  private static final long NOT_UP = Long.MAX_VALUE;

  /** A member, and the simulated time at which it came up. */
  private record Member(MemberRoles roles, HostPort at, long uid, MemberStage stage, long upAt) {
    Member in(MemberStage next, long since) {
      return new Member(roles, at, uid, next, since);
    }

    Member merge(Member other) {
      return in(stage.compareTo(other.stage) > 0 ? stage : other.stage, Math.min(upAt, other.upAt));
    }
  }

  private final WholeNode node;
  private final WholeNodeRun run;
  private final Member self;
  private final SimulatedReplicator data;
  private final SortedMap<Long, Member> members = new TreeMap<>(); // by uid
  private final Set<Long> removed = new HashSet<>();
  private final Map<Long, Long> heardAt = new HashMap<>(); // the last heartbeat, by uid
  private HostPort joiningThrough;
  private SimulatedGossip admitter; // null unless another system has admitted this one
  private List<ObservedMember> announced = List.of();
  private Runnable onChanged = () -> {};
  private Runnable onQuarantined = () -> {};
  private BiConsumer<String, Object> actors = (name, message) -> {};
  private ActorRef<Replicator.Command> replicator;
  private long convergedAt;
  private int ticks;
  private boolean closed;

  SimulatedGossip(WholeNode node, WholeNodeRun run, MemberRoles roles, HostPort at, long uid) {
    this.node = node;
    this.run = run;
    this.self = new Member(roles, at, uid, MemberStage.JOINING, NOT_UP);
    this.data = new SimulatedReplicator(this);
  }

  /**
   * Starts to gossip.
   *
   * @param guardian the path of the parent of the actors that have well-known names
   */
  void start(ActorContext<?> context, ActorPath guardian) {
    replicator = context.spawnAnonymous(data.behavior());
    var system = context.getSystem().classicSystem();
    actors = (name, message) -> system.actorSelection(guardian.child(name)).tell(message, null);
    after(TICK_NANOS, this::tick);
  }

  /** Stops sending and receiving, because the actor system has terminated. */
  void close() {
    closed = true;
  }

  SimulatedReplicator data() {
    return data;
  }

  /** Runs a task on the node's thread after a delay, unless the actor system has terminated. */
  void after(long nanos, Runnable task) {
    run.timeline().after(nanos, () -> execute(task));
  }

  private void execute(Runnable task) {
    node.execute(() -> {
      if (!closed) {
        task.run();
      }
    });
  }

  /** Sends a message to whichever actor system listens at {@code at} when the message arrives. */
  void sendTo(HostPort at, Consumer<SimulatedGossip> arrival) {
    if (closed) {
      return;
    }
    WholeNode target = run.nodeAt(at);
    run.network()
        .carry(
            node.id,
            target.id,
            () -> {
              SimulatedGossip receiver = target.gossip();
              if (receiver != null) {
                receiver.execute(() -> arrival.accept(receiver));
              }
            });
  }

  // The methods that the node calls

  @Override
  public HostPort address() {
    return self.at();
  }

  @Override
  public long uid() {
    return self.uid();
  }

  @Override
  public <T> void subscribe(ActorContext<T> actor, T changed, Function<String, T> quarantined) {
    ActorRef<T> subscriber = actor.getSelf();
    onChanged = () -> subscriber.tell(changed);
    onQuarantined = () -> subscriber.tell(quarantined.apply("quarantined"));
  }

  @Override
  public List<ObservedMember> members() {
    return members.values().stream()
        .map(member ->
            new ObservedMember(
                member.roles(),
                member.at(),
                member.uid(),
                member.stage(),
                ageOf(member),
                isReachable(member)))
        .toList();
  }

  private int ageOf(Member member) {
    return member.upAt() == NOT_UP
        ? Integer.MAX_VALUE
        : (int) members.values().stream().filter(other -> other.upAt() < member.upAt()).count();
  }

  @Override
  public boolean isTerminated() {
    return closed;
  }

  @Override
  public void join(HostPort through) {
    if (!members.isEmpty()) {
      return;
    }
    joiningThrough = through;
    if (through.equals(address())) {
      run.onForming(node);
      members.put(uid(), self.in(MemberStage.UP, now()));
      announce();
    } else if (!run.plan().has(Option.NO_ADMISSION)) {
      sendTo(through, member -> member.onJoin(self));
    }
  }

  @Override
  public FailureDetector newDetector() {
    return new PhiAccrualFailureDetector(
        8,
        1000,
        millis(100),
        millis(2500),
        millis(500),
        new FailureDetector.Clock() {
          @Override
          public Object apply() {
            return now() / 1_000_000;
          }
        });
  }

  private static FiniteDuration millis(long count) {
    return FiniteDuration.create(count, TimeUnit.MILLISECONDS);
  }

  @Override
  public void watch(List<ObservedMember> systems) {}

  /** The model has no connections, so only the failure detectors notice a crash. */
  @Override
  public boolean hasExited(ObservedMember system) {
    return false;
  }

  @Override
  public void down(HostPort at) {
    members.replaceAll((uid, member) ->
        member.at().equals(at) ? member.in(MemberStage.DOWN, member.upAt()) : member);
    gossip();
    announce();
  }

  @Override
  public void send(HostPort at, String name, Object message) {
    Object sent = run.bug().membershipMessage(message);
    if (!run.nodeAt(at).areSettingsDelayed() || !carriesSettings(sent)) {
      sendTo(at, receiver -> receiver.actors.accept(name, sent));
    }
  }

  private static boolean carriesSettings(Object message) {
    return message instanceof OutsiderReplicator.Share share && hasSettings(share.copy())
        || message instanceof OutsiderReplicator.Shared shared && hasSettings(shared.copy());
  }

  private static boolean hasSettings(OutsiderReplicator.Copy copy) {
    return !copy.key().equals(RingRegistry.KEY.id())
        && !SettingsTable.of(copy.value()).equals(SettingsTable.EMPTY);
  }

  /** Sends a value of Distributed Data like {@link #sendTo}, unless it holds delayed settings. */
  void sendValue(HostPort at, ReplicatedData value, Consumer<SimulatedGossip> arrival) {
    if (!run.nodeAt(at).areSettingsDelayed() || !(value instanceof SettingsTable)) {
      sendTo(at, arrival);
    }
  }

  @Override
  public ActorRef<Replicator.Command> replicator() {
    return replicator;
  }

  // The model

  /**
   * Returns whether the other system has never heard of this member, and never will, because the
   * system that admitted it has terminated or is stranded itself.
   */
  public boolean isStrandedFrom(SimulatedGossip other) {
    return admitter != null
        && !other.members.isEmpty()
        && !other.members.containsKey(uid())
        && (admitter.closed || admitter.isStrandedFrom(other));
  }

  private long now() {
    return run.timeline().now();
  }

  private boolean isReachable(Member member) {
    return member.uid() == uid()
        || now() - heardAt.computeIfAbsent(member.uid(), first -> now()) < UNREACHABLE_AFTER_NANOS;
  }

  /** Returns the addresses of the other members to which data is replicated. */
  List<HostPort> replicas() {
    return others().stream().filter(member -> member.stage().isUp()).map(Member::at).toList();
  }

  private List<Member> others() {
    return members.values().stream().filter(member -> member.uid() != uid()).toList();
  }

  /**
   * Returns the member's actor system if it would respond to a heartbeat now, or otherwise null.
   */
  private SimulatedGossip responding(Member member) {
    WholeNode other = run.nodeAt(member.at());
    SimulatedGossip gossip = other.gossip();
    boolean responds =
        gossip != null && gossip.uid() == member.uid() && run.areConnected(node, other);
    return responds ? gossip : null;
  }

  private void tick() {
    ticks++;
    for (Member other : others()) {
      SimulatedGossip peer = responding(other);
      if (peer != null) {
        heardAt.put(other.uid(), now());
        if (ticks % 3 == 0 && other.stage().isUp()) {
          data.gossipTo(other.at(), peer.data);
        }
      } else if (run.bug().downsUnreachableMembers() && !isReachable(other)) {
        down(other.at());
      }
    }
    if (isLeader()) {
      lead();
    }
    gossip();
    announce();
    after(TICK_NANOS, this::tick);
  }

  private boolean isLeader() {
    return members.values().stream()
        .filter(member -> isReachable(member) && member.stage() != MemberStage.DOWN)
        .min(
            Comparator.comparing((Member member) -> member.stage() != MemberStage.UP)
                .thenComparing(member -> member.at().toString()))
        .filter(leader -> leader.uid() == uid())
        .isPresent();
  }

  private void lead() {
    boolean hasConverged =
        others().stream()
            .filter(member -> member.stage().blocksConvergence())
            .map(this::responding)
            .allMatch(peer -> peer != null && peer.members.equals(members));
    if (hasConverged) {
      convergedAt = now();
    }
    for (Member member : List.copyOf(members.values())) {
      if (hasConverged && member.stage().compareTo(MemberStage.UP) < 0) {
        members.put(member.uid(), member.in(MemberStage.UP, now()));
      } else if (hasConverged && member.stage() == MemberStage.DOWN && !isReachable(member)) {
        members.remove(member.uid());
        removed.add(member.uid());
      } else if (member.stage() == MemberStage.JOINING
          && isReachable(member)
          && now() - convergedAt >= WEAKLY_UP_AFTER_NANOS) {
        members.put(member.uid(), member.in(MemberStage.WEAKLY_UP, NOT_UP));
      }
    }
  }

  /** Sends the members to each peer whose own list differs. Other gossip would have no effect. */
  private void gossip() {
    for (Member other : others()) {
      SimulatedGossip peer = responding(other);
      if (peer != null && !peer.members.equals(members)) {
        List<Member> known = List.copyOf(members.values());
        Set<Long> gone = Set.copyOf(removed);
        sendTo(
            other.at(),
            receiver -> {
              if (receiver == peer) {
                peer.onGossip(self, known, gone);
              }
            });
      }
    }
  }

  private void onGossip(Member from, List<Member> known, Set<Long> gone) {
    if (removed.contains(from.uid())) {
      sendTo(
          from.at(),
          sender -> {
            if (sender.uid() == from.uid()) {
              sender.onQuarantined.run();
            }
          });
    } else if (members.containsKey(from.uid())) {
      merge(known, gone);
    }
  }

  private void merge(List<Member> known, Set<Long> gone) {
    known.forEach(member -> members.merge(member.uid(), member, Member::merge));
    removed.addAll(gone);
    members.keySet().removeAll(removed);
    announce();
  }

  private void onJoin(Member joiner) {
    Member own = members.get(uid());
    if (own == null || own.stage() == MemberStage.DOWN || removed.contains(joiner.uid())) {
      return;
    }
    if (members.values().stream()
        .anyMatch(member -> member.at().equals(joiner.at()) && member.uid() != joiner.uid())) {
      down(joiner.at());
      return;
    }
    members.putIfAbsent(joiner.uid(), joiner);
    announce();
    List<Member> known = List.copyOf(members.values());
    Set<Long> gone = Set.copyOf(removed);
    sendTo(
        joiner.at(),
        welcomed -> {
          if (welcomed.uid() == joiner.uid()
              && welcomed.members.isEmpty()
              && address().equals(welcomed.joiningThrough)) {
            welcomed.admitter = this;
            welcomed.node.log("is admitted by " + node.id);
            welcomed.merge(known, gone);
          }
        });
  }

  private void announce() {
    List<ObservedMember> current = members();
    if (!current.equals(announced)) {
      announced = current;
      onChanged.run();
    }
  }
}
