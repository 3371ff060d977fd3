package aitta.simulation;

import aitta.core.version.Digest;
import aitta.server.peer.PeerMessage;
import java.util.Map;

/** Deliberate mistakes with the fields of objects, and with additions. */
final class FieldFlaws {
  private FieldFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    all.put(
        "a total is acknowledged and dropped",
        Flaw.asked(
            (node, question, reply) -> {
              if (question instanceof PeerMessage.Store store
                  && store.key().equals(FieldScenes.NUMBER)
                  && store.id() != 0) {
                reply.accept(new PeerMessage.Stored(store.id(), 0));
                return null;
              }
              return question;
            }));
    all.put(
        "a delete of an object replaces only the fields that one owner knows",
        Flaw.answered(
            (node, question, reply) -> {
              if (question instanceof PeerMessage.FetchContext fetch
                  && !fetch.whole()
                  && fetch.key().bucket().equals(FieldScenes.BUCKET)) {
                return new PeerMessage.DigestReply(fetch.id(), Digest.EMPTY, true);
              }
              return reply instanceof PeerMessage.Stored stored && stored.concurrent()
                  ? new PeerMessage.Stored(
                      stored.id(),
                      stored.newestTimestamp(),
                      stored.caughtUp(),
                      false,
                      false,
                      stored.incarnation(),
                      stored.seqNr())
                  : reply;
            }));
  }
}
