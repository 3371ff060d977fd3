package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The deliberate bugs that the model checker and the random walks must detect. */
final class Flaws {
  private Flaws() {}

  /** Returns the bugs for the random walks. {@link RaftSearchTest} plants the others. */
  static Map<String, Flaw> all() {
    Map<String, Flaw> all = new TreeMap<>();
    all.put("the leader's own disk is enough", new OwnDiskIsEnough());
    all.put("an owner acknowledges an entry after a gap", new AcknowledgesAfterGap());
    all.put("a read shows what is not decided", new ReadsUndecided());
    all.put("a leader answers reads from memory", new ReadsFromMemory());
    all.put("a leader accepts a confirmation of another term", new AcceptsAnyTerm());

    all.put("an owner with a lost disk counts as a new one", new ForgetsLoss(false));
    all.put("an owner with a lost disk hears terms alone", new ForgetsLoss(true));
    all.put("an owner with an older disk counts as before", new ForgetsPromises());
    all.put("a proposal that may be decided is sent again", new SendsAgain());
    all.put("the owners before are not asked", new IgnoresPreviousOwners());
    all.put("two epochs begin without a leader between them", new ReconfiguresTooEarly());
    all.put("a sealed owner acknowledges an entry", new AcknowledgesSealed());
    return all;
  }

  private static Effects with(
      Effects effects, List<Entry> committed, List<Effects.Notification> notifications) {
    return new Effects(
        effects.write(), effects.messages(), committed, notifications, effects.wakeAtMillis());
  }

  static final class OwnDiskIsEnough extends Flaw {
    @Override
    Effects effects(RaftModel world, int node, Fact fact, Effects effects) {
      RaftProtocol log = world.logs[node];
      if (!(fact instanceof Fact.Persisted) || !(log.role() instanceof Leader)) {
        return effects;
      }
      List<Entry> committed = new ArrayList<>(effects.committed());
      committed.addAll(world.entries(node, log.lastApplied(), log.disk().durableIndex()));
      return with(effects, committed, effects.notifications());
    }
  }

  /** Turns the rejection of an append that would leave a gap in the log into an acknowledgement. */
  private static final class AcknowledgesAfterGap extends Flaw {
    @Override
    Effects effects(RaftModel world, int node, Fact fact, Effects effects) {
      List<Effects.OutgoingMessage> messages = new ArrayList<>();
      for (Effects.OutgoingMessage sending : effects.messages()) {
        Message message = sending.message();
        boolean isGap =
            message.body() instanceof Message.AppendRejected
                && fact instanceof Fact.Received received
                && received.message().body() instanceof Message.Append append
                && !append.entries().isEmpty();
        if (isGap) {
          Message.AppendRejected lacks = (Message.AppendRejected) message.body();
          Message response =
              new Message(message.epoch(), message.term(), new Message.Appended(lacks.index() + 1));
          messages.add(new Effects.OutgoingMessage(sending.to(), response));
        } else {
          messages.add(sending);
        }
      }
      return new Effects(
          effects.write(),
          messages,
          effects.committed(),
          effects.notifications(),
          effects.wakeAtMillis());
    }
  }

  private static final class ReadsUndecided extends Flaw {
    @Override
    Position shown(RaftProtocol log) {
      return log.log().last();
    }
  }

  private static final class AcceptsAnyTerm extends Flaw {
    @Override
    boolean isConfirmedBy(RaftProtocol log, NodeId follower, Confirmation confirmation) {
      return log.isConfirmedBy(
          follower, new Confirmation(confirmation.epoch(), log.state().term()));
    }
  }

  static final class ReadsFromMemory extends Flaw {
    @Override
    Effects effects(RaftModel world, int node, Fact fact, Effects effects) {
      RaftProtocol log = world.logs[node];
      if (!(fact instanceof Fact.Read read) || log.nextProposalPosition().isEmpty()) {
        return effects;
      }
      return with(effects, effects.committed(), List.of(new Effects.ReadConfirmed(read.number())));
    }
  }

  /**
   * Hides data loss from a restarted replica: neither its peers nor its own disk report the loss.
   */
  private static class ForgetsPromises extends Flaw {
    @Override
    Effects effects(RaftModel world, int node, Fact fact, Effects effects) {
      List<Effects.OutgoingMessage> messages = new ArrayList<>();
      for (Effects.OutgoingMessage sending : effects.messages()) {
        Message message = sending.message();
        messages.add(
            message.body() instanceof Message.RecoveryResponse response
                ? new Effects.OutgoingMessage(
                    sending.to(),
                    new Message(
                        message.epoch(),
                        message.term(),
                        new Message.RecoveryResponse(
                            response.id(),
                            response.newest(),
                            response.has(),
                            false,
                            response.loss())))
                : sending);
      }
      return new Effects(
          effects.write(),
          messages,
          effects.committed(),
          effects.notifications(),
          effects.wakeAtMillis());
    }

