package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChunksTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private final Account storing = new Account("storing", 4L * Chunk.BYTES);
  private final Chunks chunks = new Chunks(storing.newPermit(), 1000);

  private static byte[] message(int length, long seed) {
    byte[] message = new byte[length];
    new Random(seed).nextBytes(message);
    return message;
  }

  private static List<Chunk> cut(NodeId from, long transfer, byte[] message) {
    return Chunks.cut(from, transfer, Rope.of(message));
  }

  @Test
  void messagesOfAnyLengthAreReassembled() {
    for (int length : new int[] {1, Chunk.BYTES - 1, Chunk.BYTES, Chunk.BYTES + 1}) {
      byte[] message = message(length, length);
      List<Chunk> all = cut(A, length, message);
      for (Chunk chunk : all.subList(0, all.size() - 1)) {
        assertThat(chunks.add(chunk, 0)).isNull();
      }
      assertThat(chunks.add(all.get(all.size() - 1), 0)).isEqualTo(Rope.of(message));
    }
  }

  @Test
  void chunksFromDifferentSendersAreNotMixed() {
    byte[] one = message(2 * Chunk.BYTES, 1);
    byte[] two = message(2 * Chunk.BYTES, 2);
    List<Chunk> ofA = cut(A, 7, one);
    List<Chunk> ofB = cut(B, 7, two);
    assertThat(chunks.add(ofA.get(0), 0)).isNull();
    assertThat(chunks.add(ofB.get(0), 0)).isNull();
    assertThat(chunks.add(ofA.get(0), 0)).as("duplicate chunk").isNull();
    assertThat(chunks.add(ofB.get(1), 0)).isEqualTo(Rope.of(two));
    assertThat(chunks.add(ofA.get(1), 0)).isEqualTo(Rope.of(one));
  }

  @Test
  void incompleteMessagesAreEvictedWhenTooOldOrOverTheMemoryLimit() {
    List<Chunk> old = cut(A, 1, message(2 * Chunk.BYTES, 1));
    chunks.add(old.get(0), 0);
    assertThat(chunks.add(old.get(1), 1000)).as("too old").isNull();
    for (int transfer = 10; transfer < 15; transfer++) {
      chunks.add(cut(A, transfer, message(2 * Chunk.BYTES, transfer)).get(0), 3000);
    }
    byte[] newest = message(2 * Chunk.BYTES, 14);
    assertThat(chunks.add(cut(A, 14, newest).get(1), 3000)).isEqualTo(Rope.of(newest));
    byte[] oldest = message(2 * Chunk.BYTES, 10);
    assertThat(chunks.add(cut(A, 10, oldest).get(1), 3000))
        .as("evicted by newer messages")
        .isNull();
  }

  @Test
  void messageArrivesAtAnySpeedWhileItsPiecesKeepComing() {
    byte[] message = message(3 * Chunk.BYTES, 1);
    List<Chunk> pieces = cut(A, 1, message);
    chunks.add(pieces.get(0), 0);
    chunks.add(pieces.get(1), 999);
    assertThat(chunks.add(pieces.get(2), 1998)).isEqualTo(Rope.of(message));
  }

  @Test
  void messageOfADeadSenderSoonYieldsToWorkThatWaitsForItsMemory() {
    chunks.add(cut(A, 1, message(2 * Chunk.BYTES, 1)).get(0), 0);
    Permit large = storing.newPermit();
    large.acquireOrWait(storing.capacity(), () -> {});
    chunks.dropOld(99);
    assertThat(large.isWaiting()).isTrue();

    chunks.dropOld(100);

    assertThat(large.isWaiting()).isFalse();
  }

  @Test
  void messageLargerThanTheAccountArrives() {
    byte[] message = message(9 * Chunk.BYTES, 1);
    Rope whole = null;
    for (Chunk chunk : cut(A, 1, message)) {
      whole = chunks.add(chunk, 0);
    }

    assertThat(whole).isEqualTo(Rope.of(message));
    assertThat(storing.used()).isZero();
  }

  @Test
  void chunksWithInvalidIndexOrCountAreIgnored() {
    Rope bytes = Rope.of(new byte[1]);
    assertThat(chunks.add(new Chunk(A, 1, -1, 2, bytes), 0)).isNull();
    assertThat(chunks.add(new Chunk(A, 1, 2, 2, bytes), 0)).isNull();
    assertThat(chunks.add(new Chunk(A, 1, 0, 0, bytes), 0)).isNull();
    assertThat(chunks.add(new Chunk(A, 1, 0, Chunk.MAX_COUNT + 1, bytes), 0)).isNull();
    chunks.add(new Chunk(A, 2, 0, 2, bytes), 0);
    assertThat(chunks.add(new Chunk(A, 2, 2, 3, bytes), 0)).as("inconsistent chunk count").isNull();
  }
}
