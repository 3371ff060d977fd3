package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerFormatTest {
  private final Map<String, Envelope> samples = MessageSamples.envelopes();

  @Test
  void everyMessageTypeSurvivesEncodingAndDecoding() {
    samples.forEach((name, sent) ->
        assertThat(PeerFormat.decode(PeerFormat.encode(sent)))
            .as(name)
            .usingRecursiveComparison(MessageSamples.byContent())
            .isEqualTo(sent));
  }

  @Test
  void timesOfTheLeaderAccompanyEveryKindOfOutcome() {
    for (Envelope sample : samples.values()) {
      if (sample.message() instanceof PeerMessage.Forwarded plain) {
        PeerMessage timed = new PeerMessage.Forwarded(plain.id(), plain.outcome(), 300_000, 7);
        Envelope sent = new Envelope(sample.from(), 9, 1, 0, timed);
        assertThat(PeerFormat.decode(PeerFormat.encode(sent)))
            .usingRecursiveComparison(MessageSamples.byContent())
            .isEqualTo(sent);
      }
    }
  }

  @Test
  void forwardedWriteRequestSurvivesEncodingAndDecoding() {
    Request.Write write = MessageSamples.writeWithContent();
    Envelope envelope =
        new Envelope(
            new NodeId("n"),
            9,
            1,
            2,
            new EventualMessage.Forward(3, write, 1500, ClientContext.NOTHING));
    Envelope back = PeerFormat.decode(PeerFormat.encode(envelope));
    assertThat(((EventualMessage.Forward) back.message()).write())
        .usingRecursiveComparison(MessageSamples.byContent())
        .isEqualTo(write);
  }

  @Test
  void testSamplesCoverEveryMessageTypeAndRequestOutcome() {
    Set<Class<?>> seen = new HashSet<>();
    for (Envelope envelope : samples.values()) {
      seen.add(envelope.message().getClass());
      if (envelope.message() instanceof PeerMessage.Forwarded forwarded) {
        seen.add(forwarded.outcome().getClass());
      }
    }
    Set<Class<?>> all = new HashSet<>();
    leaves(PeerMessage.class, all);
    leaves(Outcome.class, all);
    all.remove(PeerMessage.Unreadable.class); // a local placeholder that is never sent
    all.remove(Outcome.Failed.class); // sent as a refusal
    all.remove(Outcome.QuotaReached.class); // produced by the node of the client
    assertThat(seen).isEqualTo(all);
  }

  private static void leaves(Class<?> type, Set<Class<?>> into) {
    if (type.isSealed()) {
      Arrays.stream(type.getPermittedSubclasses()).forEach(sub -> leaves(sub, into));
    } else {
      into.add(type);
    }
  }

  @Test
  void messageOfUnknownTypeDecodesToAnErrorThatKeepsTheRequestId() {
    byte[] request = PeerFormat.encode(samples.get("fetch"));
    byte[] reply = PeerFormat.encode(samples.get("full"));
    byte[] cold = PeerFormat.encode(samples.get("ask"));
    // Find the offset of the kind byte. This sample has no fields, so it ends with the kind byte
    // and a one-byte request id.
    int kindAt = PeerFormat.encode(samples.get("go-on")).length - 2;
    request[kindAt] = 63;
    reply[kindAt] = 127;
    cold[kindAt + 6] = 'x'; // corrupts the type name
    PeerMessage decodedRequest = PeerFormat.decode(request).message();
    PeerMessage decodedResponse = PeerFormat.decode(reply).message();
    assertThat(decodedRequest).isInstanceOf(PeerMessage.Unreadable.class);
    assertThat(decodedRequest.id()).isEqualTo(samples.get("fetch").message().id());
    assertThat(decodedResponse)
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            one -> assertThat(one.reason()).isEqualTo(PeerMessage.Reason.NOT_UNDERSTOOD));
    assertThat(decodedResponse.id()).isEqualTo(samples.get("full").message().id());
    assertThat(PeerFormat.decode(cold).message()).isInstanceOf(PeerMessage.Unreadable.class);
  }

  /**
   * Decoding corrupt bytes may throw only MalformedException, and any message that decodes can be
   * encoded again.
   */
  @Test
  void corruptBytesEitherDecodeOrThrowMalformedException() {
    Random random = new Random(20261122);
    samples.forEach((name, envelope) -> {
      byte[] bytes = PeerFormat.encode(envelope);
      for (int round = 0; round < 2 * bytes.length; round++) {
        byte[] damaged = bytes.clone();
        damaged[round % bytes.length] = (byte) random.nextInt();
        try {
          Envelope read = PeerFormat.decode(damaged);
          if (!(read.message() instanceof PeerMessage.Unreadable)) {
            PeerFormat.encode(read);
          }
        } catch (MalformedException e) {
          assertThat(e.getMessage()).as(name).isNotBlank();
        }
      }
    });
  }

  /** The samples are messages in format 2. Changing their bytes requires a new format version. */
  @Test
  void storedSampleBytesDecodeToTheExpectedMessages() throws IOException {
    Map<String, Envelope> read = new LinkedHashMap<>();
    golden().forEach((name, bytes) -> read.put(name, PeerFormat.decode(bytes)));
    assertThat(read).usingRecursiveComparison(MessageSamples.byContent()).isEqualTo(samples);
  }

  @Test
  void messageInAnUnknownFormatIsRejected() {
    byte[] bytes = PeerFormat.encode(samples.get("go-on"));
    bytes[0] = 3;
    assertThatThrownBy(() -> PeerFormat.decode(bytes))
        .isInstanceOf(MalformedException.class)
        .hasMessageContainingAll("format 3", "reads format 2");
  }

  private static Map<String, byte[]> golden() throws IOException {
    Map<String, byte[]> all = golden("messages-2.txt");
    all.putAll(golden("messages-2-strict-listing.txt"));
    all.putAll(golden("messages-2-since-1.1.0.txt"));
    all.putAll(golden("messages-2-tenant.txt"));
    all.keySet().removeAll(List.of("fetch-caught-up", "caught-up")); // Only release 1.x used them.
    return all;
  }

  private static Map<String, byte[]> golden(String file) throws IOException {
    try (InputStream in = PeerFormatTest.class.getResourceAsStream(file)) {
      Map<String, byte[]> golden = new LinkedHashMap<>();
      for (String line : new String(in.readAllBytes(), StandardCharsets.US_ASCII).split("\n")) {
        String[] parts = line.split(" ");
        golden.put(parts[0], HexFormat.of().parseHex(parts[1]));
      }
      return golden;
    }
  }
}
