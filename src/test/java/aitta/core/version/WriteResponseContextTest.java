package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.ContextTokens.InvalidContextException;
import aitta.testing.TestLimits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Checks that the context returned by a write covers what the client has seen, and nothing else.
 */
class WriteResponseContextTest {
  private static final Key KEY = Key.of("b", "k");
  private final ContextTokens tokens =
      new ContextTokens(List.of(new byte[16]), TestLimits.CONTEXT_CHARACTERS);
  private final SingleKeyCoordinator a = new SingleKeyCoordinator(0xa0000);
  private final SingleKeyCoordinator b = new SingleKeyCoordinator(0xb0000);

  @Test
  void writeThatLeavesNoSiblingsReturnsACausalContextCoveringAllReplacedVersions() {
    a.put("one", ClientContext.NOTHING);
    a.put("two", ClientContext.NOTHING);
    ClientContext seen = a.put("both", a.siblings.seen());
    assertThat(seen).isEqualTo(a.siblings.seen());
    assertThat(seen.context().size()).isEqualTo(1);
  }

  @Test
  void returnedCausalContextExcludesSiblingsThatTheClientHasNotSeen() {
    ClientContext first = a.put("one", ClientContext.NOTHING);
    ClientContext second = a.put("two", ClientContext.NOTHING);
    assertThat(second.context()).isEqualTo(Context.ofDot(a.last()));
    a.put("three", second);
    assertThat(a.values()).isEqualTo("one three");
    assertThat(first.context().covers(a.last())).isFalse();
  }

  @Test
  void contextDoesNotCoverAnotherClientsLaterOverwrite() {
    a.put("mine", ClientContext.NOTHING);
    Dot mine = a.last();
    a.put("theirs", a.siblings.seen());
    ClientContext seen = a.siblings.seenByWriterOf(mine, Context.EMPTY);
    assertThat(seen.context()).isEqualTo(Context.ofDot(mine));
    a.put("mine again", seen);
    assertThat(a.values()).isEqualTo("theirs mine again");
  }

  @Test
  void returnedCausalContextExcludesUnseenSiblingsEvenIfTheWriteLosesByTimestamp() {
    a.put("unseen", ClientContext.NOTHING);
    b.putLatest("newer", ClientContext.NOTHING, 20);
    a.receives(b.siblings);
    ClientContext seen = a.putLatest("beaten", ClientContext.NOTHING, 10);
    assertThat(seen.context()).isEqualTo(Context.ofDot(a.last()));
    assertThat(seen.timestamp()).as("a later write is newer").isGreaterThanOrEqualTo(20);
    a.putLatest("again", seen, HybridTime.next(seen.timestamp(), 0));
    assertThat(a.values()).isEqualTo("unseen again");
  }

  @Test
  void twoClientsThatInterleaveNeverSeeMoreThanTwoSiblings() {
    ClientContext left = ClientContext.NOTHING;
    ClientContext right = ClientContext.NOTHING;
    for (int i = 0; i < 100; i++) {
      left = a.put("left " + i, left);
      right = a.put("right " + i, right);
      assertThat(a.siblings.versions()).hasSize(2);
    }
    assertThat(a.values()).isEqualTo("left 99 right 99");
  }

  @Test
  void twoClientsCreateAtMostTwoSiblingsWithThreeCoordinatorsAndDelayedMessages()
      throws InvalidContextException {
    List<SingleKeyCoordinator> all = List.of(a, b, new SingleKeyCoordinator(0xc0000));
    for (long seed = 1; seed <= 50; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      all.forEach(one -> one.siblings = Siblings.EMPTY);
      List<ClientContext> clients =
          new ArrayList<>(List.of(ClientContext.NOTHING, ClientContext.NOTHING));
      Deque<Siblings> late = new ArrayDeque<>();
      for (int i = 0; i < 200; i++) {
        int client = random.nextInt(2);
        SingleKeyCoordinator at = all.get(random.nextInt(3));
        ClientContext seen = at.put("value", clients.get(client));
        clients.set(client, tokens.decode(KEY, tokens.encode(KEY, seen)));
        late.add(at.siblings);
        all.get(random.nextInt(3)).receives(late.peek());
        if (late.size() > 6) {
          Siblings old = late.poll();
          all.forEach(one -> one.receives(old));
        }
        all.forEach(one -> assertThat(one.siblings.versions()).hasSizeLessThanOrEqualTo(2));
      }
    }
  }

  @Test
  void contextTokensStaySmallWhenClientsAlternateBetweenPartitionedCoordinators() {
    List<ClientContext> clients =
        new ArrayList<>(List.of(ClientContext.NOTHING, ClientContext.NOTHING));
    for (int i = 0; i < 4_000; i++) {
      int client = i / 2 % 2;
      clients.set(client, (i % 2 == 0 ? a : b).put("value", clients.get(client)));
    }
    ClientContext seen = a.siblings.seen();
    assertThat(tokens.encode(KEY, seen).length()).isLessThan(1024);
    assertThat(a.siblings.versions()).allMatch(version -> seen.context().covers(version.dot()));
    a.receives(b.siblings);
    assertThat(a.siblings.versions()).hasSize(2);
    assertThat(a.siblings.context().size()).isEqualTo(2);
  }

  @Test
  void contextTokensStaySmallAfterTenThousandInterleavedWritesThroughThreeCoordinators()
      throws InvalidContextException {
    List<SingleKeyCoordinator> all = List.of(a, b, new SingleKeyCoordinator(0xc0000));
    List<ClientContext> clients =
        new ArrayList<>(List.of(ClientContext.NOTHING, ClientContext.NOTHING));
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 10_000; i++) {
      SingleKeyCoordinator at = all.get(random.nextInt(3)).skip(random.nextInt(1000));
      int client = i % 2;
      String token = tokens.encode(KEY, at.put("value", clients.get(client)));
      assertThat(token.length()).as("after %d writes", i).isLessThan(1024);
      clients.set(client, tokens.decode(KEY, token));
      all.forEach(one -> one.receives(at.siblings));
    }
    assertThat(a.siblings.versions()).hasSize(2);
    assertThat(tokens.encode(KEY, a.siblings.seen()).length()).isLessThan(128);
  }
}
