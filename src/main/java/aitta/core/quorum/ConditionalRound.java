package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decision on the precondition of a conditional write, by the leader of its range, against what a
 * strict quorum of the owners has. For one thread.
 *
 * <p>All asked owners serve this leader, and no earlier one any more: so nothing can come to a
 * quorum under an earlier leader after this one has read.
 */
public final class ConditionalRound {
  /** Next action of the leader. */
  public sealed interface Step {}

  /**
   * The precondition does not hold, but too few owners have the version that says so: give it the
   * dot of this write, and bring it to a strict quorum. Under its old one, a later write that
   * failed halfway, unread by this round, would still replace it.
   */
  public record Renew(Siblings current) implements Step {}

  /**
   * The precondition does not hold, and too few owners have the plain writes that say so: bring
   * them to a strict quorum. A conditional version beside them keeps its dot, or it would escape a
   * delete that is on its way.
   *
   * <p>Beside a plain value or fields it does so however few owners have it. A write that failed
   * halfway may have replaced them all; a new dot would undo that write, and bring none of the
   * others back.
   */
  public record Spread(Siblings current) implements Step {}

  /**
   * The precondition holds, but too few owners have the plain writes that would be replaced: bring
   * them to a strict quorum first, as Attiya, Bar-Noy and Dolev, 1995, do for a read. Say A alone
   * has a1, and c1 replaces it, but reaches only A. The next leader reads B and C, and writes c2,
   * which covers c1. Now a1 would be gone, by a write that never took effect.
   *
   * @param to owners that may lack them; their answers go to {@link #stored} or {@link #failed}
   */
  public record WriteBack(Siblings current, List<NodeId> to) implements Step {}

  /** The precondition holds: write to a strict quorum. */
  public record Write(Siblings current) implements Step {}

  /** The precondition does not hold. */
  public record Fail(Siblings current) implements Step {}

  /** The object is of another kind than the field. */
  public enum WrongKind implements Step {
    INSTANCE
  }

  /** No strict quorum answers. */
  public enum GiveUp implements Step {
    INSTANCE
  }

  /**
   * Some owners have live fields of the object, and others none: wait a moment for the rest. A and
   * B have acknowledged the delete of the last field, which C is still writing. By A and C the
   * object would be there; by A and B it is not, and these are a quorum, too.
   *
   * <p>Or the rest may spare a {@link Renew}: a version that is renewed twice would be a sibling of
   * the next write whose client has read it in between.
   */
  public enum WaitBriefly implements Step {
    INSTANCE
  }

  /** No action until the next reply. */
  public enum Wait implements Step {
    INSTANCE
  }

  private final List<NodeId> owners;
  private final int quorum;
  private final Map<NodeId, Siblings> read = new LinkedHashMap<>();
  private final Set<NodeId> catchingUp = new HashSet<>();
  private final Set<NodeId> others = new HashSet<>(); // where the field does not fit its object
  private final Set<NodeId> failed = new HashSet<>();
  private final Set<NodeId> holders = new HashSet<>(); // of what is written back
  private boolean hasWaited;
  private boolean writesBack;

  public ConditionalRound(List<NodeId> owners) {
    this.owners = owners;
    this.quorum = owners.size() / 2 + 1;
  }

  /**
   * @param caughtUp whether the owner has caught up; others do not count
   */
  public void read(NodeId from, Siblings siblings, boolean caughtUp) {
    if (writesBack) {
      return; // it is settled what the write is judged on
    }
    if (caughtUp) {
      read.put(from, siblings);
    } else {
      catchingUp.add(from);
      failed.add(from);
    }
  }

  /**
   * Records that the field does not fit into the object that a caught-up owner has. That owner may
   * have missed a delete, so a quorum has to say so; nor do too few that have missed the value let
   * the field pass.
   */
  public void isOfOtherKind(NodeId from) {
    if (!writesBack) {
      others.add(from);
      failed.add(from);
    }
  }

