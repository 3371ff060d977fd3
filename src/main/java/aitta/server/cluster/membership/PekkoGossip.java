package aitta.server.cluster.membership;

import aitta.server.cluster.membership.view.Addresses;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.cluster.typed.Subscribe;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;

/** The {@link Gossip} of a real node: Pekko Cluster and Distributed Data over Artery. */
public final class PekkoGossip implements Gossip {
  private final ActorSystem<?> system;
  private final Cluster cluster;
  private final MemberReader reader;
  private final ProcessWatch processes;
  private volatile Set<Address> silent = Set.of();
  private volatile Runnable onProcessChanged = () -> {};

  public PekkoGossip(ActorSystem<?> system) {
    this.system = system;
    this.cluster = Cluster.get(system);
    this.reader = new MemberReader(org.apache.pekko.cluster.Cluster.get(system).failureDetector());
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

  @Override
  public List<ObservedMember> members() {
    return reader.read(cluster.state());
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
    Addresses.tell(system, at, name, message);
  }

  @Override
  public ActorRef<Replicator.Command> replicator() {
    return DistributedData.get(system).replicator();
  }
}
