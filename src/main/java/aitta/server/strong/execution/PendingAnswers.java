package aitta.server.strong.execution;

import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.raft.Position;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Notice;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Answers of a leader that are not certain yet: they rest on an entry that is being decided, or on
 * others' word that this node still leads. For the log's thread.
 */
public final class PendingAnswers {
  /**
   * What a request is answered once that is certain.
   *
   * @param notices of which others are told first
   */
  record Answer(LeaderRequest request, Outcome outcome, List<Notice> notices) {}

  /** Answers that wait for the read with this number. */
  private record Reading(long read, List<Answer> answers) {}

  private final RequestExecutor judge;
  private final int n;
  private final Deque<Reading> reading = new ArrayDeque<>();
  private Position deciding; // null for nothing
  private List<Answer> decided = List.of(); // once that is
  private List<Notice> ended = List.of(); // of what has ended with it
  private long lastRead;

  /**
   * @param n owners of the range
   */
  public PendingAnswers(RequestExecutor judge, int n) {
    this.judge = judge;
    this.n = n;
  }

  int count() {
    int count = decided.size();
    for (Reading one : reading) {
      count += one.answers().size();
    }
    return count;
  }

  /** Adds answers of requests that have changed nothing; returns the number of the read. */
  long confirm(List<Answer> answers) {
    reading.add(new Reading(++lastRead, answers));
    return lastRead;
  }

  /**
   * Adds answers that rest on an entry.
   *
   * @param notices of what has ended with it
   */
  void decide(Position at, List<Answer> answers, List<Notice> notices) {
    deciding = at;
    decided = answers;
    ended = notices;
  }

  /** Answers what rests on an entry. */
  public void decided(Position at) {
    if (at.equals(deciding)) {
      deciding = null;
      tell(decided);
      judge.tell(ended, () -> {});
      decided = List.of();
    }
  }

  /** Answers reads up to this one. */
  public void confirmed(long read) {
    while (!reading.isEmpty() && reading.peek().read() <= read) {
      tell(reading.remove().answers());
    }
  }

  private void tell(List<Answer> answers) {
    for (Answer answer : answers) {
      judge.tell(answer.notices(), () -> answer.request().answer(answer.outcome()));
    }
  }

  /** Sends reads up to this one to another leader. */
  public void unconfirmed(long read, NodeId leader) {
    while (!reading.isEmpty() && reading.peek().read() <= read) {
      reading.remove().answers().forEach(answer -> answer.request().refer(leader));
    }
  }

  /** Gives up an entry that will never be decided, or of which that is not known. */
  public void lost(Position at, boolean mayBeDecided, NodeId leader) {
    if (at != null && at.equals(deciding)) {
      deciding = null;
      for (Answer answer : decided) {
        if (mayBeDecided && !answer.request().request().mayRepeat()) {
          answer.request().answer(unclear());
        } else {
          answer.request().refer(leader);
        }
      }
      decided = List.of();
    }
  }

  /** Gives up everything: what was proposed may be decided. */
  public void fail() {
    lost(deciding, true, null);
    unconfirmed(lastRead, null);
  }

  private Outcome unclear() {
    return new Outcome.QuorumNotMet(
        n / 2 + 1, 1, "the owners have another leader now; it may have been done");
  }
}