    @Override
    StoredLog found(RaftModel world, StoredLog disk) {
      HardState state = disk.state();
      return new StoredLog(
          state.recovered(state.term(), state.vote(), state.floor(), state.table()),
          disk.base(),
          disk.entries(),
          disk.applied(),
          disk.promises());
    }
  }

  static final class ForgetsLoss extends ForgetsPromises {
    private final boolean knowsTerm;

    ForgetsLoss(boolean knowsTerm) {
      this.knowsTerm = knowsTerm;
    }

    @Override
    StoredLog found(RaftModel world, StoredLog disk) {
      if (!disk.state().isLost()) {
        return disk;
      }
      long term =
          Arrays.stream(world.disks).mapToLong(other -> other.state().term()).max().orElseThrow();
      HardState state =
          HardState.fresh().epoch(disk.state().epoch()).vote(knowsTerm ? term + 1 : 0, null);
      return new StoredLog(state, Position.START, List.of(), 0, Map.of());
    }
  }

  /**
   * Commits an entry of an earlier term by counting replicas, although it can still be overwritten.
   * Ongaro, figure 3.7.
   */
  static final class CountsOldTerms extends Flaw {
    @Override
    Effects effects(RaftModel world, int node, Fact fact, Effects effects) {
      RaftProtocol log = world.logs[node];
      if (!(log.role() instanceof Leader leader)) {
        return effects;
      }
      long[] has =
          leader.peers().values().stream().mapToLong(FollowerProgress::matchIndex).toArray();
      has = Arrays.copyOf(has, has.length + 1);
      has[has.length - 1] = log.disk().durableIndex();
      Arrays.sort(has);
      long byMajority = has[(has.length - 1) / 2];
      if (byMajority <= log.lastApplied()) {
        return effects;
      }
      List<Entry> committed = new ArrayList<>(effects.committed());
      committed.addAll(world.entries(node, log.lastApplied(), byMajority));
      return with(effects, committed, effects.notifications());
    }
  }

  static final class IgnoresPreviousOwners extends Flaw {
    @Override
    Members learnt(Members members) {
      return new Members(members.epoch(), members.owners(), List.of());
    }
  }

  private static final class ReconfiguresTooEarly extends Flaw {
    @Override
    boolean canReconfigure(RaftProtocol log) {
      return true;
    }
  }

  /**
   * Makes a replica that has moved to the next epoch still acknowledge appends from the previous
   * epoch's leader.
   */
  private static final class AcknowledgesSealed extends Flaw {
    @Override
    Effects effects(RaftModel world, int node, Fact fact, Effects effects) {
      boolean isOld =
          fact instanceof Fact.Received received
              && received.message().epoch() < world.logs[node].state().epoch()
              && received.message().body() instanceof Message.Append;
      if (!isOld) {
        return effects;
      }
      Fact.Received received = (Fact.Received) fact;
      Message message = received.message();
      Message.Append append = (Message.Append) message.body();
      long last = append.before().index() + append.entries().size();
      Message response = new Message(message.epoch(), message.term(), new Message.Appended(last));
      return new Effects(
          effects.write(),
          List.of(new Effects.OutgoingMessage(received.from(), response)),
          effects.committed(),
          effects.notifications(),
          effects.wakeAtMillis());
    }
  }

  private static final class SendsAgain extends Flaw {
    @Override
    boolean isSentAgain(Effects.Notification notification) {
      return notification instanceof Effects.ProposalUncertain || super.isSentAgain(notification);
    }
  }

  /** Lets the survivors of a forced removal act as if they had always been the only owners. */
  static final class ForgetsRemovedOwners extends Flaw {
    @Override
    Members learnt(Members members) {
      return members.departed().isEmpty()
          ? members
          : new Members(members.epoch(), members.owners(), members.owners());
    }
  }

  /** Stops waiting for a slow survivor after an operator has accepted a loss. */
  static final class GivesUpOnSlowSurvivors extends Flaw {
    @Override
    Effects effects(RaftModel world, int node, Fact fact, Effects effects) {
      RaftProtocol log = world.logs[node];
      if (log.role() instanceof Recovering recovery
          && recovery.isAccepted()
          && recovery.rounds() > 1) {
        log.others()
            .filter(peer -> !recovery.responses().containsKey(peer))
            .forEach(peer -> log.reachable(peer, false));
      }
      return effects;
    }
  }

  /** Makes a replica grant votes without persisting them. */
  static final class ForgetsVotes extends Flaw {
    @Override
    StoredLog written(StoredLog before, StoredLog now) {
      HardState state = now.state();
      HardState forgotten = state.vote(state.term(), null);
      return new StoredLog(forgotten, now.base(), now.entries(), now.applied(), now.promises());
    }
  }
}
