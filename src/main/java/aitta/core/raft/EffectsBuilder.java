package aitta.core.raft;

import aitta.core.raft.Effects.Answer;
import aitta.core.raft.Effects.OutgoingMessage;
import java.util.ArrayList;
import java.util.List;

/** What a log does because of one fact, while that is being put together. */
final class EffectsBuilder {
  final long nowMillis;

  /** To be sent at once. */
  final List<OutgoingMessage> messages = new ArrayList<>();

  /** To be sent once everything that they may rest on is on disk. */
  final List<OutgoingMessage> replies = new ArrayList<>();

  final List<Entry> decided = new ArrayList<>();
  final List<Answer> answers = new ArrayList<>();

  EffectsBuilder(long nowMillis) {
    this.nowMillis = nowMillis;
  }

  Effects effects(Write write, long wakeAtMillis) {
    return new Effects(write, messages, decided, answers, wakeAtMillis);
  }
}
