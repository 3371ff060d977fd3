package aitta.simulation;

import aitta.core.log.Entry;
import aitta.core.log.Message;
import aitta.core.log.Position;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.OtherTime;
import aitta.server.log.Judge;
import aitta.server.log.LogMessages;
import aitta.server.log.LostLogs;
import aitta.server.peer.PeerMessage;
import aitta.server.storage.TableId;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Deliberate mistakes of range logs, and of those who ask them. */
final class StrongFlaws {
  /** Answers a log's message in the name of its receiver. */
  private interface Forged {
    /** Returns the answer; null for none. */
    Message.Body answer(Message.Body body);
  }

  private StrongFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    addLostDisks(all);
    all.put(
        "a leader answers reads without asking others whether it still leads",
        forging(
            body ->
                body instanceof Message.Confirm confirm
                    ? new Message.Confirmed(confirm.read())
                    : null));
    all.put(
        "a write is answered before a majority has its entry",
        forging(
            body ->
                body instanceof Message.Append append && !append.entries().isEmpty()
                    ? new Message.Appended(last(append))
                    : null));
    all.put(
        "a follower applies entries before they are decided",
        Flaw.asked(
            (node, question, reply) ->
                question instanceof PeerMessage.OfLog ofLog
                        && LogMessages.of(ofLog).body() instanceof Message.Append append
                    ? LogMessages.with(
                        ofLog,
                        new Message.Append(
                            append.before(), append.entries(), last(append), append.everywhere()))
                    : question));
    all.put(
        "a write is sent to another leader after its answer was lost",
        new Flaw() {
          @Override
          Request request(Request request) {
            return request instanceof Request.RunCommands run
                ? new Request.RunCommands(run.key(), run.commands(), true, run.timeout())
                : request;
          }
        });
    all.put(
        "a leader does not know a change that comes again",
        Flaw.asked(
            (node, question, reply) ->
                question instanceof PeerMessage.AskLeader ask
                        && ask.request() instanceof Request.RunCommands run
                    ? new PeerMessage.AskLeader(ask.id(), ask.range(), run.at(null))
                    : question));
    all.put("a refusal is answered before that on which it rests is decided", new EarlyRefusals());
    all.put(
        "the clock of the leader decides what has ended",
        new Flaw() {
          private int requests;

          @Override
          Judge judge(SimulatedNode node, Judge judge) {
            return (request, objects, n) ->
                OtherTime.run(
                    objects, requests++, node.clock.millis(), own -> judge.run(request, own, n));
          }
        });
  }

  private static void addLostDisks(Map<String, Flaw> all) {
    all.put(
        "a log whose damaged table comes back with a crash takes it for its newest",
        new ForgottenPromises() {
          @Override
          boolean recordsDamage() {
            return false;
          }
        });
    all.put(
        "an owner of a strong bucket that lost its disk counts as a new one",
        new ForgottenPromises() {
          @Override
          LostLogs lostLogs(LostLogs lost) {
            return new LostLogs(List.of(), ranges -> {}, TableId::next);
          }
        });
    all.put(
        "an owner of a strong bucket that lost its disk hears terms alone",
        new ForgottenPromises() {
          @Override
          Position newest(Position told) {
            return Position.START;
          }
        });
  }

  /** No owner remembers what others have promised it. */
  private static class ForgottenPromises extends Flaw {
    Position newest(Position told) {
      return told;
    }

    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        Consumer<PeerMessage.Reply> reply) {
      return question instanceof PeerMessage.OfLog ofLog
              && LogMessages.of(ofLog).body() instanceof Message.Recalled told
          ? LogMessages.with(
              ofLog,
              new Message.Recalled(
                  told.id(), newest(told.newest()), newest(told.has()), false, told.isLost()))
          : question;
    }
  }

  private static long last(Message.Append append) {
    List<Entry> entries = append.entries();
    return entries.isEmpty()
        ? append.before().index()
        : entries.get(entries.size() - 1).at().index();
  }

  private static Flaw forging(Forged forged) {
    return new Flaw() {
      @Override
      void sent(SimulatedNode node, NodeId to, PeerMessage message) {
        if (message instanceof PeerMessage.OfLog ofLog) {
          Message.Body answer = forged.answer(LogMessages.of(ofLog).body());
          if (answer != null) {
            node.process().answer(to, LogMessages.with(ofLog, answer));
          }
        }
      }
    };
  }

  /** Answers as soon as a request has run, if it has changed nothing. */
  private static final class EarlyRefusals extends Flaw {
    private final Map<String, Consumer<PeerMessage.Reply>> waiting = new HashMap<>();
    private final Map<String, Long> ids = new HashMap<>();

    private static String number(Request request) {
      return new String(((Request.RunCommands) request).commands(), StandardCharsets.US_ASCII);
    }

    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        Consumer<PeerMessage.Reply> reply) {
      if (question instanceof PeerMessage.AskLeader ask
          && ask.request() instanceof Request.RunCommands) {
        waiting.put(number(ask.request()), reply);
        ids.put(number(ask.request()), ask.id());
      }
      return question;
    }

    @Override
    Judge judge(SimulatedNode node, Judge judge) {
      return (request, objects, n) -> {
        Outcome outcome = judge.run(request, objects, n);
        if (outcome instanceof Outcome.CommandsDone done
            && ((StrongJudge) judge).textOf(done).contains("|refused")) {
          String number = number(request);
          waiting.get(number).accept(new PeerMessage.Forwarded(ids.get(number), outcome));
        }
        return outcome;
      };
    }
  }
}
