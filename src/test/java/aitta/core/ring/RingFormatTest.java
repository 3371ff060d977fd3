package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.core.ring.RingEntry.State;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class RingFormatTest {
  /**
   * Returns the ring that the sample file encodes. It has uneven weights and unfinished membership
   * changes.
   */
  private static Ring sample() {
    NodeId one = new NodeId("node-1");
    NodeId two = new NodeId("node-2");
    NodeId late = new NodeId("late.one");
    List<RingEntry> members =
        List.of(
            new RingEntry(new RingMember(one, "north", 1), 1, State.PRESENT),
            new RingEntry(new RingMember(two, "south", 0.5), 2, State.REMOVED),
            new RingEntry(new RingMember(late, "south", 100), 70_000, State.PRESENT));
    List<ReplicaSet> lists =
        IntStream.range(0, 16)
            .mapToObj(r -> new ReplicaSet(r, 1 + r * r, r < 8 ? List.of(one, two) : List.of(two)))
            .toList();
    return new Ring(
            "6f1c2a90-ring", 16, 2, PlanEntry.initial(2), members, new ReplicaSets(lists, Set.of()))
        .withReplicaSets(new ReplicaSet(5, 27, List.of(late, one)))
        .withReplicaSets(new ReplicaSet(15, 300, List.of(new NodeId("not-yet-known"))));
  }

  @Test
  void theSampleFileWithAPlanIsReadable() throws IOException {
    Ring planned = sample().withPlan(ReplicationPlan.parse("eu=3,*=1"));
    try (var golden = RingFormatTest.class.getResourceAsStream("ring-with-plan.bin")) {
      byte[] bytes = golden.readAllBytes();
      assertThat(RingFormat.decode(bytes)).isEqualTo(planned).isNotEqualTo(sample());
      assertThat(RingFormat.encode(planned)).isEqualTo(bytes);
    }
  }

  @Test
  void theSampleFileOfFormat1IsReadable() throws IOException {
    try (var golden = RingFormatTest.class.getResourceAsStream("ring-v1.bin")) {
      byte[] bytes = golden.readAllBytes();
      assertThat(RingFormat.decode(bytes)).isEqualTo(sample());
      assertThat(RingFormat.encode(sample())).isEqualTo(bytes);
    }
  }

  @Test
  void ringIsUnchangedAfterEncodingAndDecoding() {
    for (long seed = 0; seed < 30; seed++) {
      RandomGenerator random = RandomMembers.random(seed);
      List<RingMember> members = RandomMembers.wild(1 + random.nextInt(64), random);
      Ring ring =
          Ring.create("ring-" + seed, members, 16 << random.nextInt(7), 1 + random.nextInt(16))
              .withoutMember(members.get(0).id())
              .withLeaving(members.get(members.size() - 1).id())
              .withLeavingByForce(members.get(members.size() / 2).id())
              .withForced(List.of(new ReplicaSet(3, 7, List.of(new NodeId("left")))));
      Ring read = RingFormat.decode(RingFormat.encode(ring));
      assertThat(read).as("seed %d", seed).isEqualTo(ring);
    }
  }

  @Test
  void encodingTakesAboutSevenBytesPerRange() {
    Ring ring = Ring.create("r", RandomMembers.equal(5, 1, RandomMembers.random(1)), 128, 3);
    assertThat(RingFormat.encode(ring)).hasSizeLessThan(128 * 7 + 5 * 50 + 20);
  }

  @Test
  void checksumDetectsEverySingleBitFlip() {
    byte[] bytes = RingFormat.encode(sample());
    for (int bit = 0; bit < bytes.length * 8; bit++) {
      byte[] damaged = bytes.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      assertThatThrownBy(() -> RingFormat.decode(damaged))
          .isInstanceOf(MalformedException.class)
          .hasMessageContaining("checksum");
    }
  }

  @Test
  void decodingRejectsEveryTruncatedRing() {
    byte[] bytes = RingFormat.encode(sample());
    for (int length = 0; length < bytes.length; length++) {
      byte[] torn = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> RingFormat.decode(torn)).isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void invalidRingsWithAValidChecksumAreRefused() {
    byte[] bytes = RingFormat.encode(sample());
    for (int length = 1; length < bytes.length - 4; length++) {
      byte[] cut = signed(Arrays.copyOf(bytes, length));
      assertThatThrownBy(() -> RingFormat.decode(cut)).isInstanceOf(MalformedException.class);
    }
    RandomGenerator random = RandomMembers.random(9);
    for (int i = 0; i < 4_000; i++) {
      byte[] changed = Arrays.copyOf(bytes, bytes.length - 4);
      changed[random.nextInt(changed.length)] = (byte) random.nextInt(256);
      decodesOrSaysWhy(signed(changed));
    }
  }

  private static void decodesOrSaysWhy(byte[] bytes) {
    try {
      assertThat(RingFormat.decode(bytes).ranges()).isPositive();
    } catch (MalformedException refused) {
      assertThat(refused).hasMessageMatching("(?s).{10,}");
    }
  }

  @Test
  void errorMessagesSayWhatIsMalformed() {
    byte[] body =
        Arrays.copyOf(RingFormat.encode(sample()), RingFormat.encode(sample()).length - 4);
    assertRefused(new byte[] {1, 2, 3}, "more than 3 bytes");
    assertThat(RingFormat.decode(signed(Arrays.copyOf(body, body.length + 2))))
        .as("bytes appended by a later version are ignored")
        .isEqualTo(sample());
    assertRefused(signed(Arrays.copyOf(body, body.length - 1)), "truncated input");
    byte[] newer = body.clone();
    newer[0] = 2;
    assertRefused(signed(newer), "format 2 of a ring; this version reads format 1");
    byte[] moreReplicas = body.clone();
    moreReplicas[2 + "6f1c2a90-ring".length() + 1] = 77;
    assertRefused(signed(moreReplicas), "1 to 16, not 77");
    byte[] moreNodes = body.clone();
    moreNodes[2 + "6f1c2a90-ring".length() + 2] = 127;
    assertRefused(signed(moreNodes), "a count of 127");
  }

  private static void assertRefused(byte[] bytes, String reason) {
    assertThatThrownBy(() -> RingFormat.decode(bytes))
        .isInstanceOf(MalformedException.class)
        .hasMessageContaining(reason);
  }

  /** Appends a valid checksum. */
  private static byte[] signed(byte[] body) {
    CRC32C crc = new CRC32C();
    crc.update(body);
    return ByteBuffer.allocate(body.length + 4).put(body).putInt((int) crc.getValue()).array();
  }
}
