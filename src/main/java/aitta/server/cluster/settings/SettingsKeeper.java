package aitta.server.cluster.settings;

import aitta.core.quota.QuotaPolicy;
import aitta.core.version.HybridTime;
import aitta.server.support.concurrent.ReplicatorClient;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.pattern.StatusReply;

/**
 * The actor that stores the {@link SettingsTable} on disk and replicates it through Pekko
 * Distributed Data. It performs blocking disk writes, so it needs a dispatcher for blocking work.
 * Changes that arrive from other nodes in quick succession are written together.
 */
public final class SettingsKeeper extends AbstractBehavior<SettingsKeeper.Command> {
  /**
   * The maximum number of buckets with custom properties. It bounds the size of the replicated
   * messages and of the file.
   */
  public static final int MAX_BUCKETS = 10_000;

  /**
   * The maximum number of distinct runtime settings that can be overridden. Overrides that were
   * removed still count.
   */
  static final int MAX_SETTINGS = 100;

  private static final Duration COALESCE = Duration.ofMillis(100);
  private static final Duration RETRY = Duration.ofSeconds(2);

  /**
   * Receives the values of a scope (a bucket, or the cluster-wide settings) at startup and after
   * each change.
   */
  public interface Listener {
    void changed(String scope, Map<String, String> values);
  }

  public sealed interface Command {}

  /**
   * Requests a change of settings.
   *
   * @param scope a bucket name, the scope of a quota, or {@link SettingsTable#NODES}
   * @param changes validated values; an empty value removes a setting
   * @param replyTo receives the scope's new values, or the reason why nothing was changed
   */
  public record Change(
      String scope, Map<String, String> changes, ActorRef<StatusReply<Map<String, String>>> replyTo)
      implements Command {
    public Change {
      changes = Map.copyOf(changes);
    }
  }

  /**
   * Merges another node's settings immediately, without waiting for gossip.
   *
   * @param replyTo receives a table with only the given scope, once the merged settings are on disk
   */
  public record Merge(
      String scope, SettingsTable received, ActorRef<StatusReply<SettingsTable>> replyTo)
      implements Command {}

  /**
   * Merges the settings that a starting node has fetched from its peers. The node's settings are
   * trusted afterwards, and only then does it gossip them, so that it spreads no value that its
   * peers have removed.
   *
   * @param replacesOld whether untrusted settings give way to those of a trusted member, so that a
   *     value whose tombstone was discarded does not return
   * @param replyTo is notified once these and the stored settings are in effect. A failure to store
   *     them is retried later, so that a node with a full disk can start
   */
  public record CatchUp(SettingsTable received, boolean replacesOld, ActorRef<Done> replyTo)
      implements Command {}

  /**
   * Allows old tombstones to be discarded.
   *
   * @param part one partition of the table
   * @param agreedBefore the timestamp before which all members store the same scopes as {@code
   *     part}
   */
  public record Confirm(SettingsTable part, long agreedBefore) implements Command {}

  private record Learned(Replicator.GetResponse<SettingsTable> response, Change change)
      implements Command {}

  private record Pushed(
      Replicator.UpdateResponse<SettingsTable> response,
      Map<String, String> values,
      ActorRef<StatusReply<Map<String, String>>> replyTo)
      implements Command {}

  private record Changed(Replicator.SubscribeResponse<SettingsTable> response) implements Command {}

  private record Restored(Replicator.UpdateResponse<SettingsTable> response) implements Command {}

  private enum Save implements Command {
    INSTANCE
  }

  private static final class PartKey extends Key<SettingsTable> {

    PartKey(int part) {
      super("aitta-settings-" + part);
    }
  }

  private final Setup setup;
  private final TimerScheduler<Command> timers;
  private final ReplicatorClient<Command, SettingsTable> replicator;
  private SettingsTable table;
  private SettingsTable early = SettingsTable.EMPTY; // Gossip from before the settings are trusted.
  private long lastTimestamp;
  private boolean unsaved;

  /**
   * What the keeper needs from the rest of the node.
   *
   * @param maxSkew the tolerated clock skew; a received timestamp that is further in the future
   *     does not advance the actor's hybrid logical clock
   * @param pushTimeout supplies the time for which a change waits for the other nodes
   */
  public record Setup(
      SettingsFile file,
      ActorRef<Replicator.Command> replicator,
      Listener listener,
      InstantSource clock,
      Duration maxSkew,
      Supplier<Duration> pushTimeout) {}

