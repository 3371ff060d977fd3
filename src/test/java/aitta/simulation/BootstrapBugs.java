package aitta.simulation;

import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.view.ExitReason;

/** Planted bugs that let a second cluster form or keep serving, or a removed node return. */
final class BootstrapBugs {
  private BootstrapBugs() {}

  static BugHooks ringByMajority() {
    return new BugHooks() {
      @Override
      int initialNodes(int configured, int seeds) {
        return Math.min(configured, seeds / 2 + 1);
      }
    };
  }

  static BugHooks joinOnlyIgnored() {
    return new BugHooks() {
      @Override
      int initialNodes(int configured, int seeds) {
        return seeds;
      }
    };
  }

  static BugHooks removalForgotten() {
    return new BugHooks() {
      @Override
      ExitReason exitReason(ExitReason reason) {
        return new ExitReason.Exit(0, reason.reason());
      }
    };
  }

  static BugHooks missingMemberNotNamed() {
    return new BugHooks() {
      @Override
      Object membershipMessage(Object message) {
        return message instanceof Membership.Probe probe
            ? new Membership.Probe(probe.nonce(), probe.from(), "")
            : message;
      }
    };
  }
}
