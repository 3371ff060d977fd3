package aitta.server.strong.execution;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.raft.Position;
import aitta.core.request.Outcome;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Notice;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.memory.Permit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds a leader's responses until they are safe to send: until their entry is committed or, for
 * requests that changed nothing, until a majority has confirmed the leadership. Confined to the
 * replica's actor.
 *
 * <p>The responses of a proposed entry outlast the leadership. For example, A proposes entry 7 and
 * is replaced by B. If B commits that entry, A responds as usual. If B commits another entry 7, A's
 * entry can never take effect, so A redirects its requests to B.
 */
public final class PendingResponses {
  /**
   * A response that waits to be sent.
   *
   * @param notices notifications, such as published messages, to deliver before the response
   * @param executingNanos for how long the request was executed; 0 if that was not measured
   */
  record PendingResponse(
      LeaderRequest request, Outcome outcome, List<Notice> notices, long executingNanos) {
    PendingResponse(LeaderRequest request, Outcome outcome, List<Notice> notices) {
      this(request, outcome, notices, 0);
    }

    PendingResponse executedIn(long nanos) {
      return new PendingResponse(request, outcome, notices, nanos);
    }
  }

  /**
   * The responses to read-only requests that wait for one leadership confirmation.
   *
   * @param read the sequence number of that confirmation
   * @param memory covers the responses; null if they are refusals, which are no progress
   */
  private record Reading(
      long read, List<PendingResponse> answers, @Nullable Permit memory, long sinceNanos) {
    void release() {
      if (memory != null) {
        memory.release();
      }
    }
  }

  private final RequestExecutor executor;
  private final IntSupplier n;
  private final NodeClock clock;
  private final Deque<Reading> reading = new ArrayDeque<>();
  private @Nullable Position proposedAt; // position of the proposed entry, or null
  private List<PendingResponse> decided = List.of(); // responses to send when that entry commits
  private List<Notice> ended = List.of(); // notifications for objects that expire in that entry
  private @Nullable Permit proposedMemory; // covers that entry and its responses
  private long proposedNanos;
  private boolean isUncertain; // whether the leadership has ended since that entry was proposed
  private long lastRead;
  private long completed;

  /**
   * Creates an empty set of responses.
   *
   * @param n returns the current number of owners of the range
   */
  public PendingResponses(RequestExecutor executor, IntSupplier n, NodeClock clock) {
    this.clock = clock;
    this.executor = executor;
    this.n = n;
  }

  /** Returns the number of batches whose responses have been sent. */
  long completed() {
    return completed;
  }

  boolean isReplicating() {
    return proposedAt != null && !isUncertain;
  }

  boolean isUncertain() {
    return isUncertain;
  }

  void forEach(Consumer<LeaderRequest> action) {
    decided.forEach(answer -> action.accept(answer.request()));
    reading.forEach(one -> one.answers().forEach(answer -> action.accept(answer.request())));
  }

  int count() {
    int count = decided.size();
    for (Reading one : reading) {
      count += one.answers().size();
    }
    return count;
  }

  /**
   * Holds the responses of requests that changed nothing, until a majority has confirmed the
   * leadership. Returns the sequence number under which the caller must request that confirmation.
   */
  long holdUntilConfirmed(List<PendingResponse> answers, @Nullable Permit memory) {
    reading.add(new Reading(++lastRead, answers, memory, clock.nanos()));
    return lastRead;
  }

  /** Sends the responses whose requests are already confirmed, and returns the other responses. */
  List<PendingResponse> sendIf(
      Predicate<LeaderRequest> isConfirmed, List<PendingResponse> answers) {
    List<PendingResponse> others = new ArrayList<>();
    for (PendingResponse answer : answers) {
      if (isConfirmed.test(answer.request())) {
        send(answer, 0);
      } else {
        others.add(answer);
      }
    }
    completed += others.size() < answers.size() ? 1 : 0;
    return others;
  }

  /**
   * Holds responses until the entry at {@code at} is committed.
   *
   * @param notices notifications for the objects that expire in that entry
   */
  void holdUntilCommitted(
      Position at, List<PendingResponse> answers, List<Notice> notices, Permit memory) {
    Invariant.check(proposedAt == null, "entry %s is proposed while %s is pending", at, proposedAt);
    proposedAt = at;
    proposedMemory = memory;
    proposedNanos = clock.nanos();
    decided = answers;
    ended = notices;
  }

