package aitta.simulation.bug;

import aitta.core.fairness.Tenant;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.Message;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Position;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.OtherTime;
import aitta.core.strong.row.Rows.Row;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.strong.replica.Losses;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftMessages;
import aitta.simulation.check.RecordingExecutor;
import aitta.simulation.client.StrongRequest;
import aitta.simulation.cluster.SimulatedNode;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Planted bugs in Raft replicas and the routing of strong requests. {@code aitta.core.raft.Flaws}
 * plants further bugs in the pure Raft state machine.
 */
final class StrongBugs {
  /** Forges the response to a Raft message, as if the receiver had sent it. */
  private interface Forged {
    /** Returns the forged response, or null to forge none. */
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
    return forging(body ->
        body instanceof Message.Confirm confirm ? new Message.Confirmed(confirm.read()) : null);
  }

  static BugHooks responseBeforeCommit() {
    return forging(body ->
        body instanceof Message.Append append && !append.entries().isEmpty()
            ? new Message.Appended(last(append))
            : null);
  }

  static BugHooks applyBeforeCommit() {
    return BugHooks.asked((node, request, reply) ->
        request instanceof StrongMessage.RaftPayload ofLog
                && RaftMessages.of(ofLog).body() instanceof Message.Append append
            ? RaftMessages.with(
                ofLog,
                new Message.Append(
                    append.before(), append.entries(), last(append), append.minMatchIndex()))
            : request);
  }

  static BugHooks writeRetried() {
    return new BugHooks() {
      @Override
      public Request request(Request request) {
        return request instanceof Request.RunCommands run
            ? new Request.RunCommands(run.key(), run.commands(), true, run.timeout())
            : request;
      }
    };
  }

  static BugHooks duplicateNotDetected() {
    return BugHooks.asked((node, request, reply) ->
        request instanceof StrongMessage.ForwardToLeader ask
                && ask.request() instanceof Request.RunCommands run
            ? new StrongMessage.ForwardToLeader(
                ask.id(), ask.range(), run.at(null), null, Tenant.SYSTEM)
            : request);
  }

  static BugHooks leaderIgnoresDeadline() {
    return new BugHooks() {
      @Override
      public long deadline(PeerMessage.PeerRequest request, long deadlineNanos) {
        return request instanceof StrongMessage.ForwardToLeader
            ? Long.MAX_VALUE / 2
            : deadlineNanos;
      }
    };
  }

  static BugHooks refusalBeforeCommit() {
    return new EarlyRefusals();
  }

  static BugHooks expiryByLeaderClock() {
    return new BugHooks() {
      private int requests;

      @Override
      public RequestExecutor executor(SimulatedNode node, RequestExecutor executor) {
        return (request, objects, n) ->
            OtherTime.run(
                objects, requests++, node.clock.millis(), own -> executor.run(request, own, n));
      }
    };
  }

  static BugHooks damageNotRecorded() {
    return new ForgottenPromises() {
      @Override
      public boolean recordsDamage() {
        return false;
      }
    };
  }

  static BugHooks lostLogVotes() {
    return new ForgottenPromises() {
      @Override
      public LostRaftLogs lostLogs(LostRaftLogs lost) {
        return Losses.none();
      }
    };
  }

  static BugHooks lostLogRecoversOnlyTerm() {
    return new ForgottenPromises() {
      @Override
      Position newest(Position reported) {
        return Position.START;
      }
    };
  }

  /**
   * Weakens the recovery of a lost Raft log. Peers no longer tell the recovering replica that it
   * has lost a vote or an acknowledged entry.
   */
  private static class ForgottenPromises extends BugHooks {
    Position newest(Position reported) {
      return reported;
    }

    @Override
    public PeerMessage.PeerRequest rewriteRequest(
        SimulatedNode node,
        NodeId from,
        PeerMessage.PeerRequest request,
        ActorRef<PeerMessage.PeerResponse> reply) {
      return request instanceof StrongMessage.RaftPayload ofLog
              && RaftMessages.of(ofLog).body() instanceof Message.RecoveryResponse reported
          ? RaftMessages.with(
              ofLog,
              new Message.RecoveryResponse(
                  reported.id(),
                  newest(reported.newest()),
                  Holdings.of(newest(reported.has().log())),
                  false,
                  reported.loss()))
          : request;
    }
  }

