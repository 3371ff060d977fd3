package aitta.core.raft;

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
      return (request.isPreVote() ? "PreVote" : "RequestVote") + " last=" + request.last();
    }
    if (body instanceof Message.Vote vote) {
      return vote.isPreVote() ? "PreVoteGranted" : "VoteGranted";
    }
    if (body instanceof Message.Append append) {
      return "Append prev=%s entries=%s commit=%s"
          .formatted(append.before(), append.entries(), append.commitIndex());
    }
    if (body instanceof Message.Appended appended) {
      return "Appended index=" + appended.index();
    }
    if (body instanceof Message.AppendRejected rejected) {
      return "AppendRejected index=" + rejected.index() + " retryAfter=" + rejected.last();
    }
    if (body instanceof Message.Committed committed) {
      return "Committed last=" + committed.last();
    }
    if (body instanceof Message.SnapshotRequired required) {
      return "SnapshotRequired base=" + required.base();
    }
    if (body instanceof Message.Confirm confirm) {
      return "ConfirmLeadership read=" + confirm.read();
    }
    if (body instanceof Message.Confirmed confirmed) {
      return "LeadershipConfirmed read=" + confirmed.read();
    }
    if (body instanceof Message.RecoveryResponse response) {
      return "RecoveryResponse newest="
          + response.newest()
          + " requesterLostData="
          + response.isForgotten()
          + (response.loss() != HardState.Loss.NONE ? " responderMayHaveLostData" : "");
    }
    if (body instanceof Message.RecoveryRequest request) {
      return "RecoveryRequest newest=" + request.newest();
    }
    return switch ((Message.Signal) body) {
      case NEWER_TERM -> "NewerTerm";
      case FIND_LEADER -> "FindLeader";
      case TAKE_OVER -> "TimeoutNow";
      case LOSS_ACCEPTED -> "LossAccepted";
      case NOT_LEARNING -> "NotLearning";
      case COPYING -> "InstallingSnapshot";
    };
  }
}
