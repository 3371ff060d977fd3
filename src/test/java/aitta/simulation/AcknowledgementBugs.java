package aitta.simulation;

import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** Planted bugs in what is acknowledged and counted. */
final class AcknowledgementBugs {
  private AcknowledgementBugs() {}

  static BugHooks reusedRequestIds() {
    return new BugHooks() {
      @Override
      RandomGenerator numbers(RandomGenerator random) {
        return () -> 0;
      }
    };
  }

  static BugHooks writeOutlivesClient() {
    return new BugHooks() {
      @Override
      BooleanSupplier connection(BooleanSupplier isWaiting) {
        return () -> true;
      }
    };
  }

  static BugHooks forwardWithoutApproval() {
    return approvingForwards();
  }

  static BugHooks firstAttemptSurvives() {
    return BugHooks.asked(
        (node, question, reply) ->
            question instanceof PeerMessage.Forward forward
                ? new PeerMessage.Forward(
                    forward.id(), forward.write(), forward.patienceMillis(), ClientContext.NOTHING)
                : question);
  }

  static BugHooks joinRefusedAtClientLimit() {
    return BugHooks.asked(
        (node, question, reply) -> {
          long max = node.limits().maxSiblingsBytes();
          boolean large =
              question instanceof PeerMessage.Store store
                  ? store.siblings().valueBytes() > max
                  : question instanceof RangeMessage.StoreSiblings several
                      && several.siblings().stream()
                          .anyMatch(one -> one.siblings().valueBytes() > max);
          return large ? null : question;
        });
  }

  static BugHooks strictWriteCountsHints() {
    return new BugHooks() {
      @Override
      Request request(Request request) {
        return request instanceof Request.Write w
            ? new Request.Write(
                w.key(), w.content(), w.supersedes(), null, w.w(), false, w.latest(), w.timeout())
            : request;
      }
    };
  }

  static BugHooks strictReadCountsHints() {
    return new BugHooks() {
      @Override
      Request request(Request request) {
        return request instanceof Request.Read r
            ? new Request.Read(r.key(), r.r(), false, r.timeout())
            : request;
      }
    };
  }

  static BugHooks earlyAcknowledgement() {
    return BugHooks.asked(
        (node, question, reply) -> {
          if (question instanceof PeerMessage.Store store) {
            reply.tell(new PeerMessage.Stored(store.id(), 0));
            return new PeerMessage.Store(0, store.key(), store.siblings(), store.epoch());
          }
          return question;
        });
  }

  static BugHooks siblingNotReported() {
    return BugHooks.answered(
        (node, question, reply) ->
            reply instanceof PeerMessage.Stored stored
                ? new PeerMessage.Stored(
                    stored.id(),
                    stored.newestTimestamp(),
                    stored.caughtUp(),
                    false,
                    stored.incarnation(),
                    stored.seqNr())
                : reply);
  }

  static BugHooks droppedWrite() {
    return acknowledging(PeerMessage.Store.class);
  }

  static BugHooks droppedHint() {
    return acknowledging(PeerMessage.StoreHint.class);
  }

  static BugHooks refusalCounts() {
    return BugHooks.answered(
        (node, question, reply) -> {
          boolean refused = reply instanceof PeerMessage.Refused;
          return refused && question instanceof PeerMessage.Store
              ? new PeerMessage.Stored(reply.id(), 0)
              : reply;
        });
  }

  static BugHooks hintAfterDecommission() {
    return new BugHooks() {
      @Override
      boolean takesNoHintsAtTheEnd() {
        return false;
      }

      // Once the others know the newest ring, hardly any offers it a hint.
      @Override
      boolean leavesUnheard() {
        return true;
      }
    };
  }

  static BugHooks lastEventLost() {
    return new BugHooks() {
      @Override
      int eventsLostAtCrash() {
        return 1;
      }
    };
  }

  static BugHooks droppedDelete() {
    return BugHooks.asked(
        (node, question, reply) -> {
          if (question instanceof PeerMessage.Store store
              && store.siblings().versions().stream().allMatch(Version::deleted)) {
            reply.tell(new PeerMessage.Stored(store.id(), 0));
            return null;
          }
          return question;
        });
  }

  static BugHooks earlyHintAcknowledgement() {
    return BugHooks.asked(
        (node, question, reply) -> {
          if (question instanceof PeerMessage.StoreHint keep) {
            reply.tell(new PeerMessage.HintStored(keep.id(), keep.targets()));
            return new PeerMessage.StoreHint(0, keep.key(), keep.targets(), keep.siblings());
          }
          return question;
        });
  }

  static BugHooks hintCountsForAnyOwner() {
    return BugHooks.answered(
        (node, question, reply) ->
            question instanceof PeerMessage.StoreHint hint
                    && reply instanceof PeerMessage.HintStored
                ? new PeerMessage.HintStored(
                    reply.id(),
                    Set.copyOf(
                        node.process()
                            .state()
                            .replicaSetOf(hint.key().range(SimulatedCluster.RANGES))
                            .owners()))
                : reply);
  }

  static BugHooks quorumOfOne() {
    return new BugHooks() {
      @Override
      Request request(Request request) {
        return request instanceof Request.Read read
            ? new Request.Read(read.key(), ConsistencyLevel.ONE, read.strict(), read.timeout())
            : request;
      }
    };
  }

  /** Lets an owner continue a forwarded write as if its sender had approved. */
  private static BugHooks approvingForwards() {
    return BugHooks.answered(
        (node, question, reply) -> {
          if (question instanceof PeerMessage.Forward
              && reply instanceof PeerMessage.Underway underway
              && underway.back() != 0) {
            node.process().peers().tell(node.id, new PeerMessage.GoOn(underway.back()));
            return new PeerMessage.Underway(underway.id(), 0, ClientContext.NOTHING);
          }
          return reply;
        });
  }

  private static BugHooks acknowledging(Class<?> type) {
    return BugHooks.asked(
        (node, question, reply) -> {
          if (!type.isInstance(question)) {
            return question;
          }
          reply.tell(
              question instanceof PeerMessage.StoreHint keep
                  ? new PeerMessage.HintStored(keep.id(), keep.targets())
                  : new PeerMessage.Stored(question.id(), 0));
          return null;
        });
  }
}
