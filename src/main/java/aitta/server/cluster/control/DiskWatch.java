package aitta.server.cluster.control;

import aitta.core.model.NodeId;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.control.Topic.Empty;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.Phase;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether this node's disk is much slower than those of its peers, and sets {@link
 * Phase#SLOW_DISK} meanwhile. This class is thread-safe.
 *
 * <p>No duration can tell a slow disk from a slow or paused machine, so the disks race instead.
 * While a probe waits in C's journal, C has A and B probe their disks, round after round. Each
 * round that both finish adds to C's lag, and each probe that C finishes reduces it. Equally slow
 * disks build up no lag, and a paused process starts no rounds.
 */
public final class DiskWatch {
  /** The local disk. */
  public interface Disk {
    /**
     * Returns a future that completes after the writes that the journal has begun or queued.
     *
     * @param withFsync whether it also waits for an fsync of its own, which tests an idle disk
     */
    CompletableFuture<?> probe(boolean withFsync);
  }

  /** The rounds that a probe may take, because it can queue behind two fsyncs. */
  private static final int ALLOWED_ROUNDS = 3;

  /** The lag at which a disk is slow. A single hiccup of a second stays below it. */
  private static final int MAX_LAG = 12;

  private static final int ROUND_TIMEOUT_TICKS = 10;

  /** How long the disk counts as slow after its lag has begun to fall. */
  private static final int SLOW_TICKS = 20;

  private static final int WITNESSES = 2;
  private static final Topic<Empty, Boolean> PROBE =
      new Topic<>("probe-disk", Codec.empty("{}"), Codec.json(Boolean.class));

  private record Round(long id, long begunAt, Set<NodeId> finished) {}

  private final Peers peers;
  private final ControlPlane control;
  private final Disk disk;
  private long slowUntil; // All times are in ticks.
  private CompletableFuture<?> own = CompletableFuture.completedFuture(null);
  private CompletableFuture<?> forPeer = own;
  private @Nullable Round round; // null between rounds
  private long now;
  private long probedAt;
  private int lag;
  private int allowance; // the rounds that are deducted when the current probe finishes
  private int rotation; // selects other witnesses after an unfinished round

  /** Registers the handler for other nodes' requests. */
  public DiskWatch(Peers peers, ControlPlane control, Disk disk) {
    this.peers = peers;
    this.control = control;
    this.disk = disk;
    control.on(PROBE, any -> probeForPeer());
  }

  /** Advances the race without blocking. Each call starts at most one round. */
  public synchronized void tick() {
    now++;
    if (round != null) {
      boolean isFinished = round.finished().size() == WITNESSES;
      if (isFinished || own.isDone() || now - round.begunAt() >= ROUND_TIMEOUT_TICKS) {
        lag = isFinished && !own.isDone() ? Math.min(lag + 1, MAX_LAG) : lag;
        rotation += isFinished ? 0 : 1;
        peers.close(round.id());
        round = null;
      }
    }
    if (own.isDone()) {
      lag = Math.max(0, lag - allowance);
      // Without a lag, the probe gets its allowance as a head start, which spares the peers' disks.
      allowance = lag > 0 ? ALLOWED_ROUNDS : 0;
      own = disk.probe(lag > 0);
      probedAt = now;
    }
    if (round == null && (lag > 0 || now - probedAt >= ALLOWED_ROUNDS)) {
      beginRound();
    }
    if (lag == MAX_LAG) {
      slowUntil = now + SLOW_TICKS;
    }
    peers.phases().setOwn(Phase.SLOW_DISK, now < slowUntil);
  }

  private void beginRound() {
    Set<NodeId> finished = ConcurrentHashMap.newKeySet();
    long id =
        peers.open((from, reply) -> {
          if (PROBE.outcomeOf(reply).isResponse(true)) {
            finished.add(from);
          }
        });
    round = new Round(id, now, finished);
    List<NodeId> others = others();
    Collections.rotate(others, rotation);
    others.stream()
        .limit(WITNESSES)
        .forEach(node -> peers.ask(node, PROBE.message(id, Empty.INSTANCE), 0));
  }

  private List<NodeId> others() {
    List<NodeId> others = new ArrayList<>(new TreeSet<>(control.members()));
    others.removeIf(node -> node.equals(peers.self()) || !control.isReachable(node));
    return others;
  }

  /** Runs one probe at a time, so that requests cannot pile up behind a hung disk. */
  private synchronized CompletionStage<Boolean> probeForPeer() {
    if (!forPeer.isDone()) {
      return CompletableFuture.completedStage(false);
    }
    forPeer = disk.probe(true);
    return forPeer.handle((done, failure) -> failure == null);
  }
}
