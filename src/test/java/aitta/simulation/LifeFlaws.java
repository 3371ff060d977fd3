package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.PartRange;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.ObjectEnd;
import aitta.core.version.ObjectLife;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.coordinator.VersionAssigner;
import aitta.server.hint.HintStore;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.RangeMessage;
import aitta.server.peer.RangeMessage.DeadKey;
import aitta.server.replica.RangeReplica;
import aitta.server.replica.WaitingWrite;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Deliberate mistakes with the ends of objects, and with their times to live. */
final class LifeFlaws {
  /** Replaces a write that a node is about to assign. */
  private interface Assigned {
    Request.Write instead(SimulatedNode node, Request.Write write, boolean isOwner);
  }

  private static final WaitingWrite UNHEARD =
      new WaitingWrite() {
        @Override
        public boolean isWanted() {
          return true;
        }

        @Override
        public void assigned(Assignment reply) {}

        @Override
        public void stored(PeerMessage.Reply reply) {}
      };

  private LifeFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    all.put("a time to live outlives the delete of its object", Flaw.asked(LifeFlaws::outliving));
    all.put(
        "an addition brings no time to live",
        assigned(
            (node, write, isOwner) ->
                write.adds() ? with(write, write.content().value(), 0) : write));
    all.put(
        "an addition supersedes a time to live that it has not seen", new SupersedingAdditions());
    all.put(
        "an addition brings back what has expired",
        assigned(
            (node, write, isOwner) ->
                write.adds() && isOwner
                    ? with(write, withExpired(node, write), write.untilMillis())
                    : write));
    all.put(
        "a lone client's addition is refused for what one owner has not seen replaced",
        Flaw.answered(LifeFlaws::tellingNoRows));
    all.put(
        "a stale owner is not told that it has missed how its object ends",
        Flaw.answered(
            (node, question, reply) ->
                reply instanceof PeerMessage.Stored stored ? withoutObjection(stored) : reply));
    all.put(
        "a conditional field sets its time to live though it is refused",
        Flaw.asked(LifeFlaws::settingFirst));
    all.put(
        "the time to live of a conditional field brings back what has expired", replacingFirst());
    all.put(
        "a conditional field gets no time to live",
        assigned(
            (node, write, isOwner) ->
                write.precondition() != null ? with(write, write.content().value(), 0) : write));
    all.put(
        "a condition does not see the fields of its object",
        Flaw.answered(
            (node, question, reply) ->
                question instanceof PeerMessage.OfLeader led
                        && led.question() instanceof PeerMessage.FetchContext fetch
                        && fetch.key().equals(FieldScenes.LIFE)
                        && reply instanceof PeerMessage.DataReply data
                    ? new PeerMessage.DataReply(
                        data.id(), data.siblings().with(Related.NOTHING), data.caughtUp())
                    : reply));
    all.put(
        "conditional writes of an object and its field take turns of their own",
        new Flaw() {
          @Override
          boolean fieldsTakeTurnsAlone() {
            return true;
          }
        });
    all.put(
        "a field is refused for a value that one owner has not seen deleted",
        Flaw.answered(LifeFlaws::tellingNoRows));
    all.put(
        "a fallback node deletes an object without the fields that it has taken",
        assigned(
            (node, write, isOwner) ->
                isOwner || write.content() != null || write.key().isPart()
                    ? write
                    : new Request.Write(
                        write.key(),
                        null,
                        new Request.Supersedes.Exactly(ClientContext.NOTHING),
                        null,
                        write.w(),
                        write.strict(),
                        write.latest(),
                        write.timeout())));
    all.put(
        "the end of an object is forgotten before its fields",
        Flaw.asked(
            (node, question, reply) ->
                question instanceof RangeMessage.ApplyCollection apply
                    ? new RangeMessage.ApplyCollection(
                        apply.id(),
                        apply.range(),
                        apply.number(),
                        apply.proposal(),
                        apply.keys().stream().map(dead -> objectOf(node, dead)).toList())
                    : question));
  }

  /** Gives an object that has none the time to live of a write that is yet to be judged. */
  private static PeerMessage.Question settingFirst(
      SimulatedNode node, PeerMessage.Question question, Consumer<PeerMessage.Reply> reply) {
    if (question instanceof PeerMessage.AskLeader ask
        && ask.request() instanceof Request.Write write
        && write.key().isPart()
        && write.untilMillis() != 0
        && ObjectEnd.of(node.process().state().held(write.key().object())).expiresAtMillis() == 0) {
      node.process().submit(timeToLiveOf(write), () -> true, outcome -> {});
    }
    return question;
  }

  /** A write that replaces the times to live of a field's object, those that are over as well. */
  private static Request.Write timeToLiveOf(Request.Write field) {
    return new Request.Write(
        field.key().object(),
        Request.Content.present(field.untilMillis()),
        Request.Supersedes.Nothing.INSTANCE,
        null,
        field.w(),
        true,
        false,
        field.timeout());
  }

  /** Has the leader's replica replace a time to live before it records what that has ended. */
  private static Flaw replacingFirst() {
    return new Flaw() {
      @Override
      VersionAssigner assigner(SimulatedNode node, VersionAssigner assigner) {
        return (VersionAssigner)
            ReplicaFlaws.wrapped(
                VersionAssigner.class,
                assigner,
                (method, arguments) -> {
                  if (arguments[arguments.length - 1] instanceof RangeReplica.AssignVersion asked
                      && asked.write().precondition() != null) {
                    Request.Write life = timeToLiveOf(asked.write());
                    assigner.assign(
                        (Integer) arguments[0],
                        new RangeReplica.AssignVersion(
                            asked.epoch(), life, ClientContext.NOTHING, null, true, UNHEARD));
                  }
                },
                "assign");
      }
    };
  }

  private static PeerMessage.Stored withoutObjection(PeerMessage.Stored stored) {
    return new PeerMessage.Stored(
        stored.id(),
        stored.newestTimestamp(),
        stored.caughtUp(),
        stored.concurrent(),
        false,
        stored.incarnation(),
        stored.seqNr());
  }

  private static DeadKey objectOf(SimulatedNode node, DeadKey dead) {
    Key object = dead.key().object();
    return dead.key().isPart()
        ? new DeadKey(object, node.process().state().held(object).digest())
        : dead;
  }

  private static PeerMessage.Question outliving(
      SimulatedNode node, PeerMessage.Question question, Consumer<PeerMessage.Reply> reply) {
    if (!(question instanceof PeerMessage.Store store)
        || !store.key().equals(FieldScenes.LIFE)
        || store.siblings().versions().stream().anyMatch(one -> one.expiresAtMillis() != 0)) {
      return question;
    }
    Siblings held = node.process().state().held(store.key());
    long expires = ObjectEnd.of(held).expiresAtMillis();
    if (expires <= node.clock.millis()) {
      return question;
    }
    Version life =
        ObjectLife.timeToLive(
            Siblings.EMPTY,
            new Dot(Dot.FIRST_RANDOM + 1, expires),
            store.siblings().highestTimestamp() + 1,
            expires,
            ObjectEnd.Ended.NOTHING);
    return with(store, store.siblings().write(Context.EMPTY, life));
  }

  /**
   * A client gives the object a time to live at A while another one adds to its number at B. When
   * the addition comes to A, it counts as if B had seen and replaced that, so the object never
   * ends.
   */
  private static final class SupersedingAdditions extends Flaw {
    private final Set<Long> asked = new HashSet<>(); // expiries that no addition has brought

    @Override
    Request request(Request request) {
      if (request instanceof Request.Write write
          && write.content() != null
          && write.content().isPresent()) {
        asked.add(write.untilMillis());
      }
      return request;
    }

    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        Consumer<PeerMessage.Reply> reply) {
      if (!(question instanceof PeerMessage.Store store)
          || !store.key().equals(LifeClients.NUMBER)) {
        return question;
      }
      Context seen = store.siblings().related().ends().context();
      List<Dot> unseen =
          node.process().state().held(FieldScenes.LIFE).versions().stream()
              .filter(one -> one.expiresAtMillis() > node.clock.millis())
              .filter(one -> asked.contains(one.expiresAtMillis()) && !seen.covers(one.dot()))
              .map(Version::dot)
              .toList();
      Siblings replaced = new Siblings(Context.ofDots(unseen), List.of(), Siblings.EMPTY.newest());
      return unseen.isEmpty() ? question : with(store, store.siblings().joinObject(replaced));
    }
  }

  private static PeerMessage.Store with(PeerMessage.Store store, Siblings siblings) {
    return new PeerMessage.Store(
        store.id(), store.key(), siblings, store.incarnation(), store.seqNr(), store.epoch());
  }

  /** The number of an addition with what was there before the object expired. */
  private static byte[] withExpired(SimulatedNode node, Request.Write write) {
    NodeState state = node.process().state();
    long expires = ObjectEnd.of(state.held(write.key().object())).expiresAtMillis();
    BigInteger number = number(write.content().value());
    boolean isOver = expires != 0 && expires <= node.clock.millis();
    return isOver
            && ClientView.of(state.held(write.key()), false, 0) instanceof ClientView.One before
        ? number
            .add(number(before.version().value()))
            .toString()
            .getBytes(StandardCharsets.US_ASCII)
        : write.content().value();
  }

  private static BigInteger number(byte[] text) {
    return new BigInteger(new String(text, StandardCharsets.US_ASCII));
  }

  private static Request.Write with(Request.Write write, byte[] number, long untilMillis) {
    return new Request.Write(
        write.key(),
        new Request.Content(number, "text/plain", "", untilMillis),
        write.supersedes(),
        write.precondition(),
        write.w(),
        write.strict(),
        false,
        write.timeout());
  }

  private static Flaw assigned(Assigned change) {
    return new Flaw() {
      @Override
      VersionAssigner assigner(SimulatedNode node, VersionAssigner assigner) {
        return (VersionAssigner)
            ReplicaFlaws.wrapped(
                VersionAssigner.class,
                assigner,
                (method, arguments) -> {
                  int last = arguments.length - 1;
                  if (arguments[last] instanceof RangeReplica.AssignVersion asked) {
                    arguments[last] =
                        new RangeReplica.AssignVersion(
                            asked.epoch(),
                            change.instead(node, asked.write(), true),
                            asked.replaced(),
                            asked.prepared(),
                            asked.storeNow(),
                            asked.sentField(),
                            asked.waiting());
                  } else if (arguments[last] instanceof HintStore.AssignVersion asked) {
                    arguments[last] =
                        new HintStore.AssignVersion(
                            asked.owners(),
                            change.instead(node, asked.write(), false),
                            asked.replaced(),
                            asked.waiting());
                  }
                },
                "assign");
      }
    };
  }

  private static PeerMessage.Reply tellingNoRows(
      SimulatedNode node, PeerMessage.Question question, PeerMessage.Reply reply) {
    if (question instanceof PeerMessage.FetchParts fetch
        && fetch.range().limit() == PartRange.NONE.limit()
        && reply instanceof PeerMessage.PartsReply rows) {
      List<PartPage.Part> empty =
          fetch.parts().stream().map(key -> new PartPage.Part(key, Siblings.EMPTY)).toList();
      return new PeerMessage.PartsReply(
          rows.id(), new PartPage(empty, new byte[0]), rows.caughtUp());
    }
    return reply;
  }
}
