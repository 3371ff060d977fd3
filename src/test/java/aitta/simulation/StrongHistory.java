package aitta.simulation;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Order of all writes on strong objects of a run, as their answers tell it. Every answer, also of a
 * read, has to be what one after the other would give, and to know all that was answered before it
 * was asked for.
 */
final class StrongHistory {
  /** A write that was done, and the time of its entry. */
  record Write(int number, long millis) {
    static Write parse(String text) {
      String[] parts = text.split("@");
      return new Write(Integer.parseInt(parts[0]), Long.parseLong(parts[1]));
    }

    @Override
    public String toString() {
      return number + "@" + millis + " ";
    }
  }

  /**
   * What a client could know when it asked.
   *
   * @param writes that were answered, or seen by others
   * @param ended latest expiry that somebody has noticed
   */
  record Known(int writes, long ended) {}

  private final IntFunction<StrongRequest> requests;
  private final Audit audit;
  private final Set<Integer> refused = new HashSet<>(); // never done
  private String longest = "";
  private Known known = new Known(0, 0);

  StrongHistory(IntFunction<StrongRequest> requests, Audit audit) {
    this.requests = requests;
    this.audit = audit;
  }

  Known known() {
    return known;
  }

  /** Notes that a client was told that nothing was done. */
  void refused(StrongRequest request) {
    refused.add(request.number());
    check(longest);
  }

  /**
   * Judges an answer.
   *
   * @param told all writes up to the answer, its own included
   * @return state after the request
   */
  StrongModel answered(
      StrongRequest request, Known asked, String told, long millis, String answer) {
    List<Write> writes = check(told);
    audit.require(
        Check.ONE_WRITE_ORDER,
        writes.size() >= asked.writes(),
        () ->
            request
                + " knows "
                + writes.size()
                + " writes, others knew "
                + asked.writes()
                + " before");
    int last = writes.isEmpty() ? 0 : writes.get(writes.size() - 1).number();
    boolean isWrite = last == request.number();
    if (!isWrite) {
      refused.add(request.number()); // nor may a late question do it
      check(longest);
    }
    StrongModel model = after(isWrite ? writes.subList(0, writes.size() - 1) : writes);
    String expected = model.run(request, millis);
    audit.require(
        Check.STRONG_RESPONSE,
        answer.equals(expected),
        () -> request + " was answered '" + answer + "', not '" + expected + "', after " + told);
    audit.require(
        Check.LOG_TIME,
        millis >= asked.ended(),
        () -> request + " at " + millis + ", when others had seen the end of " + asked.ended());
    known =
        new Known(Math.max(known.writes(), writes.size()), Math.max(known.ended(), model.ended()));
    return model;
  }

  private StrongModel after(List<Write> writes) {
    StrongModel model = new StrongModel();
    writes.forEach(write -> model.run(requests.apply(write.number()), write.millis()));
    return model;
  }

  /** Checks that the writes told now and all told before are one order. */
  List<Write> check(String told) {
    audit.require(
        Check.ONE_WRITE_ORDER,
        told.startsWith(longest) || longest.startsWith(told),
        () -> "two orders of writes: " + longest + " and " + told);
    longest = told.length() > longest.length() ? told : longest;
    List<Write> writes = new ArrayList<>();
    Set<Integer> numbers = new HashSet<>();
    long millis = 0;
    for (String text : told.isEmpty() ? new String[0] : told.split(" ")) {
      Write write = Write.parse(text);
      writes.add(write);
      audit.require(
          Check.EXECUTED_ONCE,
          numbers.add(write.number()),
          () -> requests.apply(write.number()) + " was done twice: " + told);
      audit.require(
          Check.EXECUTED_ONCE,
          !refused.contains(write.number()),
          () -> requests.apply(write.number()) + " was refused, and done: " + told);
      audit.require(Check.LOG_TIME, write.millis() >= millis, () -> "time went back in " + told);
      millis = write.millis();
    }
    return writes;
  }

  /** Whether somebody was told of more writes than these. */
  boolean hasMoreThan(String writes) {
    return longest.length() > writes.length();
  }
}
