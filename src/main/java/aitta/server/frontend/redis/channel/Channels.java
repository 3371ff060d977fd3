package aitta.server.frontend.redis.channel;

import aitta.core.fairness.ShareStatistics;
import aitta.core.model.NodeId;
import aitta.core.strong.row.Notice;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.frontend.redis.channel.PubSubTopic.Kind;
import aitta.server.frontend.redis.command.Glob;
import aitta.server.support.config.TimeLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Cluster-wide Pub/Sub: delivers each published message to the subscribers on all nodes. This class
 * is thread-safe, and no method blocks.
 */
public final class Channels {

  private final Peers peers;
  private final TimeLimits timeLimits;
  private final Supplier<Map<NodeId, Long>> others;
  private final UnaryOperator<String> sharing;
  private final UnaryOperator<String> events;
  private final Listeners listeners = new Listeners();
  private final Map<NodeId, PeerLink> links = new ConcurrentHashMap<>();
  private final SubscriptionInterests interests;
  private final ScriptCache scripts;

  /**
   * Creates the Pub/Sub service of a node.
   *
   * @param start a number that increases each time this node's actor system starts, so that other
   *     nodes can detect a restart
   * @param others the other reachable nodes, each with its own {@code start} number
   * @param sharing maps each database to the database whose channel namespace it uses
   * @param events maps each database to its {@code notify-keyspace-events} flags
   */
  public Channels(
      Peers peers,
      TimeLimits timeLimits,
      long start,
      Supplier<Map<NodeId, Long>> others,
      UnaryOperator<String> sharing,
      UnaryOperator<String> events) {
    this.peers = peers;
    this.timeLimits = timeLimits;
    this.others = others;
    this.sharing = sharing;
    this.events = events;
    this.interests =
        new SubscriptionInterests(
            peers, timeLimits.subscriptionAck(), start, others, listeners::slots);
    this.scripts =
        new ScriptCache(peers, timeLimits.scriptBroadcast(), () -> others.get().keySet());
  }

  /**
   * Returns the cache of Lua scripts. It is part of this service because changes to the cache are
   * broadcast to the other nodes like Pub/Sub messages.
   */
  public ScriptCache scripts() {
    return scripts;
  }

  /** Returns the statistics of the messages that wait for other nodes, with the fullest queue. */
  public ShareStatistics queuedMessages() {
    return ShareStatistics.summaryOf(links.values().stream().map(PeerLink::statistics).toList());
  }

