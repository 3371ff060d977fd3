package aitta.server.node;

import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.table.TableId;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessages;
import org.apache.pekko.persistence.JournalProtocol.ReplayMessagesFailure;
import org.apache.pekko.persistence.Persistence;

/** A journal plugin that delegates to the real journal, but can delay or fail selected replays. */
public final class HeldJournal extends AbstractActor {
  /** Holds back the replays of all tables of one kind until {@code released} completes. */
  static final class Hold extends Setup {
    final CompletableFuture<Void> released = new CompletableFuture<>();
    volatile boolean isFailing; // If true, held replays fail instead of waiting.
    private final byte kind;

    Hold(byte kind) {
      this.kind = kind;
    }
  }

  private final ActorRef journal;
  private final Hold hold;

  public HeldJournal() {
    journal =
        Persistence.get(getContext().getSystem())
            .journalFor(JournalMonitor.PLUGIN_ID, ConfigFactory.empty());
    hold = getContext().getSystem().settings().setup().get(Hold.class).orElseThrow();
  }

  @Override
  public Receive createReceive() {
    return receiveBuilder()
        .match(ReplayMessages.class, this::isHeld, this::onHeld)
        .matchAny(message -> journal.forward(message, getContext()))
        .build();
  }

  private boolean isHeld(ReplayMessages replay) {
    return TableId.parse(replay.persistenceId()).kind() == hold.kind;
  }

  private void onHeld(ReplayMessages replay) {
    ActorRef sender = getSender();
    if (hold.isFailing && !hold.released.isDone()) {
      replay.persistentActor().tell(new ReplayMessagesFailure(new IOException("busy")), getSelf());
    } else {
      hold.released.thenRun(() -> journal.tell(replay, sender));
    }
  }
}
