package aitta.simulation;

import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Version;
import aitta.server.peer.Envelope;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.RangeMessage;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Mistakes in what is acknowledged and counted. */
final class AcknowledgementFlaws {
  private AcknowledgementFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    all.put(
        "request ids start at one after every restart",
        new Flaw() {
          @Override
          RandomGenerator numbers(RandomGenerator random) {
            return () -> 0;
          }
        });
    all.put(
        "a write goes on after its client has gone",
        new Flaw() {
          @Override
          BooleanSupplier connection(BooleanSupplier isWaiting) {
            return () -> true;
          }
        });
    all.put(
        "an owner does not ask whether a forwarded write is still wanted",
        goingOnUnasked(PeerMessage.Forward.class));
    all.put(
        "the next owner does not replace what the silent one made",
        Flaw.asked(
            (node, question, reply) ->
                question instanceof PeerMessage.Forward forward
                    ? new PeerMessage.Forward(
                        forward.id(),
                        forward.write(),
                        forward.patienceMillis(),
                        ClientContext.NOTHING)
                    : question));
    all.put(
        "siblings are refused above the limit of a client",
        Flaw.asked(
            (node, question, reply) -> {
              long max = node.limits().maxSiblingsBytes();
              boolean large =
                  question instanceof PeerMessage.Store store
                      ? store.siblings().valueBytes() > max
                      : question instanceof RangeMessage.StoreSiblings several
                          && several.siblings().stream()
                              .anyMatch(one -> one.siblings().valueBytes() > max);
              return large ? null : question;
            }));
    all.put(
        "a message counts as sent when it arrives",
        new Flaw() {
          @Override
          Envelope arrived(Envelope envelope, long nowNanos) {
            return new Envelope(
                envelope.from(),
                envelope.startMillis(),
                TimeUnit.NANOSECONDS.toMillis(nowNanos),
                envelope.budgetMillis(),
                envelope.message());
          }
        });
    all.put(
        "a strict write counts fallback nodes",
        new Flaw() {
          @Override
          Request request(Request request) {
            return request instanceof Request.Write w && w.precondition() == null
                ? new Request.Write(
                    w.key(),
                    w.content(),
                    w.supersedes(),
                    null,
                    w.w(),
                    false,
                    w.latest(),
                    w.timeout())
                : request;
          }
        });
    all.put(
        "a strict read counts fallback nodes",
        new Flaw() {
          @Override
          Request request(Request request) {
            return request instanceof Request.Read r
                ? new Request.Read(r.key(), r.r(), false, r.timeout())
                : request;
          }
        });
    all.put(
        "a write is acknowledged before it is on disk",
        Flaw.asked(
            (node, question, reply) -> {
              if (question instanceof PeerMessage.Store store) {
                reply.accept(new PeerMessage.Stored(store.id(), 0));
                return new PeerMessage.Store(0, store.key(), store.siblings(), store.epoch());
              }
              return question;
            }));
    all.put(
        "an owner conceals what an overwrite has not superseded",
        Flaw.answered(
            (node, question, reply) ->
                reply instanceof PeerMessage.Stored stored
                    ? new PeerMessage.Stored(
                        stored.id(),
                        stored.newestTimestamp(),
                        stored.caughtUp(),
                        false,
                        false,
                        stored.incarnation(),
                        stored.seqNr())
                    : reply));
    all.put("a write is acknowledged and dropped", acknowledging(PeerMessage.Store.class));
    all.put("a hint is acknowledged and dropped", acknowledging(PeerMessage.StoreHint.class));
    all.put(
        "a refusal is taken for an acknowledgement",
        Flaw.answered(
            (node, question, reply) -> {
              boolean refused = reply instanceof PeerMessage.Refused;
              return refused && question instanceof PeerMessage.Store
                  ? new PeerMessage.Stored(reply.id(), 0)
                  : reply;
            }));
    all.put(
        "a decommissioned node accepts hints",
        new Flaw() {
          @Override
          boolean takesNoHintsAtTheEnd() {
            return false;
          }

          // Once the others know the newest ring, hardly any offers it a hint.
          @Override
          boolean leavesUnheard() {
            return true;
          }
        });
    all.put(
        "the disk loses the last acknowledged event",
        new Flaw() {
          @Override
          int eventsLostAtCrash() {
            return 1;
          }
        });
    all.put(
        "deletes are acknowledged and dropped",
        Flaw.asked(
            (node, question, reply) -> {
              if (question instanceof PeerMessage.Store store
                  && store.siblings().versions().stream().allMatch(Version::deleted)) {
                reply.accept(new PeerMessage.Stored(store.id(), 0));
                return null;
              }
              return question;
            }));
    all.put(
        "a hint is acknowledged before it is on disk",
        Flaw.asked(
            (node, question, reply) -> {
              if (question instanceof PeerMessage.StoreHint keep) {
                reply.accept(new PeerMessage.HintStored(keep.id(), keep.targets()));
                return new PeerMessage.StoreHint(0, keep.key(), keep.targets(), keep.siblings());
              }
              return question;
            }));
    all.put(
        "a quorum needs only one replica",
        new Flaw() {
          @Override
          Request request(Request request) {
            return request instanceof Request.Read read
                ? new Request.Read(read.key(), ConsistencyLevel.ONE, read.strict(), read.timeout())
                : request;
          }
        });
  }

  /** Lets an owner go on with writes as if the node that sent this question had agreed. */
  static Flaw goingOnUnasked(Class<? extends PeerMessage.Question> type) {
    return Flaw.answered(
        (node, question, reply) -> {
          if (type.isInstance(question)
              && reply instanceof PeerMessage.Underway underway
              && underway.back() != 0) {
            node.process().peers().tell(node.id, new PeerMessage.GoOn(underway.back()));
            return new PeerMessage.Underway(underway.id(), 0, ClientContext.NOTHING);
          }
          return reply;
        });
  }

  private static Flaw acknowledging(Class<?> type) {
    return Flaw.asked(
        (node, question, reply) -> {
          if (!type.isInstance(question)) {
            return question;
          }
          reply.accept(
              question instanceof PeerMessage.StoreHint keep
                  ? new PeerMessage.HintStored(keep.id(), keep.targets())
                  : new PeerMessage.Stored(question.id(), 0));
          return null;
        });
  }
}
