package aitta.server.frontend.redis.channel;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.ChannelMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.frontend.redis.script.ScriptHash;
import aitta.server.support.concurrent.Stages;
import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The texts of Lua scripts by their SHA-1 hashes, for {@code EVALSHA}. Changes are broadcast to all
 * reachable nodes, so that a client behind a load balancer may load a script at one node and run it
 * at another.
 *
 * <p>As in Redis, the cache is volatile: a node that has restarted, or has missed the broadcast,
 * replies {@code NOSCRIPT}, and the client sends the text again. This class is thread-safe.
 */
public final class ScriptCache {
  private static final int MAX_BYTES = 16 << 20;
  private static final int ENTRY_OVERHEAD_BYTES = 128;

  private final Peers peers;
  private final Duration broadcastTimeout;
  private final Supplier<Collection<NodeId>> otherNodes;
  private final Cache<String, byte[]> texts =
      Caffeine.newBuilder()
          .maximumWeight(MAX_BYTES)
          .weigher((String hash, byte[] text) -> ENTRY_OVERHEAD_BYTES + text.length)
          .build();

  ScriptCache(Peers peers, Duration broadcastTimeout, Supplier<Collection<NodeId>> otherNodes) {
    this.peers = peers;
    this.broadcastTimeout = broadcastTimeout;
    this.otherNodes = otherNodes;
  }

  /** Returns the source of the script with the given SHA-1 hash. The hash must be in lower case. */
  public Optional<byte[]> find(String hash) {
    return Optional.ofNullable(texts.getIfPresent(hash));
  }

  /** Stores a script; completes with its hash once the other nodes have responded or timed out. */
  public CompletionStage<String> load(byte[] text) {
    String hash = ScriptHash.of(text);
    texts.put(hash, text);
    return broadcast(id -> new ChannelMessage.LoadScript(id, text)).thenApply(done -> hash);
  }

  /** Stores a script that came with {@code EVAL}, unless this node has it already. */
  public void remember(byte[] text) {
    if (find(ScriptHash.of(text)).isEmpty()) {
      load(text);
    }
  }

  /** Removes all scripts; completes once the other nodes have responded or timed out. */
  public CompletionStage<Void> flush() {
    texts.invalidateAll();
    return broadcast(ChannelMessage.FlushScripts::new);
  }

  /** Applies a script load or cache flush that another node has broadcast. */
  void apply(ChannelMessage.ScriptCacheRequest change) {
    if (change instanceof ChannelMessage.LoadScript load) {
      texts.put(ScriptHash.of(load.text()), load.text());
    } else {
      texts.invalidateAll();
    }
  }

  private CompletionStage<Void> broadcast(LongFunction<PeerMessage.PeerRequest> request) {
    int millis = (int) broadcastTimeout.toMillis();
    return Stages.fanOut(otherNodes.get(), node -> peers.request(node, request, millis))
        .thenRun(() -> {});
  }
}
