package aitta.server.frontend.redis.channel;

import aitta.core.model.NodeId;
import aitta.core.strong.row.Notice;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.frontend.redis.channel.Topic.Kind;
import aitta.server.frontend.redis.command.Glob;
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
 * Passes messages from all who publish to all who listen, at any node. Safe for use by many
 * threads; nothing blocks.
 */
public final class Channels {
  /** Time for another node to say who listens there. */
  private static final int ASK_MILLIS = 1_000;

  /** Time for which a client that has published in a transaction waits for other nodes. */
  private static final int PATIENCE_MILLIS = 200;

  private final Peers peers;
  private final Supplier<Map<NodeId, Long>> others;
  private final UnaryOperator<String> sharing;
  private final UnaryOperator<String> events;
  private final Listeners listeners = new Listeners();
  private final Map<NodeId, PeerLink> links = new ConcurrentHashMap<>();
  private final Wanted wanted;
  private final ScriptCache scripts;

  /**
   * @param start number of this node's actor system, counted on its data directory
   * @param others other nodes in reach, with the same number of theirs
   * @param sharing for each database the one whose channels it uses
   * @param events for each database which changes of its keys are told, by letters as in {@code
   *     notify-keyspace-events}
   */
  public Channels(
      Peers peers,
      long start,
      Supplier<Map<NodeId, Long>> others,
      UnaryOperator<String> sharing,
      UnaryOperator<String> events) {
    this.peers = peers;
    this.others = others;
    this.sharing = sharing;
    this.events = events;
    this.wanted = new Wanted(peers, start, others, listeners::slots);
    this.scripts = new ScriptCache(peers, () -> others.get().keySet());
  }

  /** Returns the script cache, whose changes travel between the nodes as published messages do. */
  public ScriptCache scripts() {
    return scripts;
  }

  /** Notifies the Sentinel clients of this node, which subscribe without selecting a database. */
  public void announceMaster(String message) {
    listeners.deliver(
        new Notice.Published(
            "redis-0",
            false,
            Topic.SWITCH_MASTER.getBytes(StandardCharsets.US_ASCII),
            message.getBytes(StandardCharsets.UTF_8)));
  }

  /** Topic of a client that uses this database. */
  public Topic topic(String bucket, Kind kind, byte[] name) {
    return new Topic(sharing.apply(bucket), kind, name);
  }

  /** Completes once all nodes in reach send what is published on these topics here. */
  public CompletionStage<Void> expect(Collection<Topic> topics) {
    return wanted.want(topics);
  }

  /** Gives a listener all that comes from now on, after {@link #expect}. */
  public void listen(Topic topic, Listener listener) {
    listeners.add(topic, listener);
    wanted.want(List.of(topic)); // in case that it took long
  }

  public void leave(Topic topic, Listener listener) {
    listeners.remove(topic, listener);
  }

  /**
   * Sends a message to all who listen. Completes once their nodes have it, or do not answer.
   *
   * @return to how many it went, as far as that is known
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
      if (wanted.isWanted(node, shared)) {
        CompletableFuture<Long> there =
            links.computeIfAbsent(node, one -> new PeerLink(peers, one)).send(shared);
        count = count.thenCombine(there, Long::sum);
      }
    }
    return count;
  }

  /**
   * Tells of what a leader has decided.
   *
   * @param then called once the nodes of those who listen have all messages of the client, so that
   *     its next one cannot overtake them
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
      sent.completeOnTimeout(null, PATIENCE_MILLIS, TimeUnit.MILLISECONDS).thenRun(then);
    }
  }

  /** Whether {@code keymiss} or {@code new} is told of keys of a database. */
  public boolean hasSeldomEvents(String bucket) {
    String letters = events.apply(bucket);
    return letters.indexOf('m') >= 0 || letters.indexOf('n') >= 0;
  }

  /** Number of topics at this node. */
  public long count(Kind kind) {
    return listeners.count(kind);
  }

  /**
   * Counts who listens to what.
   *
   * @param names the topics that are meant; empty for all that match the pattern
   * @param isEverywhere whether at all nodes, or at this one
   */
  public CompletionStage<Map<String, Long>> find(
      String bucket, Kind kind, List<String> names, byte[] pattern, boolean isEverywhere) {
    String shared = sharing.apply(bucket);
    Map<String, Long> own = listeners.find(shared, kind, names, new Glob(pattern));
    CompletableFuture<Map<String, Long>> all =
        CompletableFuture.completedFuture(new TreeMap<>(own));
    String text = new String(pattern, StandardCharsets.ISO_8859_1);
    for (NodeId node : isEverywhere ? others.get().keySet() : List.<NodeId>of()) {
      CompletableFuture<PeerMessage.Reply> there =
          peers.request(
              node,
              id -> new ChannelMessage.AskListeners(id, shared, kind.ordinal(), names, text),
              ASK_MILLIS);
      all = all.thenCombine(there, Channels::sum);
    }
    return all;
  }

  private static Map<String, Long> sum(Map<String, Long> counts, PeerMessage.Reply reply) {
    if (reply instanceof ChannelMessage.Listeners more) {
      more.heard().forEach(one -> counts.merge(one.name(), one.listeners(), Long::sum));
    }
    return counts;
  }

  /** Answers another node. */
  public void answer(
      NodeId from, ChannelMessage.OfListeners question, ActorRef<PeerMessage.Reply> replyTo) {
    if (question instanceof ChannelMessage.Deliver deliver) {
      long[] counts = deliver.messages().stream().mapToLong(listeners::deliver).toArray();
      replyTo.tell(new ChannelMessage.Delivered(deliver.id(), counts));
    } else if (question instanceof ChannelMessage.OfScripts change) {
      scripts.apply(change);
      replyTo.tell(new ChannelMessage.Delivered(change.id(), new long[0]));
    } else if (question instanceof ChannelMessage.Want want) {
      wanted.note(from, want);
      replyTo.tell(new ChannelMessage.Delivered(want.id(), new long[0]));
    } else {
      ChannelMessage.AskListeners ask = (ChannelMessage.AskListeners) question;
      byte[] pattern = ask.pattern().getBytes(StandardCharsets.ISO_8859_1);
      List<ChannelMessage.Heard> heard = new ArrayList<>();
      listeners
          .find(ask.bucket(), Kind.values()[ask.kind()], ask.names(), new Glob(pattern))
          .forEach((name, count) -> heard.add(new ChannelMessage.Heard(name, count)));
      replyTo.tell(new ChannelMessage.Listeners(ask.id(), heard));
    }
  }

  /** Tells other nodes what has changed here. To be called each second. */
  public void look() {
    wanted.look();
  }
}
