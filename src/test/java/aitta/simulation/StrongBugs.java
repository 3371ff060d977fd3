package aitta.simulation;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.raft.Entry;
import aitta.core.raft.Message;
import aitta.core.raft.Position;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.OtherTime;
import aitta.core.strong.row.Rows.Row;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftMessages;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Planted bugs of Raft logs and their clients. {@code aitta.core.raft.Flaws} plants more in the
 * pure log.
 */
final class StrongBugs {
  /** Answers a log's message in the name of its receiver. */
  private interface Forged {
    /** Returns the answer; null for none. */
    Message.Body answer(Message.Body body);
  }

  private StrongBugs() {}

  static BugHooks halfATransaction() {
    return BugHooks.asked(StrongBugs::halving);
  }

  static BugHooks staleIncrement() {
    return addingToDecided();
  }

  static BugHooks unconfirmedRead() {
    return forging(
        body ->
            body instanceof Message.Confirm confirm ? new Message.Confirmed(confirm.read()) : null);
  }

  static BugHooks responseBeforeCommit() {
    return forging(
        body ->
            body instanceof Message.Append append && !append.entries().isEmpty()
                ? new Message.Appended(last(append))
                : null);
  }

  static BugHooks applyBeforeCommit() {
    return BugHooks.asked(
        (node, question, reply) ->
            question instanceof PeerMessage.OfRaft ofLog
                    && RaftMessages.of(ofLog).body() instanceof Message.Append append
                ? RaftMessages.with(
                    ofLog,
                    new Message.Append(
                        append.before(), append.entries(), last(append), append.everywhere()))
                : question);
  }

  static BugHooks writeRetried() {
    return new BugHooks() {
      @Override
      Request request(Request request) {
        return request instanceof Request.RunCommands run
            ? new Request.RunCommands(run.key(), run.commands(), true, run.timeout())
            : request;
      }
    };
  }

  static BugHooks duplicateNotDetected() {
    return BugHooks.asked(
        (node, question, reply) ->
            question instanceof PeerMessage.AskLeader ask
                    && ask.request() instanceof Request.RunCommands run
                ? new PeerMessage.AskLeader(ask.id(), ask.range(), run.at(null))
                : question);
  }

  static BugHooks refusalBeforeCommit() {
    return new EarlyRefusals();
  }

  static BugHooks expiryByLeaderClock() {
    return new BugHooks() {
      private int requests;

      @Override
      RequestExecutor judge(SimulatedNode node, RequestExecutor judge) {
        return (request, objects, n) ->
            OtherTime.run(
                objects, requests++, node.clock.millis(), own -> judge.run(request, own, n));
      }
    };
  }

  static BugHooks damageNotRecorded() {
    return new ForgottenPromises() {
      @Override
      boolean recordsDamage() {
        return false;
      }
    };
  }

  static BugHooks lostLogVotes() {
    return new ForgottenPromises() {
      @Override
      LostRaftLogs lostLogs(LostRaftLogs lost) {
        return new LostRaftLogs(List.of(), 1, (ranges, loss) -> {}, TableId::next);
      }
    };
  }

  static BugHooks lostLogRecoversOnlyTerm() {
    return new ForgottenPromises() {
      @Override
      Position newest(Position told) {
        return Position.START;
      }
    };
  }

  /** No owner remembers what others have promised it. */
  private static class ForgottenPromises extends BugHooks {
    Position newest(Position told) {
      return told;
    }

    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        ActorRef<PeerMessage.Reply> reply) {
      return question instanceof PeerMessage.OfRaft ofLog
              && RaftMessages.of(ofLog).body() instanceof Message.RecoveryResponse told
          ? RaftMessages.with(
              ofLog,
              new Message.RecoveryResponse(
                  told.id(), newest(told.newest()), newest(told.has()), false, told.isLost()))
          : question;
    }
  }

  private static PeerMessage.Question halving(
      SimulatedNode node, PeerMessage.Question question, ActorRef<PeerMessage.Reply> reply) {
    if (!(question instanceof PeerMessage.OfRaft ofLog)
        || !(RaftMessages.of(ofLog).body() instanceof Message.Append append)) {
      return question;
    }
    List<Entry> halves =
        append.entries().stream().map(one -> RaftMessages.withRows(one, StrongBugs::half)).toList();
    return RaftMessages.with(
        ofLog, new Message.Append(append.before(), halves, append.decided(), append.everywhere()));
  }

  /** Leaves out the row of object b where it changes together with that of a. */
  private static List<Row> half(List<Row> rows) {
    return rows.stream().anyMatch(row -> isOf(row, "a"))
        ? rows.stream().filter(row -> !isOf(row, "b")).toList()
        : rows;
  }

  /** Whether a row is of one of {@link StrongScenarios#objects}, whose names follow their tags. */
  private static boolean isOf(Row row, String object) {
    return new String(row.name(), StandardCharsets.US_ASCII).contains("}" + object);
  }

  /** Sets the number back before each addition of an entry but the first. */
  private static BugHooks addingToDecided() {
    return new BugHooks() {
      private ObjectStore entry;
      private byte[] before; // null if there was no number

      @Override
      RequestExecutor judge(SimulatedNode node, RequestExecutor judge) {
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

  private static BugHooks forging(Forged forged) {
    return new BugHooks() {
      @Override
      void sent(SimulatedNode node, NodeId to, PeerMessage message) {
        if (message instanceof PeerMessage.OfRaft ofLog) {
          Message.Body answer = forged.answer(RaftMessages.of(ofLog).body());
          if (answer != null) {
            node.process().answer(to, RaftMessages.with(ofLog, answer));
          }
        }
      }
    };
  }

  /** Answers as soon as a request has run, if it has changed nothing. */
  private static final class EarlyRefusals extends BugHooks {
    private final Map<String, ActorRef<PeerMessage.Reply>> waiting = new HashMap<>();
    private final Map<String, Long> ids = new HashMap<>();

    private static String number(Request request) {
      return new String(((Request.RunCommands) request).commands(), StandardCharsets.US_ASCII);
    }

    @Override
    PeerMessage.Question question(
        SimulatedNode node,
        NodeId from,
        PeerMessage.Question question,
        ActorRef<PeerMessage.Reply> reply) {
      if (question instanceof PeerMessage.AskLeader ask
          && ask.request() instanceof Request.RunCommands) {
        waiting.put(number(ask.request()), reply);
        ids.put(number(ask.request()), ask.id());
      }
      return question;
    }

    @Override
    RequestExecutor judge(SimulatedNode node, RequestExecutor judge) {
      return (request, objects, n) -> {
        Outcome outcome = judge.run(request, objects, n);
        if (outcome instanceof Outcome.CommandsDone done
            && ((StrongJudge) judge).textOf(done).contains("|refused")) {
          String number = number(request);
          waiting.get(number).tell(new PeerMessage.Forwarded(ids.get(number), outcome));
        }
        return outcome;
      };
    }
  }
}
