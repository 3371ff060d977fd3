package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.List;

/**
 * What a shell has to do after a fact. Messages need not wait for the write: those that must are
 * held back until it is reported as persisted.
 *
 * @param write null for none. There is no other one until this one is reported
 * @param decided entries to apply, in order, each once. The event with {@code write}, or an earlier
 *     one, has to contain their effects, since the log may drop them with that write
 * @param answers to be followed after {@code decided} is applied
 * @param wakeAtMillis time for the next {@link Fact.Signal#TICK}; it replaces the earlier one.
 *     {@link RaftProtocol#NEVER} for none
 */
public record Effects(
    Write write,
    List<OutgoingMessage> messages,
    List<Entry> decided,
    List<Answer> answers,
    long wakeAtMillis) {
  public Effects {
    messages = List.copyOf(messages);
    decided = List.copyOf(decided);
    answers = List.copyOf(answers);
  }

  /** A message and its receiver. */
  public record OutgoingMessage(NodeId to, Message message) {}

  /**
   * What became of a proposal or read, or of the table. A decided proposal is told by its entry.
   */
  public sealed interface Answer {}

  /** The proposal was refused and will never be decided: it may be sent to another leader. */
  public record ProposalRejected(Position at) implements Answer {}

  /** This owner leads no more. The proposal may be decided, now or later: never send it again. */
  public record ProposalUncertain(Position at) implements Answer {}

  /** Reads up to {@code number} may be answered from the entries applied so far. */
  public record ReadConfirmed(long number) implements Answer {}

  /** Reads up to {@code number} must be sent to another leader. */
  public record ReadRejected(long number) implements Answer {}

  /**
   * The table has to become equal to the leader's; {@link Fact.SnapshotInstalled} says when it has.
   */
  public record FetchSnapshot(NodeId leader) implements Answer {}

  /** The range has other owners, who need this table no more: its rows can be deleted. */
  public record OwnershipEnded() implements Answer {}
}
