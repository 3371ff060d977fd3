package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.HistoryRound;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.core.request.Request.Supersedes;
import aitta.core.version.ContextTokens.InvalidContextException;
import aitta.server.eventual.replica.ReplicaWriter;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.testing.TestLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that context tokens stay small, regardless of how many writers a key has had. */
class AbbreviatedContextTest {
  private static final Key KEY = Key.of("bucket", "key");
  private static final List<NodeId> OWNERS =
      List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));
  private static final int RESTARTS = 1000;

  /** The maximum token length that the HTTP API documents. */
  private static final int MAX_TOKEN_LENGTH = 760;

  private final ContextTokens tokens =
      new ContextTokens(List.of(new byte[16]), TestLimits.CONTEXT_CHARACTERS);

  /**
   * Returns the state of a key that {@code writers} different writers have each overwritten once.
   */
  private static Siblings overwrittenBy(int writers) {
    Siblings siblings = Siblings.EMPTY;
    for (int i = 1; i <= writers; i++) {
      siblings = siblings.write(siblings.context(), version(i, 1, i));
    }
    return siblings;
  }

  private static Version version(long writer, long counter, long timestamp) {
    return SingleKeyCoordinator.version(new Dot(writer, counter), timestamp, false, "value");
  }

  @Test
  void versionVectorSentToClientsIsShortenedOnlyAboveTheEntryLimit() {
    Siblings atLimit = overwrittenBy(ClientContext.MAX_ENTRIES);
    assertThat(atLimit.seen())
        .isEqualTo(new ClientContext(atLimit.context(), ClientContext.MAX_ENTRIES));
    int writers = ClientContext.MAX_ENTRIES + 1;
    assertThat(overwrittenBy(writers).seen())
        .isEqualTo(new ClientContext(Context.upTo(writers, 1), writers, true));
  }

  @Test
  void contextTokenWithTheMaximumNumberOfEntriesFitsTheDocumentedLength() {
    Context context = Context.EMPTY;
    for (int writer = 1; writer <= ClientContext.MAX_ENTRIES; writer++) {
      context = context.join(Context.upTo(writer, Long.MAX_VALUE));
    }
    assertThat(tokens.encode(KEY, ClientContext.of(context)))
        .hasSizeLessThanOrEqualTo(MAX_TOKEN_LENGTH);
  }

  @Test
  void shortenedVersionVectorKeepsOnlyTheWritersOfCurrentSiblings() {
    Siblings siblings =
        overwrittenBy(50)
            .write(Context.EMPTY, version(100, 3, 70))
            .write(Context.EMPTY, version(100, 7, 71))
            .write(Context.EMPTY, Version.tombstone(new Dot(101, 2), 60, false));
    Context present = Context.upTo(50, 1).join(Context.upTo(100, 7)).join(Context.upTo(101, 2));
    assertThat(siblings.seen()).isEqualTo(new ClientContext(present, 71, true));
  }

  @Test
  void writeReturnsTheSameCausalContextAsAReadIfThereAreNoSiblings() {
    Siblings before = overwrittenBy(50);
    Version written = version(100, 3, 70);
    Siblings after = before.write(before.context(), written);
    assertThat(after.seenByWriterOf(written.dot(), before.context()))
        .isEqualTo(new ClientContext(Context.upTo(100, 3), 70, true));
  }

  @Test
  void causalContextReturnedByAWriteExcludesAConcurrentSiblingFromTheSameCoordinator() {
    Siblings before = overwrittenBy(50);
    Version written = version(100, 7, 71);
    Siblings after = before.write(before.context(), version(100, 3, 70));
    assertThat(
            after.write(before.context(), written).seenByWriterOf(written.dot(), before.context()))
        .isEqualTo(new ClientContext(Context.ofDot(written.dot()), 71, true));
  }

  @Test
  void concurrentWriteReturnsTheFullVersionVectorWhileTheKeyHasFewWriters() {
    Context superseded = overwrittenBy(2 * OWNERS.size()).context();
    for (int i = 0; i < 60; i++) {
      superseded = superseded.with(new Dot(1 + i % OWNERS.size(), 2 + i));
    }
    Version written = version(1, 100, 2);
    Siblings after = Siblings.of(version(4, 2, 1)).write(superseded, written);
    assertThat(after.seenByWriterOf(written.dot(), superseded))
        .isEqualTo(new ClientContext(superseded.withSingleDotsLimitedTo(8).with(written.dot()), 2));
  }

  /**
   * The owners restart one at a time. Each restarted owner has missed the previous write and
   * coordinates the next write. The client sends the context token from either the previous write
   * or a read.
   */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aThousandNodeRestartsCauseNeitherLargeContextTokensNorFalseSiblings(boolean readsFirst)
      throws InvalidContextException {
    SplittableRandom random = new SplittableRandom(1);
    List<Siblings> held = new ArrayList<>(Collections.nCopies(OWNERS.size(), Siblings.EMPTY));
    List<Dot> written = new ArrayList<>();
    String token = tokens.encode(KEY, ClientContext.NOTHING);
    int longest = 0;
    Siblings last = Siblings.EMPTY;
    for (int restart = 0; restart < RESTARTS; restart++) {
      int self = restart % OWNERS.size();
      ReplicaWriter writer =
          new ReplicaWriter(new SiblingLimits(100, 1 << 20), () -> Dot.drawWriter(random));
      Request.Write write = write(withHistory(tokens.decode(KEY, token), self, held));
      Siblings current = held.get(self);
      AssignedVersion version =
          (AssignedVersion) writer.prepare(current, current, write, ClientContext.NOTHING, 0, 1);
      last = current.join(version.siblings());
      assertThat(last.versions()).as("after restart %d", restart).hasSize(1);
      written.add(version.dot());

      int other = (self + 2) % OWNERS.size(); // The next coordinator misses this write.
      held.set(self, last);
      held.set(other, held.get(other).join(last));
      token =
          tokens.encode(
              KEY,
              readsFirst
                  ? held.get(other).seen()
                  : last.seenByWriterOf(version.dot(), version.superseded()));
      longest = Math.max(longest, token.length());
    }
    assertThat(longest).isLessThanOrEqualTo(MAX_TOKEN_LENGTH);
    assertThat(written)
        .as("the stored context is never truncated")
        .allMatch(last.context()::covers);
    assertThat(last.context().size()).isEqualTo(RESTARTS);
    int storedBytes = SiblingsFormat.encode(last).length;
    assertThat(storedBytes).isLessThan(10 * RESTARTS);
    System.out.printf(
        "after %d restarts: token of %d characters (longest: %d), %d stored bytes%n",
        RESTARTS, token.length(), longest, storedBytes);
  }

  private static ClientContext withHistory(ClientContext seen, int self, List<Siblings> held) {
    if (!seen.abbreviated()) {
      return seen;
    }
    HistoryRound round = new HistoryRound(seen, OWNERS.get(self), OWNERS);
    while (!round.isDone()) {
      round
          .nextTargets()
          .forEach(owner -> round.replied(owner, held.get(OWNERS.indexOf(owner)).digest()));
    }
    return round.context();
  }

  private static Request.Write write(ClientContext seen) {
    return new Request.Write(
        KEY,
        new Request.Content(new byte[1], Version.DEFAULT_TYPE, "", 0),
        new Supersedes.Exactly(seen),
        null,
        ConsistencyLevel.QUORUM,
        false,
        false,
        Duration.ofSeconds(1));
  }
}
