package aitta.simulation.bug;

import aitta.server.cluster.membership.OutsiderReplicator;
import aitta.server.cluster.settings.SettingsTable;

/** Planted bugs that let a node act on settings that it has not received. */
final class SettingsBugs {
  private SettingsBugs() {}

  static BugHooks settingsNotAwaited() {
    return new BugHooks() {
      @Override
      public Object membershipMessage(Object message) {
        if (message instanceof OutsiderReplicator.Shared fetched && fetched.write() < 0) {
          OutsiderReplicator.Copy copy = fetched.copy();
          byte[] defaults = SettingsTable.EMPTY.toBytes();
          return new OutsiderReplicator.Shared(
              fetched.write(),
              new OutsiderReplicator.Copy(copy.ring(), copy.at(), copy.key(), defaults));
        }
        return message;
      }
    };
  }

  static BugHooks consistencyNotChecked() {
    return new BugHooks() {
      @Override
      public boolean checksConsistency() {
        return false;
      }
    };
  }
}
