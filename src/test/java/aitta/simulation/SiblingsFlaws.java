package aitta.simulation;

import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.coordinator.VersionAssigner;
import aitta.server.peer.PeerMessage;
import aitta.server.replica.RangeReplica;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Mistakes in siblings sent between nodes, and in their contexts. */
final class SiblingsFlaws {
  private SiblingsFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    all.put(
        "a dot is reused after a crash",
        new Flaw() {
          @Override
          RandomGenerator random(SimulatedNode node, RandomGenerator random) {
            return new SplittableRandom(node.id.hashCode());
          }
        });
    all.put(
        "contexts are truncated",
        changing(
            siblings ->
                new Siblings(ofVersions(siblings), siblings.versions(), siblings.newest())));
    all.put(
        "a sibling is sent without the others",
        changing(
            siblings -> {
              int last = siblings.versions().size() - 1;
              return last < 1
                  ? siblings
                  : new Siblings(
                      Context.EMPTY.advancedTo(siblings.versions().get(last).dot()),
                      siblings.versions().subList(last, last + 1),
                      siblings.newest());
            }));
    all.put(
        "newer timestamps on other replicas are ignored",
        Flaw.answered(
            (node, question, reply) ->
                reply instanceof PeerMessage.Stored stored
                    ? new PeerMessage.Stored(
                        stored.id(),
                        0,
                        stored.caughtUp(),
                        stored.concurrent(),
                        stored.lacksObject(),
                        stored.incarnation(),
                        stored.seqNr())
                    : reply));
    all.put(
        "replies come without their context",
        Flaw.answered(
            (node, question, reply) ->
                reply instanceof PeerMessage.DataReply full
                    ? new PeerMessage.DataReply(
                        full.id(),
                        new Siblings(
                            ofVersions(full.siblings()),
                            full.siblings().versions(),
                            full.siblings().newest()),
                        full.caughtUp())
                    : reply));
    all.put(
        "a merge keeps one sibling",
        changing(
            siblings ->
                siblings.versions().size() < 2
                    ? siblings
                    : new Siblings(
                        siblings.context(), siblings.versions().subList(0, 1), siblings.newest())));
    all.put(
        "a replica is overwritten, not merged",
        Flaw.asked(
            (node, question, reply) -> {
              if (!(question instanceof PeerMessage.Store store)) {
                return question;
              }
              Siblings held = node.process().state().held(store.key());
              Siblings incoming = store.siblings();
              return new PeerMessage.Store(
                  store.id(),
                  store.key(),
                  new Siblings(
                      incoming.context().join(held.context()),
                      incoming.versions(),
                      incoming.newest()),
                  store.epoch());
            }));
    all.put(
        "a plain overwrite does not read the context",
        new Flaw() {
          @Override
          VersionAssigner assigner(SimulatedNode node, VersionAssigner assigner) {
            return (VersionAssigner)
                ReplicaFlaws.wrapped(
                    VersionAssigner.class,
                    assigner,
                    (method, arguments) -> {
                      if (arguments.length == 2) {
                        arguments[1] = withoutContext((RangeReplica.AssignVersion) arguments[1]);
                      }
                    },
                    "assign");
          }
        });
    all.put(
        "a repair writes a context without its versions",
        Flaw.asked(
            (node, question, reply) -> {
              boolean repair =
                  question instanceof PeerMessage.Store store
                      && store.id() == 0
                      && store.epoch() == PeerMessage.OfReplica.ANY_EPOCH;
              if (!repair) {
                return question;
              }
              PeerMessage.Store store = (PeerMessage.Store) question;
              Siblings bare =
                  new Siblings(store.siblings().context(), List.of(), store.siblings().newest());
              return new PeerMessage.Store(0, store.key(), bare);
            }));
  }

  private static RangeReplica.AssignVersion withoutContext(RangeReplica.AssignVersion request) {
    return new RangeReplica.AssignVersion(
        request.epoch(),
        request.write(),
        new ClientContext(Context.EMPTY, request.replaced().timestamp()),
        request.prepared(),
        request.storeNow(),
        request.sentField(),
        request.waiting());
  }

  /** Context of the versions alone, without those that they replaced. */
  static Context ofVersions(Siblings siblings) {
    Context context = Context.EMPTY;
    for (Version version : siblings.versions()) {
      context = context.advancedTo(version.dot());
    }
    return context;
  }

  /** Changes siblings that arrive to be stored. */
  private static Flaw changing(UnaryOperator<Siblings> change) {
    return Flaw.asked(
        (node, question, reply) ->
            question instanceof PeerMessage.Store store
                ? new PeerMessage.Store(
                    store.id(),
                    store.key(),
                    change.apply(store.siblings()),
                    store.incarnation(),
                    store.seqNr(),
                    store.epoch())
                : question);
  }
}
