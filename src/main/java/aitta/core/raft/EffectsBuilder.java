package aitta.core.raft;

import aitta.core.raft.Effects.Notification;
import aitta.core.raft.Effects.OutgoingMessage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the {@link Effects} of one {@link Fact} while the protocol processes it. */
final class EffectsBuilder {
  final long nowMillis;

  /** Messages that are sent immediately. */
  final List<OutgoingMessage> messages = new ArrayList<>();

  /** Messages that are sent only after all pending state is on disk. */
  final List<OutgoingMessage> deferred = new ArrayList<>();

  final List<Entry> committed = new ArrayList<>();
  final List<Notification> notifications = new ArrayList<>();

  EffectsBuilder(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  Effects effects(@Nullable Write write, long wakeAtMillis) {
    return new Effects(write, messages, committed, notifications, wakeAtMillis);
  }
}