  /** Returns the actor's behavior. */
  public static Behavior<Command> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new SettingsKeeper(context, timers, setup)));
  }

  private SettingsKeeper(
      ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    super(context);
    this.setup = setup;
    context.setLoggerName(SettingsKeeper.class);
    this.timers = timers;
    this.table = setup.file().table();
    this.replicator = new ReplicatorClient<>(context, setup.replicator(), SettingsTable.EMPTY);
    table.scopes().forEach(this::adopt);
    keys().forEach(key -> replicator.subscribe(key, Changed::new));
  }

  /** Returns the keys under which the settings are replicated, in the order of the partitions. */
  public static List<Key<SettingsTable>> keys() {
    return IntStream.range(0, SettingsTable.PARTS)
        .<Key<SettingsTable>>mapToObj(PartKey::new)
        .toList();
  }

  /**
   * Publishes this node's settings to Distributed Data, for one of the {@link SettingsTable#PARTS}
   * partitions.
   */
  private void restore(int part) {
    SettingsTable saved = table.part(part);
    if (setup.file().isTrusted() && !saved.scopes().isEmpty()) {
      replicator.update(
          new PartKey(part),
          Replicator.writeLocal(),
          known -> known.mergeData(saved),
          Restored::new);
    }
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Change.class, this::onChange)
        .onMessage(Merge.class, this::onMerge)
        .onMessage(CatchUp.class, this::onCatchUp)
        .onMessage(Confirm.class, this::onConfirm)
        .onMessage(Learned.class, this::onLearned)
        .onMessage(Pushed.class, this::onPushed)
        .onMessage(Changed.class, this::onChanged)
        .onMessage(Restored.class, this::onRestored)
        .onMessageEquals(Save.INSTANCE, this::onSave)
        .onSignal(PostStop.class, signal -> unsaved ? onSave() : this)
        .build();
  }

  /**
   * Reads the replicator's local state before applying the change. Another node's recent change may
   * have reached the replicator but not yet this actor.
   */
  private Behavior<Command> onChange(Change message) {
    replicator.readLocal(
        new PartKey(SettingsTable.partOf(message.scope())),
        response -> new Learned(response, message));
    return this;
  }

  private Behavior<Command> onMerge(Merge message) {
    learn(message.received());
    try {
      if (unsaved) {
        save();
      }
      message.replyTo().tell(StatusReply.success(table.only(message.scope())));
    } catch (IOException e) {
      message.replyTo().tell(StatusReply.error(e));
    }
    return this;
  }

  private Behavior<Command> onCatchUp(CatchUp message) {
    // A node that has just joined has stored its first settings together with the ring.
    SettingsTable stored = setup.file().table();
    if (setup.file().isTrusted()) {
      learn(stored.mergeData(message.received()));
    } else {
      SettingsTable own =
          message.replacesOld() ? stored.withoutDiscardedBy(message.received()) : stored;
      replace(own.mergeData(message.received()).learn(early));
    }
    if (unsaved) {
      onSave();
    }
    IntStream.range(0, SettingsTable.PARTS).forEach(this::restore);
    message.replyTo().tell(Done.getInstance());
    return this;
  }

  private void replace(SettingsTable trusted) {
    SettingsTable before = table;
    table = trusted;
    early = SettingsTable.EMPTY;
    Stream.concat(before.scopes().stream(), trusted.scopes().stream())
        .distinct()
        .filter(scope -> !trusted.isSame(before, scope))
        .forEach(this::adopt);
    setup.file().trust(trusted);
    unsaved = true;
  }

  private Behavior<Command> onConfirm(Confirm message) {
    // A timestamp from a wrong clock must not confirm changes that have yet to be made.
    SettingsTable confirmation =
        message.part().confirmation(Math.min(message.agreedBefore(), lastTimestamp + 1));
    learn(confirmation);
    confirmation.scopes().forEach(scope -> restore(SettingsTable.partOf(scope)));
    return this;
  }

  private Behavior<Command> onLearned(Learned message) {
    if (message.response() instanceof Replicator.GetSuccess<SettingsTable> known) {
      learn(known.get(known.key()));
    }
    change(message.change());
    return this;
  }

  private void change(Change message) {
    String scope = message.scope();
    boolean removesOnly = message.changes().values().stream().allMatch(String::isEmpty);
    if (removesOnly && table.values(scope).isEmpty()) {
      // There is nothing to remove, so avoid storing a tombstone.
      StatusReply<Map<String, String>> reply =
          SettingsTable.isQuota(scope)
              ? StatusReply.error(new NoSuchQuotaException(scope))
              : StatusReply.success(Map.of());
      message.replyTo().tell(reply);
      return;
    }
    // A timestamp that this node drew from a wrong clock must not spread through lastTimestamp.
    long last =
        HybridTime.observe(
            table.precedingChange(scope),
            lastTimestamp,
            setup.clock().millis(),
            setup.maxSkew().toMillis());
    SettingsTable before = table;
    SettingsTable after =
        table.with(scope, message.changes(), HybridTime.next(last, setup.clock().millis()));
    if (after.size(SettingsTable.NODES) > MAX_SETTINGS) {
      message.replyTo().tell(StatusReply.error(TooManySettingsException.ofNodes(MAX_SETTINGS)));
      return;
    }
    if (after.buckets() > Math.max(MAX_BUCKETS, before.buckets())) {
      message.replyTo().tell(StatusReply.error(TooManySettingsException.ofBuckets(MAX_BUCKETS)));
      return;
    }
    if (after.quotas() > Math.max(QuotaPolicy.MAX_QUOTAS, before.quotas())) {
      message.replyTo().tell(StatusReply.error(TooManySettingsException.ofQuotas()));
      return;
    }
    if (exceedsUnconfirmed(after, message)) {
      message.replyTo().tell(StatusReply.error(TooManySettingsException.ofResets()));
      return;
    }
    try {
      table = after;
      save();
    } catch (IOException | RuntimeException e) {
      table = before;
      message.replyTo().tell(StatusReply.error(e));
      return;
    }
    adopt(scope);
    push(scope, message.replyTo());
  }

  /**
   * Returns whether a change resets a scope although its partition has no room for more tombstones
   * that must be kept. A bucket can always be reopened, because it would otherwise stay closed.
   */
  private static boolean exceedsUnconfirmed(SettingsTable after, Change change) {
    return after.values(change.scope()).isEmpty()
        && !change.changes().keySet().stream()
            .allMatch(name -> name.startsWith(BucketSnapshot.CLOSED_BY))
        && after.part(SettingsTable.partOf(change.scope())).unconfirmed().scopes().size()
            > SettingsTable.MAX_EMPTIED;
  }

  private void push(String scope, ActorRef<StatusReply<Map<String, String>>> client) {
    SettingsTable changed = table.only(scope);
    replicator.update(
        new PartKey(SettingsTable.partOf(scope)),
        new Replicator.WriteAll(setup.pushTimeout().get()),
        known -> known.mergeData(changed),
        response -> new Pushed(response, changed.values(scope), client));
  }

  private Behavior<Command> onPushed(Pushed message) {
    if (!(message.response() instanceof Replicator.UpdateSuccess<SettingsTable>)) {
      getContext()
          .getLog()
          .info(
              "Some nodes have not acknowledged a settings change; gossip will deliver it: {}",
              message.response());
    }
    message.replyTo().tell(StatusReply.success(message.values()));
    return this;
  }

  private Behavior<Command> onChanged(Changed message) {
    if (message.response() instanceof Replicator.Changed<SettingsTable> changed) {
      learn(changed.get(changed.key()));
    }
    return this;
  }

  private void learn(SettingsTable received) {
    if (!setup.file().isTrusted()) {
      early = early.mergeData(received);
      return;
    }
    SettingsTable before = table;
    table = before.learn(received);
    for (String scope : received.scopes()) {
      if (!table.isSame(before, scope)) {
        adopt(scope);
        saveSoon(COALESCE);
      }
    }
  }

  private Behavior<Command> onRestored(Restored message) {
    if (!(message.response() instanceof Replicator.UpdateSuccess<SettingsTable>)) {
      getContext()
          .getLog()
          .warn("Settings from disk were not sent to the other nodes: {}", message.response());
    }
    return this;
  }

  private void adopt(String scope) {
    lastTimestamp =
        HybridTime.observe(
            lastTimestamp,
            table.timestamp(scope),
            setup.clock().millis(),
            setup.maxSkew().toMillis());
    setup.listener().changed(scope, table.values(scope));
  }

  private void saveSoon(Duration delay) {
    unsaved = true;
    if (!timers.isTimerActive(Save.INSTANCE)) {
      timers.startSingleTimer(Save.INSTANCE, Save.INSTANCE, delay);
    }
  }

  private Behavior<Command> onSave() {
    try {
      save();
    } catch (IOException e) {
      getContext().getLog().error("Cannot write settings to disk, will retry", e);
      setup.file().keepInMemory(table);
      saveSoon(RETRY);
    }
    return this;
  }

  private void save() throws IOException {
    setup.file().merge(table);
    unsaved = false;
  }
}
