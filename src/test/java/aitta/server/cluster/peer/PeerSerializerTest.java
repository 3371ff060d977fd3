package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.Test;

class PeerSerializerTest {
  private final PeerSerializer serializer = new PeerSerializer();
  private final Chunk chunk = new Chunk(new NodeId("n"), 300, 1, 2, Rope.of(new byte[] {7, 8}));
  private final Bundle bundle = new Bundle(List.of(Rope.of(new byte[] {5, 6}), Rope.EMPTY), false);

  @Test
  void messagesAreReadAsTheyWereWritten() {
    for (Object object : List.of(bundle, chunk)) {
      byte[] bytes = serializer.toBinary(object);
      assertThat(serializer.fromBinary(bytes, serializer.manifest(object))).isEqualTo(object);
    }
  }

  @Test
  void decodedMessagesDoNotDependOnAPooledFrameBuffer() {
    for (Object object : List.of(bundle, chunk)) {
      ByteBuffer frame = ByteBuffer.allocateDirect(64).position(3);
      serializer.toBinary(object, frame);
      Object decoded = serializer.fromBinary(frame.flip().position(3), serializer.manifest(object));
      frame.clear().put(new byte[64]);
      assertThat(decoded).isEqualTo(object);
    }
  }

  /** Fails if a release of Pekko starts to reuse the arrays of the frames that it receives. */
  @Test
  void laterFramesDoNotChangeReceivedMessages() {
    Config config =
        ConfigFactory.parseString(
                """
                pekko.loglevel = ERROR
                pekko.actor.provider = remote
                pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
                pekko.remote.artery.large-message-destinations = ["/system/bulk*"]
                """)
            .withFallback(ConfigFactory.load());
    ActorTestKit sender = ActorTestKit.create("sender", config);
    ActorTestKit receiver = ActorTestKit.create("receiver", config);
    try {
      for (String channel : List.of("gate", "bulk")) {
        TestProbe<Object> probe = receiver.createTestProbe(channel);
        String path = ActorRefResolver.get(receiver.system()).toSerializationFormat(probe.ref());
        ActorRef<Object> remote = ActorRefResolver.get(sender.system()).resolveActorRef(path);
        List<Object> sent = new ArrayList<>();
        List<Object> received = new ArrayList<>();
        for (int i = 0; i < 300; i++) { // This is more than Artery's pools hold.
          byte[] bytes = new byte[1_000];
          new Random(i).nextBytes(bytes);
          sent.add(
              channel.equals("gate")
                  ? new Bundle(List.of(Rope.of(bytes)), false)
                  : new Chunk(chunk.from(), i, 0, 1, Rope.of(bytes)));
          remote.tell(sent.get(i));
          received.add(probe.receiveMessage());
        }
        assertThat(received).isEqualTo(sent);
      }
    } finally {
      sender.shutdownTestKit();
      receiver.shutdownTestKit();
    }
  }

  /** The hex strings are a chunk and a bundle in format 1, whose encoding must never change. */
  @Test
  void messageChunksAndBatchesInFormatVersion1CanStillBeDecoded() {
    HexFormat hex = HexFormat.of();
    assertThat(serializer.fromBinary(hex.parseHex("01016eac020102020708"), "c")).isEqualTo(chunk);
    assertThat(serializer.fromBinary(hex.parseHex("010202050600"), "b")).isEqualTo(bundle);
  }

  @Test
  void busySenderAppendsAByteThatOlderReleasesDoNotRead() {
    Bundle busy = new Bundle(bundle.messages(), true);
    assertThat(HexFormat.of().formatHex(serializer.toBinary(busy))).isEqualTo("01020205060001");
    assertThat(serializer.fromBinary(serializer.toBinary(busy), "b")).isEqualTo(busy);
  }

  @Test
  void corruptBytesEitherDecodeOrThrowMalformedException() {
    Random random = new Random(7);
    for (Object object : List.of(bundle, chunk)) {
      byte[] bytes = serializer.toBinary(object);
      String manifest = serializer.manifest(object);
      int required = object == bundle ? bytes.length - 1 : bytes.length;
      for (int length = 0; length < required; length++) {
        byte[] cut = Arrays.copyOf(bytes, length);
        assertThatThrownBy(() -> serializer.fromBinary(cut, manifest))
            .isInstanceOf(MalformedException.class);
      }
      for (int round = 0; round < 200 * bytes.length; round++) {
        byte[] damaged = bytes.clone();
        damaged[round % bytes.length] = (byte) random.nextInt();
        try {
          assertThat(serializer.fromBinary(damaged, manifest)).isNotNull();
        } catch (MalformedException e) {
          assertThat(e.getMessage()).isNotBlank();
        }
      }
    }
  }

  @Test
  void unknownMessagesAreRefused() {
    assertThatThrownBy(() -> serializer.fromBinary(new byte[1], "?"))
        .isInstanceOf(MalformedException.class);
  }
}
