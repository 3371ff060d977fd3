package aitta.core.raft;

import java.util.Locale;

/** A string that serves as the content of a log entry in tests. */
record Text(String text) implements Entry.Content {
  @Override
  public int sizeBytes() {
    return text.length();
  }

  @Override
  public String toString() {
    return text;
  }

  /** Formats a Raft message as one line of a transcript. */
  static String of(Message.Body body) {
    if (body instanceof Message.RequestVote request) {
      return (request.isPreVote()
              ? "would you vote for me? my last entry is "
              : "vote for me, my last entry is ")
          + request.last();
    }
    if (body instanceof Message.Vote vote) {
      return vote.isPreVote() ? "I would" : "you have my vote";
    }
    if (body instanceof Message.Append append) {
      return "after "
          + append.before()
          + " come "
          + append.entries()
          + ", decided up to "
          + append.commitIndex();
    }
    if (body instanceof Message.Appended appended) {
      return "I have all up to " + appended.index();
    }
    if (body instanceof Message.AppendRejected lacks) {
      return "I lack " + lacks.index() + ", try after " + lacks.last();
    }
    if (body instanceof Message.Committed decided) {
      return "decided up to " + decided.last();
    }
    if (body instanceof Message.SnapshotRequired needed) {
      return "copy my table, I have entries after " + needed.base() + " alone";
    }
    if (body instanceof Message.Confirm confirm) {
      return "do I lead? asks read " + confirm.read();
    }
    if (body instanceof Message.Confirmed confirmed) {
      return "you lead, for read " + confirmed.read();
    }
    if (body instanceof Message.RecoveryResponse recalled) {
      return (recalled.isForgotten() ? "you promised more" : "that is all")
          + ", my newest entry is "
          + recalled.newest()
          + (recalled.isLost() ? ", but I may have forgotten" : "");
    }
    if (body instanceof Message.RecoveryRequest recall) {
      return "have I forgotten anything? my newest entry is " + recall.newest();
    }
    return ((Enum<?>) body).name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
