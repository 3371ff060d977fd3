package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.core.version.ClientContext;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides what happens with one plain write. Its coordinator tells facts to the present phase, then
 * does the {@link #steps}. For one thread.
 *
 * <pre>
 * Preparing ── version assigned ──▶ Replicating ── w have it on disk ──▶ Answered ── all owners have it, or a hint ──▶ End
 *                                     │     ▲
 *                                     └─────┘ it has not replaced enough: another version
 * </pre>
 *
 * <p>Why another version: owners A and B have a key as a1. Then B gets b1 instead, which is
 * acknowledged while A does not answer. Now A coordinates an overwrite. It replaces what it knows,
 * so its a2 would stay beside b1, and readers would see both. But B says that it has something
 * beside a2. So A reads from a quorum what there is, has a3 assigned, which replaces a1, a2 and b1,
 * and answers once w nodes have that. Mostly nobody has anything beside a2, and it is the last one.
 */
public final class PlainWrite {
  /**
   * Times on the coordinator's monotonic clock, in ns.
   *
   * @param assignUntil time after which no version is assigned
   * @param fallbackAfter time without an answer after which an owner gets a fallback node
   */
  public record Times(long deadline, long assignUntil, long fallbackAfter) {}

  /** State of the coordinator's own replica of the range. */
  public enum OwnReplica {
    CAUGHT_UP,
    /** It is catching up, or the coordinator has none. */
    NOT_CAUGHT_UP,
    /** It takes no writes in this epoch, so the coordinator acts as a fallback node. */
    SEALED
  }

  /** Time after which a fallback node without a stored hint is replaced. */
  private static final long HOLDER_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Time after the deadline in which owners still get the version, or a hint. */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Usual time until a new replica set is decided and known. */
  private static final long OWNERS_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  final NodeId self;
  final Request.Write request;
  private final ClientContext made;
  private final Times times;
  private final int sealedEpoch; // 0 unless the own replica is sealed
  Route route; // of the owners that the newest version is for
  private WritePhase phase;
  boolean isSlow; // whether owners have had their usual time
  int rereads; // of the context, since the first version
  private long wakeAt;
  private long now;
  private List<WriteStep> steps = new ArrayList<>();

  /**
   * Begins a write.
   *
   * @param made versions of the same write that other owners may have made
   */
  public PlainWrite(
      NodeId self,
      Request.Write request,
      ClientContext made,
      Times times,
      Route route,
      OwnReplica own,
      long nanos) {
    this.self = self;
    this.request = request;
    this.made = made;
    this.times = times;
    this.route = route;
    this.sealedEpoch = own == OwnReplica.SEALED ? route.epoch() : 0;
    this.now = nanos;
    // A version of another owner may have replaced what this one has missed, and so hide it.
    become(new Preparing(this)).begin(own == OwnReplica.CAUGHT_UP && made.context().isEmpty());
  }

  /** Present phase, to be told something that happens now. */
  public WritePhase at(long nanos) {
    now = nanos;
    return phase;
  }

  /** Takes the steps that follow from the facts told since the last call. */
  public List<WriteStep> steps() {
    List<WriteStep> taken = steps;
    steps = new ArrayList<>();
    return taken;
  }

  /** When to wake the phase, unless it reads a context: then only the deadline counts. */
  public long wakeAt() {
    return wakeAt;
  }

  /** Owners that the newest version is for. */
  public Route route() {
    return route;
  }

  /** Whether the coordinator acts as an owner, whose replica assigns the versions. */
  public boolean isOwner() {
    return route.isOwner(self) && route.epoch() != sealedEpoch;
  }

  /** Whether no version was sent yet. */
  public boolean isPreparing() {
    return phase instanceof Preparing;
  }

  // For the phases

  <P extends WritePhase> P become(P next) {
    phase = next;
    return next;
  }

  void add(WriteStep step) {
    steps.add(step);
  }

  void send(List<WriteRound.Send> messages) {
    steps.addAll(messages);
  }

  void assign(ClientContext replaced) {
    add(new WriteStep.Assign(replaced.join(made)));
    wakeAfterPatience();
  }

  /**
   * Begins to replicate a version to the present owners. Which version of a {@code latest} bucket
   * wins depends on what its owners hold; so a strict quorum must know all that was acknowledged
   * before.
   */
  WriteRound round() {
    int caughtUp = request.latest() && isStrictQuorum() ? route.owners().size() / 2 + 1 : 0;
    return new WriteRound(WriteRound.Plan.of(self, route, w(), request.strict(), caughtUp));
  }

  /** Asks fallback nodes instead of those that have not answered. */
  void replaceSilent(WriteRound round) {
    send(isSlow ? round.holdersAreSilent() : round.slow());
    ownersAreSlow();
  }

  void ownersAreSlow() {
    isSlow = true;
    wakeAfter(HOLDER_NANOS);
  }

  /** Waits for the present answers, and leaves half of the time to other nodes. */
  void wakeAfterPatience() {
    wakeAfter(Math.min((times.deadline() - now) / 2, times.fallbackAfter()));
  }

  void wakeWithOwners() {
    wakeAfter(OWNERS_NANOS);
  }

  private void wakeAfter(long nanos) {
    long at = now + nanos;
    wakeAt = phase instanceof Answered || at - times.deadline() < 0 ? at : times.deadline();
  }

  /** Whether there is time to send the version again, to other owners. */
  boolean isTimeForOwners() {
    return now + OWNERS_NANOS - times.deadline() < 0;
  }

  boolean isLate() {
    return now - times.deadline() >= 0;
  }

  boolean hasLingered() {
    return now - times.deadline() - LINGER_NANOS >= 0;
  }

  boolean mayAssign() {
    return now - times.assignUntil() < 0;
  }

  int w() {
    return request.w().of(route.owners().size());
  }

  /** Whether a strict quorum must have it: then it replaces all that was acknowledged before. */
  public boolean isStrictQuorum() {
    return request.strict() && w() > route.owners().size() / 2;
  }

  /**
   * Whether a further latecomer may have the context read once more. For each other owner once:
   * with few owners and many writers there is always something beside the newest version.
   */
  boolean mayReadAgain() {
    return request.replacesAll() && isStrictQuorum() && rereads < route.owners().size() - 1;
  }

  /**
   * Whether this is an overwrite in a {@code latest} bucket, which replaces other versions by its
   * timestamp and so does not have to know their dots. A delete relies on its timestamp only if a
   * majority confirms it, so that a slow clock cannot make it miss an acknowledged value.
   */
  boolean isReplacingByTime() {
    boolean isUnconfirmedDelete = request.content() == null && w() <= route.owners().size() / 2;
    return request.replacesAll()
        && request.latest()
        && !isUnconfirmedDelete
        && made.context().isEmpty();
  }
}