  /** Records that an owner has what was written back. */
  public void stored(NodeId from, boolean caughtUp) {
    (caughtUp ? holders : failed).add(from);
  }

  /** Records that an owner refused or failed. */
  public void failed(NodeId from) {
    failed.add(from);
  }

  /** Owners that have not answered yet. */
  public List<NodeId> silent() {
    return owners.stream().filter(one -> !read.containsKey(one) && !failed.contains(one)).toList();
  }

  /** Records that the moment of {@link WaitBriefly} is over. */
  public void waited() {
    hasWaited = true;
  }

  /** Owners that were read. */
  public Set<NodeId> answering() {
    return Set.copyOf(read.keySet());
  }

  /** Number of owners that have done what they were last asked for. */
  public int received() {
    return writesBack ? holders.size() : read.size();
  }

  /** Owners that answered, but do not count before they have caught up. */
  public List<NodeId> catchingUp() {
    return owners.stream().filter(catchingUp::contains).toList();
  }

  /**
   * @param nowMillis wall clock: decides what has expired
   */
  public Step step(Precondition precondition, boolean latest, long nowMillis) {
    if (others.size() >= quorum) {
      return WrongKind.INSTANCE;
    }
    if (writesBack && holders.size() < quorum) {
      long most =
          owners.stream().filter(one -> holders.contains(one) || !failed.contains(one)).count();
      return most >= quorum ? Wait.INSTANCE : GiveUp.INSTANCE;
    }
    if (read.size() < quorum) {
      boolean mayDecide = Math.max(read.size(), others.size()) + silent().size() >= quorum;
      return mayDecide ? Wait.INSTANCE : GiveUp.INSTANCE;
    }
    List<Siblings> withoutFields =
        read.values().stream().filter(one -> one.related().newest().isNone()).toList();
    boolean hasNone = withoutFields.size() >= quorum;
    if (!hasNone
        && !hasWaited
        && !withoutFields.isEmpty()
        && withoutFields.size() + silent().size() >= quorum) {
      return WaitBriefly.INSTANCE;
    }
    Siblings current =
        (hasNone ? withoutFields : read.values()).stream().reduce(Siblings.EMPTY, Siblings::join);
    if (precondition.holds(ClientView.of(current, latest, nowMillis))) {
      boolean isSafe = writesBack || count(one -> hasPlainWrites(one, current)) >= quorum;
      return isSafe ? new Write(current) : writeBack(current);
    }
    if (count(siblings -> siblings.includes(current)) >= quorum) {
      return new Fail(current);
    }
    long decided = current.context().highestOf(Dot.CONDITIONAL);
    long knowing = count(siblings -> siblings.context().highestOf(Dot.CONDITIONAL) == decided);
    if (knowing >= quorum || hasValuesBeside(current)) {
      return new Spread(current);
    }
    boolean mayBeNeedless = !hasWaited && knowing + silent().size() >= quorum;
    return mayBeNeedless ? WaitBriefly.INSTANCE : new Renew(current);
  }

  private WriteBack writeBack(Siblings current) {
    writesBack = true;
    read.keySet().stream()
        .filter(one -> hasPlainWrites(read.get(one), current))
        .forEach(holders::add);
    return new WriteBack(current, owners.stream().filter(one -> !holders.contains(one)).toList());
  }

  private static boolean hasPlainWrites(Siblings held, Siblings current) {
    for (Version version : current.versions()) {
      if (isPlain(version) && !held.context().covers(version.dot())) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasValuesBeside(Siblings current) {
    return !current.related().newest().isNone()
        || current.versions().stream().anyMatch(one -> isPlain(one) && !one.deleted());
  }

  private static boolean isPlain(Version version) {
    return version.dot().writer() != Dot.CONDITIONAL;
  }

  private long count(Predicate<Siblings> has) {
    return read.values().stream().filter(has).count();
  }
}
