package aitta.server.cluster.membership;

import static aitta.server.cluster.membership.MembershipSamples.at;

import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.remote.DeadlineFailureDetector;
import org.apache.pekko.remote.FailureDetector;
import scala.concurrent.duration.FiniteDuration;

/**
 * The gossip of node n1, whose members and time a test sets. Its detectors allow 2 s of silence.
 */
final class FakeGossip implements Gossip {
  record Sent(HostPort to, Object message) {}

  final Queue<Sent> sent = new ConcurrentLinkedQueue<>();
  List<ObservedMember> members = List.of();
  List<ObservedMember> watched = List.of();
  Set<Long> exited = Set.of();
  ActorRef<Replicator.Command> replicator;
  long millis;

  @Override
  public HostPort address() {
    return at(1);
  }

  @Override
  public long uid() {
    return 1;
  }

  @Override
  public <T> void subscribe(ActorContext<T> actor, T changed, Function<String, T> quarantined) {}

  @Override
  public List<ObservedMember> members() {
    return members;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public void join(HostPort through) {}

  @Override
  public void down(HostPort at) {}

  @Override
  public FailureDetector newDetector() {
    FiniteDuration second = FiniteDuration.create(1, TimeUnit.SECONDS);
    return new DeadlineFailureDetector(
        second,
        second,
        new FailureDetector.Clock() {
          @Override
          public Object apply() {
            return millis;
          }
        });
  }

  @Override
  public void watch(List<ObservedMember> systems) {
    watched = systems;
  }

  @Override
  public boolean hasExited(ObservedMember system) {
    return exited.contains(system.uid());
  }

  @Override
  public void send(HostPort at, String name, Object message) {
    sent.add(new Sent(at, message));
  }

  @Override
  public ActorRef<Replicator.Command> replicator() {
    return replicator;
  }
}