  /**
   * Publishes a {@code +switch-master} message to the Sentinel clients of this node. The message
   * goes to database 0, because these clients subscribe without selecting a database.
   */
  public void announceMaster(String message) {
    listeners.deliver(
        new Notice.Published(
            "redis-0",
            false,
            PubSubTopic.SWITCH_MASTER.getBytes(StandardCharsets.US_ASCII),
            message.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the topic that a channel name or pattern denotes in the given database. */
  public PubSubTopic topic(String bucket, Kind kind, byte[] name) {
    return new PubSubTopic(sharing.apply(bucket), kind, name);
  }

  /**
   * Asks all reachable nodes to forward messages on these topics to this node. The stage completes
   * once they have responded or timed out.
   */
  public CompletionStage<Void> expect(Collection<PubSubTopic> topics) {
    return interests.want(topics);
  }

  /** Subscribes a listener to all future messages on a topic. Call {@link #expect} first. */
  public void listen(PubSubTopic topic, Listener listener) {
    listeners.add(topic, listener);
    // Announce the topic again, because the announcement from expect() may have been withdrawn
    // since.
    interests.want(List.of(topic));
  }

  public void leave(PubSubTopic topic, Listener listener) {
    listeners.remove(topic, listener);
  }

  /**
   * Sends a message to all subscribers. The stage completes once their nodes have acknowledged the
   * message or timed out.
   *
   * @return the number of subscribers that are known to have received it
   */
  public CompletionStage<Long> publish(Notice.Published message) {
    Notice.Published shared =
        new Notice.Published(
            sharing.apply(message.bucket()),
            message.isSharded(),
            message.channel(),
            message.message());
    CompletableFuture<Long> count = CompletableFuture.completedFuture(listeners.deliver(shared));
    for (NodeId node : others.get().keySet()) {
      if (interests.isWanted(node, shared)) {
        CompletableFuture<Long> there =
            links.computeIfAbsent(node, one -> new PeerLink(peers, timeLimits, one)).send(shared);
        count = count.thenCombine(there, Long::sum);
      }
    }
    return count;
  }

  /**
   * Publishes the messages and keyspace notifications of a request that a leader has committed.
   *
   * @param then sends the reply to the publishing client. It is called once the subscribers' nodes
   *     have acknowledged the messages or timed out, so that the client's next message cannot
   *     overtake these messages
   */
  public void tell(List<Notice> notices, Runnable then) {
    CompletableFuture<?> sent = null;
    for (Notice notice : notices) {
      if (notice instanceof Notice.Published message) {
        CompletableFuture<Long> one = publish(message).toCompletableFuture();
        sent = sent == null ? one : sent.thenCombine(one, (before, last) -> last);
      } else {
        Notice.Changed change = (Notice.Changed) notice;
        KeyEvents.of(change, events.apply(change.key().bucket())).forEach(this::publish);
      }
    }
    if (sent == null) {
      then.run();
    } else {
      sent.completeOnTimeout(
              null, timeLimits.publishBeforeReply().toMillis(), TimeUnit.MILLISECONDS)
          .thenRun(then);
    }
  }

  /** Returns whether {@code keymiss} or {@code new} notifications are enabled for a database. */
  public boolean emitsMissAndNewEvents(String bucket) {
    String letters = events.apply(bucket);
    return letters.indexOf('m') >= 0 || letters.indexOf('n') >= 0;
  }

  /** Returns the number of topics of a kind that have subscribers on this node. */
  public long count(Kind kind) {
    return listeners.count(kind);
  }

  /**
   * Returns the number of subscribers per topic name.
   *
   * @param names the topics to count; empty for all topics that match the pattern
   * @param isEverywhere true to count on all reachable nodes, false to count only on this node
   */
  public CompletionStage<Map<String, Long>> find(
      String bucket, Kind kind, List<String> names, byte[] pattern, boolean isEverywhere) {
    String shared = sharing.apply(bucket);
    Map<String, Long> own = listeners.find(shared, kind, names, new Glob(pattern));
    CompletableFuture<Map<String, Long>> all =
        CompletableFuture.completedFuture(new TreeMap<>(own));
    String text = new String(pattern, StandardCharsets.ISO_8859_1);
    for (NodeId node : isEverywhere ? others.get().keySet() : List.<NodeId>of()) {
      CompletableFuture<PeerMessage.PeerResponse> there =
          peers.request(
              node,
              id -> new ChannelMessage.CountSubscribers(id, shared, kind.ordinal(), names, text),
              (int) timeLimits.subscriberCount().toMillis());
      all = all.thenCombine(there, Channels::sum);
    }
    return all;
  }

  private static Map<String, Long> sum(Map<String, Long> counts, PeerMessage.PeerResponse reply) {
    if (reply instanceof ChannelMessage.SubscriberCounts more) {
      more.counts().forEach(one -> counts.merge(one.name(), one.listeners(), Long::sum));
    }
    return counts;
  }

  /** Handles a Pub/Sub or script cache request from another node. */
  public void answer(
      NodeId from,
      ChannelMessage.PubSubRequest request,
      ActorRef<PeerMessage.PeerResponse> replyTo) {
    if (request instanceof ChannelMessage.Deliver deliver) {
      long[] counts = deliver.messages().stream().mapToLong(listeners::deliver).toArray();
      replyTo.tell(new ChannelMessage.Delivered(deliver.id(), counts));
    } else if (request instanceof ChannelMessage.ScriptCacheRequest change) {
      scripts.apply(change);
      replyTo.tell(new ChannelMessage.Delivered(change.id(), new long[0]));
    } else if (request instanceof ChannelMessage.AnnounceSubscriptions want) {
      interests.note(from, want);
      replyTo.tell(new ChannelMessage.Delivered(want.id(), new long[0]));
    } else {
      ChannelMessage.CountSubscribers ask = (ChannelMessage.CountSubscribers) request;
      byte[] pattern = ask.pattern().getBytes(StandardCharsets.ISO_8859_1);
      List<ChannelMessage.SubscriberCount> subscriberCounts = new ArrayList<>();
      listeners
          .find(ask.bucket(), Kind.values()[ask.kind()], ask.names(), new Glob(pattern))
          .forEach((name, count) ->
              subscriberCounts.add(new ChannelMessage.SubscriberCount(name, count)));
      replyTo.tell(new ChannelMessage.SubscriberCounts(ask.id(), subscriberCounts));
    }
  }

  /** Sends changes in this node's subscriptions to the other nodes. Call it once per second. */
  public void refreshInterests() {
    interests.refresh();
  }
}
