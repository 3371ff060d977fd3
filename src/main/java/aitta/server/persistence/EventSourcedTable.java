package aitta.server.persistence;

import aitta.core.codec.MalformedException;
import aitta.core.model.Invariant;
import aitta.server.persistence.journal.OfflineJournal;
import aitta.server.persistence.journal.segment.JournalCorruptException;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.EventRejectedException;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.jspecify.annotations.Nullable;

/**
 * The RocksDB table of an event-sourced actor, which holds the part of its state that does not fit
 * into memory and serves as its snapshot. Only that actor uses this object.
 *
 * <p>Pekko calls the event handler before the journal has confirmed the event. The handler
 * therefore only {@linkplain #stage stages} the rows that it derives, and the actor {@linkplain
 * #commit commits} them in {@code thenRun}. During replay, each event is committed at once. Every
 * commit stores the actor's in-memory state and the event's sequence number with the rows.
 *
 * @param <S> the actor's in-memory state
 */
public final class EventSourcedTable<S> {
  /**
   * The id of the Pekko snapshot plugin that returns a table's last committed state as the actor's
   * snapshot.
   */
  public static final String SNAPSHOT_PLUGIN = "aitta.state-snapshots";

  /** The pause before an actor restarts, or retries a commit that found the disk full. */
  public static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /** The supervisor strategy for failures of the journal and the table. */
  public static final BackoffSupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(RETRY_DELAY, RETRY_DELAY, 0);

  private final TableId id;
  private final RowStore store;
  private final Function<S, byte[]> encode;
  // The list is reused. A discarded one in the old generation would keep its values from being
  // collected young, so that large writes would cause full garbage collections.
  private final List<RowChange> staged = new ArrayList<>();
  private long committedSeqNr;
  private long handledSeqNr;
  private long gapEnd; // The last event of the first gap that the replay has passed, or 0.
  private boolean isReplaying = true;
  private @Nullable RuntimeException failure;

  /**
   * Creates the table of one actor.
   *
   * @param encode serializes the in-memory state to at most {@link TableMark#MAX_NOTE_BYTES} bytes
   */
  public EventSourcedTable(TableId id, RowStore store, Function<S, byte[]> encode) {
    this.id = id;
    this.store = store;
    this.encode = encode;
  }

  /**
   * Restarts an actor when its table fails, the journal rejects an event, or an invariant is
   * violated. For other failures of the journal, the actor passes {@link #RESTART} to its
   * superclass constructor.
   */
  public static <C> Behavior<C> supervise(Behavior<C> actor) {
    Behavior<C> supervised = actor;
    for (Class<? extends RuntimeException> failure :
        List.of(StorageException.class, EventRejectedException.class, Invariant.Violation.class)) {
      supervised = Behaviors.supervise(supervised).onFailure(failure, RESTART);
    }
    return supervised;
  }

