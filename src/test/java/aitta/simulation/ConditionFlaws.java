package aitta.simulation;

import aitta.core.version.Siblings;
import aitta.server.peer.PeerMessage;
import java.util.Map;

/** Mistakes in conditional writes. */
final class ConditionFlaws {
  private ConditionFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    all.put(
        "a condition is checked against an empty value",
        Flaw.answered(
            (node, question, reply) ->
                question instanceof PeerMessage.OfLeader
                        && reply instanceof PeerMessage.DataReply full
                        && full.id() % 3 == 0
                    ? new PeerMessage.DataReply(full.id(), Siblings.EMPTY, full.caughtUp())
                    : reply));
    all.put(
        "a condition is checked against an older value",
        Flaw.asked(
            (node, question, reply) -> {
              if (!(question instanceof PeerMessage.OfLeader led)) {
                return question;
              }
              if (led.question() instanceof PeerMessage.Store store) {
                node.olderSiblings.put(store.key(), node.process().state().held(store.key()));
              } else if (node.olderSiblings.containsKey(led.question().key())) {
                Siblings older = node.olderSiblings.get(led.question().key());
                reply.accept(new PeerMessage.DataReply(led.id(), older, true));
                return null;
              }
              return question;
            }));
    all.put(
        "an owner serves an earlier leader, too",
        Flaw.asked(
            (node, question, reply) ->
                question instanceof PeerMessage.OfLeader led ? led.question() : question));
    all.put(
        "a leader does not ask back before a conditional write",
        AcknowledgementFlaws.goingOnUnasked(PeerMessage.AskLeader.class));
    all.put(
        "a cart that too few owners have is replaced on a condition",
        Flaw.asked(
            (node, question, reply) -> {
              if (question instanceof PeerMessage.OfLeader led
                  && led.question() instanceof PeerMessage.FetchContext fetch) {
                node.lastReadByLeader = fetch.id();
              } else if (question instanceof PeerMessage.OfLeader led
                  && led.id() == node.lastReadByLeader) {
                reply.accept(new PeerMessage.Stored(led.id(), 0));
                return null;
              }
              return question;
            }));
    all.put(
        "a version that makes a condition fail is not written again",
        Flaw.asked(
            (node, question, reply) -> {
              if (question instanceof PeerMessage.OfLeader led
                  && led.question() instanceof PeerMessage.Store store
                  && store.siblings().versions().stream()
                      .anyMatch(version -> !version.dot().equals(version.firstDot()))) {
                reply.accept(new PeerMessage.Stored(store.id(), 0));
                return null;
              }
              return question;
            }));
  }
}
