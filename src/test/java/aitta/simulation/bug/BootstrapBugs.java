package aitta.simulation.bug;

import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.OutsiderReplicator;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/** Planted bugs in how nodes create and join their cluster, or a removed node return. */
final class BootstrapBugs {
  private BootstrapBugs() {}

  static BugHooks ringByMajority() {
    return new BugHooks() {
      @Override
      public int initialNodes(int configured, int seeds) {
        return Math.min(configured, seeds / 2 + 1);
      }
    };
  }

  static BugHooks joinOnlyIgnored() {
    return new BugHooks() {
      @Override
      public int initialNodes(int configured, int seeds) {
        return seeds;
      }
    };
  }

  static BugHooks removalForgotten() {
    return new BugHooks() {
      @Override
      public ExitReason exitReason(ExitReason reason) {
        return new ExitReason.Exit(0, reason.reason());
      }
    };
  }

  static BugHooks missingMemberNotNamed() {
    return new BugHooks() {
      @Override
      public Object membershipMessage(Object message) {
        return message instanceof Membership.Probe probe
            ? new Membership.Probe(probe.nonce(), probe.from(), "")
            : message;
      }
    };
  }

  static BugHooks unreachableMemberDowned() {
    return new BugHooks() {
      @Override
      public boolean downsUnreachableMembers() {
        return true;
      }
    };
  }

  static BugHooks membershipConcealed() {
    return misreporting(
        from -> false, from -> from.node().value().equals("n1") ? from.members() : List.of());
  }

  static BugHooks otherMembersConcealed() {
    return misreporting(
        NodeStatus::joined,
        from -> from.members().stream().filter(member -> member.uid() == from.uid()).toList());
  }

  /** Replaces what the responses to probes say about Pekko Cluster. */
  private static BugHooks misreporting(
      Predicate<NodeStatus> joined, Function<NodeStatus, List<ObservedMember>> members) {
    return new BugHooks() {
      @Override
      public Object membershipMessage(Object message) {
        if (!(message instanceof Membership.StatusResponse response)) {
          return message;
        }
        NodeStatus from = response.from();
        NodeStatus reported =
            new NodeStatus(
                from.compat(),
                from.roles(),
                from.at(),
                from.uid(),
                joined.test(from),
                from.ring(),
                from.ringMembers(),
                from.removed(),
                from.claims(),
                members.apply(from),
                from.level(),
                from.serving(),
                from.outsiders(),
                from.peers());
        return new Membership.StatusResponse(
            response.nonce(), reported, response.version(), response.digests());
      }
    };
  }

  static BugHooks statusNeverRenewed() {
    return new BugHooks() {
      @Override
      public Object membershipMessage(Object message) {
        return message instanceof Membership.StatusResponse response && response.from().joined()
            ? new Membership.Pong(
                response.nonce(), response.from().at(), response.from().uid(), response.digests())
            : message;
      }
    };
  }

  static BugHooks digestsIgnored() {
    return new BugHooks() {
      @Override
      public Object membershipMessage(Object message) {
        return message instanceof OutsiderReplicator.Share share && share.write() == 0
            ? "lost"
            : message;
      }
    };
  }
}
