package aitta.simulation.check;

import aitta.core.strong.row.LogTime;
import aitta.simulation.client.StrongRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;

/**
 * Checks the responses of a strong bucket for linearizability. Each response reports the order of
 * all writes so far. Every response, including that of a read, must match a sequential execution of
 * those writes and reflect everything that completed before the request was sent.
 */
public final class StrongHistory {
  /** An executed write: its request number and the timestamp of its Raft entry. */
  record Write(int number, LogTime time) {
    static Write parse(String text) {
      String[] parts = text.split("@");
      return new Write(Integer.parseInt(parts[0]), parseTime(parts[1]));
    }

    @Override
    public String toString() {
      return number + "@" + format(time) + " ";
    }
  }

  static String format(LogTime time) {
    return time.millis() + "-" + time.offsetMillis();
  }

  public static LogTime parseTime(String text) {
    String[] parts = text.split("-");
    return new LogTime(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
  }

  /**
   * What clients had observed when a request was sent.
   *
   * @param writes the number of writes that earlier responses reported
   * @param ended the latest expiry that an earlier response has shown to have passed, in log time
   */
  public record Known(int writes, long ended) {}

  /** When a node started a request, and when the request's timeout ends, in simulated time. */
  private record Lifetime(long begunNanos, long deadlineNanos, long stoppedNanos) {}

  private final IntFunction<StrongRequest> requests;
  private final LongSupplier stoppedNanos;
  private final Audit audit;
  private final Set<Integer> refused = new HashSet<>(); // requests that must never be executed
  private final Map<Integer, Lifetime> lifetimes = new HashMap<>();
  private int lastRequestBeforeLoss;
  private String longest = "";
  private Known known = new Known(0, 0);

  /**
   * Creates an empty history.
   *
   * @param stoppedNanos the total time for which the monotonic clocks of nodes have stood still.
   *     Deadlines are measured on these clocks, so that time does not count
   */
  public StrongHistory(
      IntFunction<StrongRequest> requests, LongSupplier stoppedNanos, Audit audit) {
    this.stoppedNanos = stoppedNanos;
    this.requests = requests;
    this.audit = audit;
  }

  /** Records that a node has started a request. */
  public void begun(StrongRequest request, long nanos) {
    lifetimes.put(
        request.number(),
        new Lifetime(
            nanos, nanos + request.request().timeout().toNanos(), stoppedNanos.getAsLong()));
  }

  /**
   * Records that a leader has reported progress on a Redis command. The report restarts the timeout
   * only if it arrives before the deadline, so it adds at most one timeout.
   */
  public void progressReported(StrongRequest request, long nanos) {
    Lifetime old = lifetimes.get(request.number());
    if (nanos < old.deadlineNanos() + stoppedNanos.getAsLong() - old.stoppedNanos()) {
      long deadlineNanos = old.deadlineNanos() + request.request().timeout().toNanos();
      lifetimes.put(
          request.number(), new Lifetime(old.begunNanos(), deadlineNanos, old.stoppedNanos()));
    }
  }

  /**
   * Forgets the writes that no survivor has, because an operator has accepted their loss. Requests
   * that are in flight may belong to the history before or after the loss.
   *
   * @param surviving the order of writes in the Raft log of each survivor
   */
  public void acceptLoss(int lastRequest, List<String> surviving) {
    String all = longest;
    while (!longest.isEmpty() && surviving.stream().noneMatch(log -> log.startsWith(longest))) {
      longest = longest.substring(0, longest.lastIndexOf(' ', longest.length() - 2) + 1);
    }
    audit.exempts(Exemption.ACCEPTED_LOSS, !longest.equals(all));
    known = new Known(check(longest).size(), 0);
    lastRequestBeforeLoss = lastRequest;
  }

  /** Returns the longest order of writes that has been reported. */
  public String writes() {
    return longest;
  }

  public Known known() {
    return known;
  }

  /**
   * Records that a request was definitely refused, so it must never appear in the order of writes.
   */
  public void refused(StrongRequest request) {
    refused.add(request.number());
    check(longest);
  }

  /**
   * Checks a response against the sequential model and all earlier responses.
   *
   * @param reportedWrites the order of writes that the response reports, including the request
   *     itself if it wrote
   * @return the model's state after the request
   */
  public StrongModel checkResponse(
      StrongRequest request, Known whenSent, String reportedWrites, LogTime time, String answer) {
    Known asked = request.number() > lastRequestBeforeLoss ? whenSent : new Known(0, 0);
    long millis = time.millis();
    List<Write> writes = check(reportedWrites);
    audit.require(
        Check.ONE_WRITE_ORDER,
        writes.size() >= asked.writes(),
        () ->
            request
                + " observed "
                + writes.size()
                + " writes, but an earlier response observed "
                + asked.writes());
    int last = writes.isEmpty() ? 0 : writes.get(writes.size() - 1).number();
    boolean isWrite = last == request.number();
    if (!isWrite) {
      // A delayed duplicate of the request must not be executed either.
      refused.add(request.number());
      check(longest);
    }
    StrongModel model = after(isWrite ? writes.subList(0, writes.size() - 1) : writes);
    String expected = model.run(request, time);
    audit.require(
        Check.STRONG_RESPONSE,
        answer.equals(expected),
        () ->
            request
                + " returned '"
                + answer
                + "' instead of '"
                + expected
                + "' after the writes "
                + reportedWrites);
    audit.require(
        Check.LOG_TIME,
        millis >= asked.ended(),
        () ->
            request
                + " ran at log time "
                + millis
                + ", but an earlier response observed an expiry at "
                + asked.ended());
    known =
        new Known(Math.max(known.writes(), writes.size()), Math.max(known.ended(), model.ended()));
    return model;
  }

  private StrongModel after(List<Write> writes) {
    StrongModel model = new StrongModel();
    writes.forEach(write -> model.run(requests.apply(write.number()), write.time()));
    return model;
  }

  /**
   * Checks that this order of writes is consistent with all orders reported before, and returns the
   * parsed writes.
   */
  public List<Write> check(String reportedWrites) {
    audit.require(
        Check.ONE_WRITE_ORDER,
        reportedWrites.startsWith(longest) || longest.startsWith(reportedWrites),
        () ->
            "responses report conflicting orders of writes: " + longest + " and " + reportedWrites);
    longest = reportedWrites.length() > longest.length() ? reportedWrites : longest;
    List<Write> writes = new ArrayList<>();
    Set<Integer> numbers = new HashSet<>();
    long millis = 0;
    long stopped = stoppedNanos.getAsLong();
    long lastBegunNanos = Long.MIN_VALUE;
    for (String text : reportedWrites.isEmpty() ? new String[0] : reportedWrites.split(" ")) {
      Write write = Write.parse(text);
      writes.add(write);
      audit.require(
          Check.EXECUTED_ONCE,
          numbers.add(write.number()),
          () -> requests.apply(write.number()) + " was executed twice: " + reportedWrites);
      audit.require(
          Check.EXECUTED_ONCE,
          !refused.contains(write.number()),
          () -> requests.apply(write.number()) + " was refused but executed: " + reportedWrites);
      audit.require(
          Check.LOG_TIME,
          write.time().millis() >= millis,
          () -> "log time moved back in the writes " + reportedWrites);
      millis = write.time().millis();
      Lifetime lifetime = lifetimes.get(write.number());
      audit.require(
          Check.NO_LATE_WRITE,
          lifetime.deadlineNanos() + stopped - lifetime.stoppedNanos() >= lastBegunNanos,
          () -> requests.apply(write.number()) + " follows a write that began after its deadline");
      lastBegunNanos = Math.max(lastBegunNanos, lifetime.begunNanos());
    }
    return writes;
  }

  /** Whether any response has reported more writes than {@code writes} contains. */
  public boolean hasMoreThan(String writes) {
    return longest.length() > writes.length();
  }
}