  private static PeerMessage.PeerRequest halving(
      SimulatedNode node,
      PeerMessage.PeerRequest request,
      ActorRef<PeerMessage.PeerResponse> reply) {
    if (!(request instanceof StrongMessage.RaftPayload ofLog)
        || !(RaftMessages.of(ofLog).body() instanceof Message.Append append)) {
      return request;
    }
    List<Entry> halves =
        append.entries().stream().map(one -> RaftMessages.withRows(one, StrongBugs::half)).toList();
    return RaftMessages.with(
        ofLog,
        new Message.Append(append.before(), halves, append.commitIndex(), append.minMatchIndex()));
  }

  /** Drops the rows of object "b" from a transaction that also changes object "a". */
  private static List<Row> half(List<Row> rows) {
    return rows.stream().anyMatch(row -> isOf(row, "a"))
        ? rows.stream().filter(row -> !isOf(row, "b")).toList()
        : rows;
  }

  /**
   * Whether the row belongs to the named object of {@link
   * aitta.simulation.scenario.StrongScenarios#objects}. In a key, the name follows the hash tag, as
   * in "{3}a".
   */
  private static boolean isOf(Row row, String object) {
    return new String(row.name(), StandardCharsets.US_ASCII).contains("}" + object);
  }

  /**
   * Returns hooks that reset the counter before every increment in a Raft entry except the first.
   */
  private static BugHooks addingToDecided() {
    return new BugHooks() {
      private ObjectStore entry;
      private byte[] before; // null if the counter did not exist

      @Override
      public RequestExecutor executor(SimulatedNode node, RequestExecutor executor) {
        return (request, objects, n) -> {
          StrongRequest asked = ((RecordingExecutor) executor).requestIn(request);
          if (asked != null && asked.kind() == StrongRequest.Kind.ADD) {
            if (objects != entry) {
              entry = objects;
              before = objects.value(asked.key());
            } else if (before != null) {
              objects.changeValue(asked.key(), before);
            }
          }
          return executor.run(request, objects, n);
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
      public void sent(SimulatedNode node, NodeId to, PeerMessage message) {
        if (message instanceof StrongMessage.RaftPayload ofLog) {
          Message.Body answer = forged.answer(RaftMessages.of(ofLog).body());
          if (answer != null) {
            node.process().handleRequest(to, RaftMessages.with(ofLog, answer));
          }
        }
      }
    };
  }

  /**
   * Sends a refusal as soon as the request has been executed, without waiting for earlier writes to
   * be committed.
   */
  private static final class EarlyRefusals extends BugHooks {
    private final Map<String, ActorRef<PeerMessage.PeerResponse>> waiting = new HashMap<>();
    private final Map<String, Long> ids = new HashMap<>();

    private static String number(Request request) {
      return new String(((Request.RunCommands) request).commands(), StandardCharsets.US_ASCII);
    }

    @Override
    public PeerMessage.PeerRequest rewriteRequest(
        SimulatedNode node,
        NodeId from,
        PeerMessage.PeerRequest request,
        ActorRef<PeerMessage.PeerResponse> reply) {
      if (request instanceof StrongMessage.ForwardToLeader ask
          && ask.request() instanceof Request.RunCommands) {
        waiting.put(number(ask.request()), reply);
        ids.put(number(ask.request()), ask.id());
      }
      return request;
    }

    @Override
    public RequestExecutor executor(SimulatedNode node, RequestExecutor executor) {
      return (request, objects, n) -> {
        Outcome outcome = executor.run(request, objects, n);
        if (outcome instanceof Outcome.CommandsDone done
            && ((RecordingExecutor) executor).textOf(done).contains("|refused")) {
          String number = number(request);
          waiting.get(number).tell(new PeerMessage.Forwarded(ids.get(number), outcome));
        }
        return outcome;
      };
    }
  }
}
