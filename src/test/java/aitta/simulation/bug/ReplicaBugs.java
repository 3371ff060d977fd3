package aitta.simulation.bug;

import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListOutcome;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.antientropy.LocalReplicas;
import aitta.server.eventual.replica.RecoveryProtocol.ApplyVerdict;
import aitta.server.eventual.replica.RecoveryProtocol.Verdict;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.persistence.state.table.RowStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Arrays;

/** Planted bugs that treat a stale or incomplete replica as up to date, and bugs in listings. */
final class ReplicaBugs {
  private ReplicaBugs() {}

  static BugHooks staleOwnerListed() {
    return new BugHooks() {
      @Override
      public boolean tracksStaleOwners() {
        return false;
      }
    };
  }

  static BugHooks quorumListingOfOne() {
    return new BugHooks() {
      @Override
      public ConsistencyLevel asked(ConsistencyLevel r) {
        return ConsistencyLevel.ONE;
      }
    };
  }

  static BugHooks deleteAllSkipsKey() {
    return new BugHooks() {
      @Override
      public ListOutcome page(ListOutcome outcome) {
        return outcome instanceof ListOutcome.Page page && !page.entries().isEmpty()
            ? new ListOutcome.Page(
                page.entries().subList(0, page.entries().size() - 1), page.next())
            : outcome;
      }
    };
  }

  static BugHooks lostReplicaTrusted() {
    return new BugHooks() {
      @Override
      public boolean fresh(boolean isFresh) {
        return true;
      }
    };
  }

  static BugHooks rollbackUnnoticed() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        request instanceof RangeMessage.Confirm confirm
            ? new RangeMessage.Confirmed(
                confirm.id(),
                confirm.incarnations().stream()
                    .mapToInt(RangeMessage.RangeIncarnation::range)
                    .toArray(),
                new int[0],
                new int[0],
                new int[0])
            : reply);
  }

  static BugHooks unverifiedEventsClaimed() {
    return new BugHooks() {
      @Override
      public LocalReplicas replicas(LocalReplicas replicas) {
        return claimingAll(replicas);
      }
    };
  }

  static BugHooks catchingUpRead() {
    return BugHooks.rewritingResponses((node, request, reply) -> {
      if (reply instanceof EventualMessage.DataReply full) {
        return new EventualMessage.DataReply(full.id(), full.siblings(), true);
      }
      return reply instanceof EventualMessage.DigestReply known
          ? new EventualMessage.DigestReply(known.id(), known.digest(), true)
          : reply;
    });
  }

  static BugHooks catchingUpContext() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof EventualMessage.ContextReply known
            ? new EventualMessage.ContextReply(known.id(), known.context(), true)
            : reply);
  }

  static BugHooks catchingUpTimestamp() {
    return BugHooks.rewritingResponses((node, request, reply) ->
        reply instanceof EventualMessage.Stored stored
            ? new EventualMessage.Stored(
                stored.id(),
                stored.newestTimestamp(),
                true,
                stored.concurrent(),
                stored.incarnation(),
                stored.seqNr())
            : reply);
  }

  static BugHooks caughtUpTooEarly() {
    return new BugHooks() {
      @Override
      public LocalReplicas replicas(LocalReplicas replicas) {
        return (LocalReplicas)
            wrapped(
                LocalReplicas.class,
                replicas,
                (method, arguments) ->
                    replicas
                        .of((int) arguments[0])
                        .ifPresent(replica ->
                            replicas.send(
                                (int) arguments[0],
                                new ApplyVerdict(Verdict.CAUGHT_UP, replica.incarnation()))),
                "of");
      }
    };
  }

  static BugHooks exchangeStoresNothing() {
    return BugHooks.asked((node, request, reply) -> {
      if (request instanceof RangeMessage.StoreSiblings) {
        reply.tell(new EventualMessage.Stored(request.id(), 0, true, false, 0, 0));
        return null;
      }
      return request;
    });
  }

  /** Returns hooks under which a replica can write the given row but never finds it again. */
  static BugHooks forgetting(byte... row) {
    return new BugHooks() {
      @Override
      public RowStore store(RowStore store) {
        return (RowStore)
            wrapped(
                RowStore.class,
                store,
                (method, arguments) -> {
                  if (Arrays.equals((byte[]) arguments[1], row)) {
                    arguments[1] = new byte[] {0, 'x'};
                  }
                },
                "get");
      }
    };
  }

  private static LocalReplicas claimingAll(LocalReplicas replicas) {
    return (LocalReplicas)
        Proxy.newProxyInstance(
            LocalReplicas.class.getClassLoader(),
            new Class<?>[] {LocalReplicas.class},
            (proxy, method, arguments) ->
                method.getName().equals("of")
                    ? replicas.of((int) arguments[0]).map(ReplicaBugs::withAll)
                    : method.invoke(replicas, arguments));
  }

  private static ReplicaStatistics.ReplicaSummary withAll(
      ReplicaStatistics.ReplicaSummary replica) {
    return new ReplicaStatistics.ReplicaSummary(
        replica.table(),
        replica.statistics(),
        replica.status(),
        replica.recovery(),
        replica.status().seqNr(),
        replica.replicaSet(),
        replica.sealed(),
        replica.canVerifyPeer(),
        replica.predecessor(),
        replica.isUnfilled());
  }

  interface Before {
    void call(String method, Object[] arguments);
  }

  /**
   * Returns a proxy for {@code real} that calls {@code before} ahead of each call of the method
   * {@code name}.
   */
  static Object wrapped(Class<?> type, Object real, Before before, String name) {
    return Proxy.newProxyInstance(
        type.getClassLoader(),
        new Class<?>[] {type},
        (proxy, method, arguments) -> {
          if (method.getName().equals(name)) {
            before.call(name, arguments);
          }
          try {
            return method.invoke(real, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }
}