  /**
   * Sends the responses of a committed entry, or redirects the requests of the entry it replaces.
   */
  public void decided(Position at, @Nullable NodeId leader) {
    if (at.equals(proposedAt)) {
      sendAll(decided, proposedNanos);
      executor.publish(ended, () -> {});
      completed++;
      forgetProposal();
    } else if (proposedAt != null && proposedAt.index() == at.index()) {
      rejected(proposedAt, leader);
    }
  }

  /**
   * Sends the responses of the proposed entry if it is committed. No later request can miss the
   * entry, because a leader executes requests only after it has applied all its entries.
   */
  public void respondIf(Predicate<Position> isCommitted) {
    if (!decided.isEmpty() && isCommitted.test(proposedAt)) {
      sendAll(decided, proposedNanos);
      decided = List.of();
    }
  }

  private void forgetProposal() {
    proposedAt = null;
    isUncertain = false;
    decided = List.of();
    ended = List.of();
    Objects.requireNonNull(proposedMemory).release();
  }

  /**
   * Sends the responses that were waiting for the leadership confirmation with sequence number
   * {@code read}, or for an earlier confirmation.
   */
  public void confirmed(long read) {
    while (!reading.isEmpty() && reading.peek().read() <= read) {
      Reading one = reading.remove();
      sendAll(one.answers(), one.sinceNanos());
      one.release();
      completed += one.memory() == null ? 0 : 1;
    }
  }

  private void sendAll(List<PendingResponse> answers, long heldSinceNanos) {
    long replicatingNanos = clock.nanos() - heldSinceNanos;
    answers.forEach(answer -> send(answer, replicatingNanos));
  }

  private void send(PendingResponse answer, long replicatingNanos) {
    executor.publish(
        answer.notices(),
        () ->
            answer.request().respond(answer.outcome(), answer.executingNanos(), replicatingNanos));
  }

  /**
   * Redirects the requests that were waiting for the leadership confirmation with sequence number
   * {@code read}, or for an earlier confirmation, because it has failed.
   */
  public void unconfirmed(long read, @Nullable NodeId leader) {
    while (!reading.isEmpty() && reading.peek().read() <= read) {
      Reading one = reading.remove();
      one.answers().forEach(answer -> answer.request().redirect(leader));
      one.release();
    }
  }

  /** Redirects the requests of a proposed entry that will never be committed. */
  public void rejected(Position at, @Nullable NodeId leader) {
    if (at.equals(proposedAt)) {
      decided.forEach(answer -> answer.request().redirect(leader));
      forgetProposal();
    }
  }

  /**
   * Handles the end of the leadership. Only the requests that are unsafe to resend keep waiting.
   */
  public void deposed(@Nullable NodeId leader) {
    isUncertain = proposedAt != null;
    giveUpIf(request -> request.request().mayRepeat(), leader);
  }

  /** Stops waiting for the fate of an uncertain entry on behalf of the matching requests. */
  void giveUpIf(Predicate<LeaderRequest> condition, @Nullable NodeId leader) {
    if (!isUncertain) {
      return;
    }
    List<PendingResponse> kept = new ArrayList<>();
    for (PendingResponse answer : decided) {
      if (!condition.test(answer.request())) {
        kept.add(answer);
      } else if (answer.request().request().mayRepeat()) {
        answer.request().redirect(leader);
      } else {
        answer.request().respond(unknownOutcome());
      }
    }
    decided = kept;
    if (kept.isEmpty()) {
      forgetProposal();
    }
  }

  /** Fails all pending responses, because this replica will not learn what is committed next. */
  public void fail() {
    deposed(null);
    giveUpIf(request -> true, null);
    unconfirmed(lastRead, null);
  }

  private Outcome unknownOutcome() {
    return new Outcome.QuorumNotMet(
        n.getAsInt() / 2 + 1,
        1,
        "the leader of the range changed before the write was confirmed; it may have been done");
  }
}
