package aitta.simulation;

import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.PeerMessage;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Deliberate mistakes with numbers that are set back, and with those that expire. */
final class NumberFlaws {
  private NumberFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    all.put(
        "an owner tells of a number that is set back without its sums",
        Flaw.answered(
            (node, question, reply) ->
                question instanceof PeerMessage.FetchContext fetch
                        && !fetch.whole()
                        && reply instanceof PeerMessage.DataReply data
                    ? new PeerMessage.DigestReply(
                        fetch.id(), data.siblings().digest(), data.caughtUp())
                    : reply));
    all.put(
        "a total of a counter is stored without its expiry",
        Flaw.asked(
            (node, question, reply) ->
                question instanceof PeerMessage.Store store && store.siblings().isNumber()
                    ? with(store, version -> version.expiringAt(0))
                    : question));
  }

  private static PeerMessage.Store with(PeerMessage.Store store, UnaryOperator<Version> change) {
    Siblings sent = store.siblings();
    Siblings changed =
        new Siblings(sent.context(), sent.versions().stream().map(change).toList(), sent.newest());
    return new PeerMessage.Store(
        store.id(), store.key(), changed, store.incarnation(), store.seqNr(), store.epoch());
  }
}
