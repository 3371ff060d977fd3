package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.settings.SettingsFile;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.support.concurrent.Derived;
import aitta.server.support.config.HostPort;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tombstones of the {@link SettingsTable} that every member has on its disk. Only those
 * may be discarded. Each round fetches one partition from all members, with the messages of {@link
 * SettingsExchange}. No round is needed until a partition has many unconfirmed tombstones.
 *
 * <p>A round confirms the changes up to the first one that some member lacks. No older change can
 * appear later, because a member stores its own changes at once, and gives each a timestamp after
 * those that it has seen. Not thread-safe; only the membership actor uses this class.
 */
final class TombstoneSurvey {
  /** All rounds share one id, because a late response still proves what its sender has stored. */
  static final long REQUEST_ID = -1;

  /** The time after which a round with a missing response is replaced. */
  private static final long RETRY_MILLIS = 10_000;

  private static final class Round {
    final String key;
    final long startedAtMillis;
    final Set<NodeId> members;
    final Set<HostPort> awaited = new HashSet<>();
    final SettingsTable own;
    long agreedBefore = Long.MAX_VALUE;

    Round(String key, long startedAtMillis, Set<NodeId> members, SettingsTable own) {
      this.key = key;
      this.startedAtMillis = startedAtMillis;
      this.members = members;
      this.own = own;
    }
  }

  private final Gossip gossip;
  private final SettingsFile file;
  private final Supplier<OptionalInt> crowdedPart;
  private @Nullable Round round;

  TombstoneSurvey(Gossip gossip, SettingsFile file) {
    this.gossip = gossip;
    this.file = file;
    this.crowdedPart = new Derived<>(file::table, table -> table.unconfirmed().crowdedPart());
  }

  /** Starts a round if one is needed and all members are reachable. This node asks itself too. */
  void start(Ring ring, MemberDirectory directory, long nowMillis) {
    OptionalInt part = crowdedPart.get();
    if (part.isEmpty() || (round != null && nowMillis - round.startedAtMillis < RETRY_MILLIS)) {
      return;
    }
    Set<NodeId> members = ring.members().keySet();
    Map<NodeId, HostPort> reachable = new TreeMap<>();
    directory.present().forEach(member -> reachable.put(member.node(), member.at()));
    if (!reachable.keySet().containsAll(members)) {
      return;
    }
    String key = SettingsExchange.KEYS.get(part.getAsInt());
    round = new Round(key, nowMillis, members, file.table().part(part.getAsInt()));
    var copy =
        new OutsiderReplicator.Copy(ring.id(), gossip.address(), key, SettingsExchange.NO_SETTINGS);
    reachable.keySet().retainAll(members);
    for (HostPort at : reachable.values()) {
      round.awaited.add(at);
      gossip.send(at, OutsiderReplicator.NAME, new OutsiderReplicator.Share(REQUEST_ID, copy));
    }
  }

  /** Records a response. After the last one, returns what all members have stored. */
  Optional<SettingsKeeper.Confirm> receive(OutsiderReplicator.Copy copy, Ring ring) {
    Round current = round;
    if (current == null
        || !copy.ring().equals(ring.id())
        || !copy.key().equals(current.key)
        || !current.awaited.remove(copy.at())) {
      return Optional.empty();
    }
    long agreed = current.own.agreedBefore(SettingsTable.of(copy.value()));
    current.agreedBefore = Math.min(current.agreedBefore, agreed);
    if (!current.awaited.isEmpty()) {
      return Optional.empty();
    }
    round = null;
    return current.members.containsAll(ring.members().keySet())
        ? Optional.of(new SettingsKeeper.Confirm(current.own, current.agreedBefore))
        : Optional.empty();
  }
}
