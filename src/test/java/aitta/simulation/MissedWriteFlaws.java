package aitta.simulation;

import aitta.core.quorum.ExpiryCheck;
import aitta.core.version.Digest;
import aitta.core.version.Newest;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.coordinator.VersionAssigner;
import aitta.server.peer.PeerMessage;
import aitta.server.replica.RangeReplica;
import aitta.server.replica.WaitingWrite;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;

/** Deliberate mistakes in what an owner learns of the writes that it has missed. */
final class MissedWriteFlaws {
  /** Passes the silence of other owners off as their word. */
  private record Confirmed(WaitingWrite real) implements WaitingWrite {
    @Override
    public ExpiryCheck expiryCheck() {
      return real.expiryCheck() == ExpiryCheck.OPEN ? ExpiryCheck.OPEN : ExpiryCheck.CONFIRMED;
    }

    @Override
    public boolean isWanted() {
      return real.isWanted();
    }

    @Override
    public void assigned(Assignment reply) {
      real.assigned(reply);
    }

    @Override
    public void stored(PeerMessage.Reply reply) {
      real.stored(reply);
    }
  }

  private MissedWriteFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    all.put(
        "an owner that is back goes by an end that it wrote down alone",
        asking(MissedWriteFlaws::neverAskingAgain));
    all.put(
        "a field behind a later value counts on a time to live that is replaced",
        settingNoLateTimeToLive());
    all.put(
        "a total stays older than a write that its owner has missed",
        tellingNoTime((store, stored) -> !store.key().isPart() && store.siblings().isNumber()));
    all.put(
        "a field that meets a later value is not told of a later field",
        tellingNoTime((store, stored) -> store.key().isPart() && stored.lacksObject()));
    all.put(
        "an owner tells what an overwrite replaces, and not how new that is",
        Flaw.answered(MissedWriteFlaws::withoutTime));
  }

  private static RangeReplica.AssignVersion neverAskingAgain(RangeReplica.AssignVersion asked) {
    return new RangeReplica.AssignVersion(
        asked.epoch(),
        asked.write(),
        asked.replaced(),
        asked.prepared(),
        asked.storeNow(),
        asked.sentField(),
        new Confirmed(asked.waiting()));
  }

  /** Answers in the replica's stead, with the field as it is. */
  private static Flaw settingNoLateTimeToLive() {
    return new Flaw() {
      @Override
      VersionAssigner assigner(SimulatedNode node, VersionAssigner real) {
        return (VersionAssigner)
            Proxy.newProxyInstance(
                VersionAssigner.class.getClassLoader(),
                new Class<?>[] {VersionAssigner.class},
                (proxy, method, arguments) -> {
                  if (arguments != null
                      && arguments[arguments.length - 1] instanceof RangeReplica.AssignVersion asked
                      && asked.sentField() != null) {
                    asked.waiting().assigned(new WaitingWrite.TimeToLiveSet(asked.sentField()));
                    return null;
                  }
                  return method.invoke(real, arguments);
                });
      }
    };
  }

  private static Flaw asking(UnaryOperator<RangeReplica.AssignVersion> change) {
    return new Flaw() {
      @Override
      VersionAssigner assigner(SimulatedNode node, VersionAssigner assigner) {
        return (VersionAssigner)
            ReplicaFlaws.wrapped(
                VersionAssigner.class,
                assigner,
                (method, arguments) -> {
                  if (arguments[arguments.length - 1] instanceof RangeReplica.AssignVersion asked) {
                    arguments[arguments.length - 1] = change.apply(asked);
                  }
                },
                "assign");
      }
    };
  }

  private static Flaw tellingNoTime(BiPredicate<PeerMessage.Store, PeerMessage.Stored> when) {
    return Flaw.answered(
        (node, question, reply) ->
            question instanceof PeerMessage.Store store
                    && reply instanceof PeerMessage.Stored stored
                    && when.test(store, stored)
                ? new PeerMessage.Stored(
                    stored.id(),
                    0,
                    stored.caughtUp(),
                    stored.concurrent(),
                    stored.lacksObject(),
                    stored.incarnation(),
                    stored.seqNr())
                : reply);
  }

  /** Tells only of the newest version of a {@code latest} bucket, and of no touch. */
  private static PeerMessage.Reply withoutTime(
      SimulatedNode node, PeerMessage.Question question, PeerMessage.Reply reply) {
    if (!(question instanceof PeerMessage.FetchContext fetch) || fetch.whole()) {
      return reply;
    }
    if (reply instanceof PeerMessage.DataReply data) {
      Siblings row = data.siblings();
      List<Version> untouched =
          row.versions().stream()
              .map(one -> one.modifiedAt() > one.timestamp() ? one.touchedAt(0) : one)
              .toList();
      Siblings told = new Siblings(row.context(), untouched, row.newest(), row.related());
      return new PeerMessage.DataReply(data.id(), told, data.caughtUp());
    }
    if (!(reply instanceof PeerMessage.DigestReply told)) {
      return reply;
    }
    Newest newest = node.process().state().held(fetch.key()).newest();
    Digest digest = new Digest(told.digest().context(), told.digest().dots(), newest);
    return new PeerMessage.DigestReply(told.id(), digest, told.caughtUp());
  }
}
