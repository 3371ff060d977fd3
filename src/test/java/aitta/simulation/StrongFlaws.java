package aitta.simulation;

import aitta.core.log.Entry;
import aitta.core.log.Message;
import aitta.core.log.Position;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.OtherTime;
import aitta.core.strong.Rows.Row;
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

/**
 * Deliberate mistakes of range logs, and of those who ask them.
 *
 * <p>Below are executions that break a naive log, each with the mistake that stands for it. S: it
 * is planted here or in {@link LostEntryFlaws}, and the simulation finds it. L: it is planted in
 * {@code aitta.core.log.Flaws}, and the search through the pure log finds it.
 *
 * <pre>
 * Execution                        Found  Mistake
 * a number that was told is lost       S  a write is answered before a majority has its entry
 *   with its leader                    L  the leader's own disk is enough
 * one of two rows spreads alone        S  a follower takes half of a transaction
 * an owner has entry 8 without 7      SL  an owner acknowledges an entry after a gap
 * a lock is refused, nobody has it     S  a refusal is answered before that on which it rests ...
 * a frozen leader wakes and answers    S  a leader answers reads without asking others ...
 *                                      L  a leader answers reads from memory
 * an entry goes with a replaced owner SL  the owners before are not asked
 * a lost disk votes twice in a term    S  an owner of a strong bucket ... counts as a new one
 *                                      L  an owner with a lost disk counts as a new one
 * a slow clock brings a lock back      S  the clock of the leader decides what has ended
 * a majority's entry is overwritten   SL  an entry of an earlier term is counted
 * two additions get the same number    S  additions in one entry all build on what was decided ...
 * owners change twice, nobody leads   SL  two epochs begin without a leader between them
 * a lost disk elects a shorter log     S  an owner of a strong bucket ... hears terms alone
 *                                      L  an owner with a lost disk hears terms alone
 * an old owner takes an entry late    SL  a sealed owner acknowledges an entry
 * a write is done twice                S  a write is sent to another leader after its answer ...
 *                                      L  a proposal that may be decided is sent again
 * </pre>
 */
final class StrongFlaws {
  /** Answers a log's message in the name of its receiver. */
  private interface Forged {
    /** Returns the answer; null for none. */
    Message.Body answer(Message.Body body);
  }

  private StrongFlaws() {}

  static void addTo(Map<String, Flaw> all) {
    addLostDisks(all);
    all.put("a follower takes half of a transaction", Flaw.asked(StrongFlaws::halving));
    all.put("additions in one entry all build on what was decided before it", addingToDecided());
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
        "a log that has caught up after a loss is lost again after a crash",
        new Flaw() {
          @Override
          boolean keepsNumberOfLoss() {
            return false;
          }
        });
    all.put(
        "an owner of a strong bucket that lost its disk counts as a new one",
        new ForgottenPromises() {
          @Override
          LostLogs lostLogs(LostLogs lost) {
            return new LostLogs(List.of(), 1, (ranges, loss) -> {}, TableId::next);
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

  private static PeerMessage.Question halving(
      SimulatedNode node, PeerMessage.Question question, Consumer<PeerMessage.Reply> reply) {
    if (!(question instanceof PeerMessage.OfLog ofLog)
        || !(LogMessages.of(ofLog).body() instanceof Message.Append append)) {
      return question;
    }
    List<Entry> halves =
        append.entries().stream().map(one -> LogMessages.withRows(one, StrongFlaws::half)).toList();
    return LogMessages.with(
        ofLog, new Message.Append(append.before(), halves, append.decided(), append.everywhere()));
  }

  /** Leaves out the row of object b where it changes together with that of a. */
  private static List<Row> half(List<Row> rows) {
    return rows.stream().anyMatch(row -> isOf(row, "a"))
        ? rows.stream().filter(row -> !isOf(row, "b")).toList()
        : rows;
  }

  /** Whether a row is of one of {@link StrongScenes#objects}, whose names follow their tags. */
  private static boolean isOf(Row row, String object) {
    return new String(row.name(), StandardCharsets.US_ASCII).contains("}" + object);
  }

  /** Sets the number back before each addition of an entry but the first. */
  private static Flaw addingToDecided() {
    return new Flaw() {
      private ObjectStore entry;
      private byte[] before; // null if there was no number

      @Override
      Judge judge(SimulatedNode node, Judge judge) {
        return (request, objects, n) -> {
          StrongRequest asked = ((StrongJudge) judge).requestIn(request);
          if (asked != null && asked.kind() == StrongRequest.Kind.ADD) {
            if (objects != entry) {
              entry = objects;
              before = objects.value(asked.key());
            } else if (before != null) {
              objects.changeValue(asked.key(), before);
            }
          }
          return judge.run(request, objects, n);
        };
      }
    };
  }

  static long last(Message.Append append) {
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
