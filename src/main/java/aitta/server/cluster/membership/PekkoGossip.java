package aitta.server.cluster.membership;

import static org.apache.pekko.actor.ActorRef.noSender;

import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.MemberStage;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.Subscribe;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorRegistry;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;

/** The {@link Gossip} of a real node: Pekko Cluster and Distributed Data over Artery. */
public final class PekkoGossip implements Gossip {
  /**
   * Maps Pekko's member statuses to {@link MemberStage}. The unmapped statuses mean that the member
   * was removed, or that the whole cluster is shutting down, which Aitta never requests.
   */
  private static final Map<MemberStatus, MemberStage> STAGES =
      Map.of(
          MemberStatus.joining(),
          MemberStage.JOINING,
          MemberStatus.weaklyUp(),
          MemberStage.WEAKLY_UP,
          MemberStatus.up(),
          MemberStage.UP,
          MemberStatus.leaving(),
          MemberStage.LEAVING,
          MemberStatus.exiting(),
          MemberStage.EXITING,
          MemberStatus.down(),
          MemberStage.DOWN);

  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final FailureDetectorRegistry<Address> detector;
  private final Heartbeats<UniqueAddress> heartbeats = new Heartbeats<>();
  private final ProcessWatch processes;
  private volatile Set<Address> silent = Set.of();
  private volatile Runnable onProcessChanged = () -> {};

  public PekkoGossip(ActorSystem<?> system) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.detector = org.apache.pekko.cluster.Cluster.get(system).failureDetector();
    this.processes = new ProcessWatch(system, () -> onProcessChanged.run());
    StuckConnections.giveUp(system, () -> silent);
  }

  @Override
  public HostPort address() {
    return Addresses.of(cluster.selfMember().address());
  }

  @Override
  public long uid() {
    return cluster.selfMember().uniqueAddress().longUid();
  }

  @Override
  public <T> void subscribe(ActorContext<T> actor, T changed, Function<String, T> quarantined) {
    ActorRef<T> subscriber = actor.getSelf();
    onProcessChanged = () -> subscriber.tell(changed);
    ActorRef<ClusterDomainEvent> events =
        actor.messageAdapter(ClusterDomainEvent.class, event -> changed);
    cluster.subscriptions().tell(Subscribe.create(events, ClusterDomainEvent.class));
    ActorRef<ThisActorSystemQuarantinedEvent> quarantines =
        actor.messageAdapter(
            ThisActorSystemQuarantinedEvent.class, event -> quarantined.apply(event.toString()));
    system
        .classicSystem()
        .eventStream()
        .subscribe(Adapter.toClassic(quarantines), ThisActorSystemQuarantinedEvent.class);
  }

  /**
   * Returns the members of the Pekko cluster, skipping any member without valid {@link
   * MemberRoles}.
   */
  @Override
  public List<ObservedMember> members() {
    CurrentClusterState state = cluster.state();
    Set<UniqueAddress> reachable =
        heartbeats.reachable(
            addresses(state.getMembers()),
            member -> detector.isMonitoring(member.address()),
            member -> detector.isAvailable(member.address()),
            addresses(state.getUnreachable()),
            System.nanoTime());
    List<ObservedMember> observedMembers = new ArrayList<>();
    List<Member> oldestFirst = new ArrayList<>();
    state.getMembers().forEach(oldestFirst::add);
    oldestFirst.sort(Member.ageOrdering());
    for (Member member : state.getMembers()) {
      Optional<MemberRoles> roles = MemberRoles.of(member.getRoles());
      MemberStage stage = STAGES.get(member.status());
      if (roles.isPresent() && stage != null) {
        boolean isNotUpYet = stage == MemberStage.JOINING || stage == MemberStage.WEAKLY_UP;
        observedMembers.add(
            new ObservedMember(
                roles.get(),
                Addresses.of(member.address()),
                member.uniqueAddress().longUid(),
                stage,
                isNotUpYet ? Integer.MAX_VALUE : oldestFirst.indexOf(member),
                reachable.contains(member.uniqueAddress())));
      }
    }
    return observedMembers;
  }

  private static Set<UniqueAddress> addresses(Iterable<Member> members) {
    Set<UniqueAddress> addresses = new HashSet<>();
    members.forEach(member -> addresses.add(member.uniqueAddress()));
    return addresses;
  }

  @Override
  public FailureDetector newDetector() {
    return new PhiAccrualFailureDetector(
        system.settings().config().getConfig("pekko.cluster.failure-detector"),
        system.classicSystem().eventStream());
  }

  @Override
  public void watch(List<ObservedMember> systems) {
    List<ObservedMember> reachable = systems.stream().filter(ObservedMember::reachable).toList();
    processes.watch(reachable.stream().map(PekkoGossip::target).toList());
    Set<HostPort> addresses = new HashSet<>();
    systems.forEach(one -> addresses.add(one.at()));
    reachable.forEach(one -> addresses.remove(one.at()));
    silent = addresses.stream().map(Addresses::toPekko).collect(Collectors.toSet());
  }

  @Override
  public boolean hasExited(ObservedMember member) {
    return processes.hasExited(target(member));
  }

  private static ProcessWatch.Target target(ObservedMember member) {
    return new ProcessWatch.Target(member.at(), member.uid());
  }

  @Override
  public boolean isTerminated() {
    return cluster.isTerminated();
  }

  @Override
  public void join(HostPort through) {
    cluster.manager().tell(Join.create(toPekko(through)));
  }

  @Override
  public void down(HostPort at) {
    cluster.manager().tell(new Down(toPekko(at)));
  }

  private Address toPekko(HostPort at) {
    return at.equals(address()) ? cluster.selfMember().address() : Addresses.toPekko(at);
  }

  @Override
  public void send(HostPort at, String name, Object message) {
    String path = Addresses.toPekko(at) + "/user/" + name;
    system.classicSystem().actorSelection(path).tell(message, noSender());
  }

  @Override
  public ActorRef<Replicator.Command> replicator() {
    return DistributedData.get(system).replicator();
  }
}