  /** Returns the adapter that restores the in-memory state from the table's last commit. */
  public SnapshotAdapter<S> snapshotAdapter(Function<byte[], S> decode, S empty) {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(S state) {
        return new TableMark(committedSeqNr, encode.apply(state));
      }

      @Override
      public S fromJournal(Object snapshot) {
        TableMark mark = (TableMark) snapshot;
        committedSeqNr = mark.seqNr();
        handledSeqNr = mark.seqNr();
        try {
          return decode.apply(mark.note());
        } catch (MalformedException e) {
          failure = e;
          return empty;
        }
      }
    };
  }

  /**
   * Wraps the actor's event handler, to number the events and to commit replayed ones.
   *
   * <p>If a replayed event fails, the remaining ones are skipped and {@link #finishReplay} throws.
   * Throwing at once would restart the actor while the journal still sends events, and the
   * restarted actor could mistake them for its own replay.
   *
   * @param journalSeqNr the actor's {@code lastSequenceNumber}
   * @param behindGap receives the events that follow a gap, instead of {@code handler}
   */
  public <E> EventHandler<S, E> wrap(
      EventHandler<S, E> handler, LongSupplier journalSeqNr, Consumer<E> behindGap) {
    return (state, event) -> {
      if (failure != null) {
        return state;
      }
      try {
        if (isReplaying && journalSeqNr.getAsLong() != handledSeqNr + 1) {
          gapEnd = gapEnd == 0 ? journalSeqNr.getAsLong() - 1 : gapEnd;
          behindGap.accept(event);
          return state;
        }
        handledSeqNr++;
        S next = handler.apply(state, event);
        if (isReplaying) {
          commit(next);
        }
        return next;
      } catch (StorageException | MalformedException e) {
        failure = e;
        if (!isReplaying) {
          throw new StorageException("cannot apply an event to " + id + ": " + e.getMessage(), e);
        }
        return state;
      }
    };
  }

  /**
   * Ends the replay. The actor calls this when it receives {@code RecoveryCompleted}.
   *
   * @param journalSeqNr the actor's {@code lastSequenceNumber}
   * @throws RuntimeException if the snapshot or an event could not be applied, or events are
   *     missing; {@link Damage} tells whether a restart can help
   */
  public void finishReplay(long journalSeqNr) {
    if (failure != null) {
      throw failure;
    }
    if (committedSeqNr != journalSeqNr) {
      throw new JournalCorruptException(id.persistenceId(), committedSeqNr, journalSeqNr);
    }
    isReplaying = false;
  }

  /**
   * Applies the remaining journal events to the table without running an actor. This is used to
   * export the data of a stopped node. The replay stops at a gap in the sequence numbers, because
   * the events after the gap belong to a table that was dropped.
   */
  public <E> void replay(
      OfflineJournal journal, S restored, Class<E> type, EventHandler<S, E> handler)
      throws InterruptedException {
    AtomicReference<S> state = new AtomicReference<>(restored);
    committedSeqNr = mark().seqNr();
    journal.replay(
        id.persistenceId(),
        committedSeqNr + 1,
        (seqNr, event) -> {
          if (seqNr != committedSeqNr + 1) {
            return false;
          }
          handledSeqNr = seqNr;
          state.set(handler.apply(state.get(), type.cast(event)));
          commit(Objects.requireNonNull(state.get()));
          return true;
        });
  }

  /** Returns the sequence number and the encoded state of the table's last commit. */
  public TableMark mark() {
    return store.mark(id).orElse(TableMark.NONE);
  }

  /** Adds a row change to the next commit. The change is not visible to reads until that commit. */
  public void stage(RowChange change) {
    staged.add(change);
  }

  /** Returns whether the event handler has seen events that are not committed yet. */
  public boolean hasUncommittedEvents() {
    return handledSeqNr > committedSeqNr;
  }

  /**
   * Writes the staged rows atomically. The journal must have confirmed all their events.
   *
   * @throws aitta.server.persistence.state.table.DiskFullException if the disk is full; the rows
   *     stay staged, and the call can be repeated
   */
  public void commit(S state) {
    store.apply(id, handledSeqNr, List.copyOf(staged), encode.apply(state));
    staged.clear();
    committedSeqNr = handledSeqNr;
  }

  /** Writes the staged rows and the state outside of any event, while no actor uses the table. */
  public void repair(long seqNr, S state) {
    store.repair(id, new TableMark(seqNr, encode.apply(state)), List.copyOf(staged));
    staged.clear();
  }

  /**
   * Returns the last of the missing or malformed events at which the replay has failed, or 0 if it
   * has failed for another reason.
   */
  public long lastMissingEvent(Throwable signalled) {
    if (!isReplaying || failure != null || gapEnd > 0) {
      return gapEnd;
    }
    for (Throwable cause = signalled; cause != null; cause = cause.getCause()) {
      if (cause instanceof JournalCorruptException gap) {
        return gap.lastMissing();
      } else if (cause instanceof MalformedException) {
        return committedSeqNr + 1;
      }
    }
    return 0;
  }

  /** Discards the staged rows and prepares for another replay, when the actor restarts. */
  public void reset() {
    staged.clear();
    committedSeqNr = 0;
    handledSeqNr = 0;
    gapEnd = 0;
    isReplaying = true;
    failure = null;
  }

  /** Returns why the last event could not be applied, or null if it could. */
  public @Nullable RuntimeException failure() {
    return failure;
  }

  /** Returns the sequence number of the last committed event, or 0 if there is none. */
  public long seqNr() {
    return committedSeqNr;
  }

  /** Returns the sequence number of the event that the event handler is handling. */
  public long currentSeqNr() {
    return handledSeqNr;
  }

  public boolean isReplaying() {
    return isReplaying;
  }

  /** Returns the committed value of a row, or null if there is none. */
  public byte @Nullable [] get(byte[] row) {
    return store.get(id, row);
  }

  public TableId id() {
    return id;
  }

  public RowStore store() {
    return store;
  }
}
