package aitta.cli.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.cli.load.LoadProtocol.Http;
import aitta.cli.load.LoadProtocol.Redis;
import aitta.cli.load.LoadProtocol.Response;
import aitta.cli.load.OperationMix.Operation;
import aitta.cli.load.OperationMix.Verdict;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.apache.commons.io.function.Uncheck;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadPartsTest {
  private static final LoadPlan PLAN = TestPlans.of("redis://node:1", "--token secret");
  private static final TestValues VALUES = new TestValues(PLAN.valueBytes);

  @Test
  void zipfKeyGeneratorFollowsTheZipfDistribution() {
    int keys = 1_000;
    int draws = 400_000;
    KeyChooser chooser = KeyChooser.zipf(keys, 0.99);
    SplittableRandom random = new SplittableRandom(7);
    int[] drawn = new int[keys];
    for (int i = 0; i < draws; i++) {
      drawn[chooser.next(random)]++;
    }
    double all = 0;
    for (int i = 1; i <= keys; i++) {
      all += Math.pow(i, -0.99);
    }
    assertThat(drawn[0]).isCloseTo((int) (draws / all), Percentage.withPercentage(5));
    int hundred = Arrays.stream(drawn, 0, 100).sum();
    double expected = 0;
    for (int i = 1; i <= 100; i++) {
      expected += Math.pow(i, -0.99) / all;
    }
    assertThat(hundred / (double) draws).isBetween(expected - 0.05, expected + 0.05);
    assertThat(drawn[keys - 1]).isLessThan(drawn[0] / 100);
  }

  @Test
  void uniformKeyGeneratorPicksAllKeysAboutEquallyOften() {
    SplittableRandom random = new SplittableRandom(7);
    int[] drawn = new int[10];
    KeyChooser chooser = KeyChooser.uniform(10);
    for (int i = 0; i < 100_000; i++) {
      drawn[chooser.next(random)]++;
    }
    assertThat(Arrays.stream(drawn)).allMatch(count -> count > 9_000 && count < 11_000);
  }

  @Test
  void corruptionOfAnyByteOfAValueIsDetected() {
    byte[] value = TestPlans.value(100, 42, 7);
    assertThat(TestValues.isIntact(value, 42)).isTrue();
    assertThat(TestValues.isIntact(value, 43)).isFalse();
    assertThat(TestValues.isIntact(Arrays.copyOf(value, 99), 42)).isFalse();
    assertThat(TestValues.numberOf(value)).isEqualTo(7);
    for (int i = 0; i < value.length; i++) {
      byte[] changed = value.clone();
      changed[i] ^= 4;
      assertThat(TestValues.isIntact(changed, 42)).isFalse();
    }
  }

  @Test
  void httpResponseIsParsedWhenSplitAtAnyByte() {
    byte[] whole =
        ascii("HTTP/1.1 200 OK\r\nX: y\r\nCONTENT-Length: 5\r\nConnection: close\r\n\r\nhello");
    for (int cut = 1; cut < whole.length; cut++) {
      Response response = parse(http(), whole, cut);
      assertThat(response.status()).isEqualTo(200);
      assertThat(response.closes()).isTrue();
      assertThat(response.body()).asString().isEqualTo("hello");
    }
  }

  @Test
  void redisReplyIsParsedWhenSplitAtAnyByte() {
    Map<String, Integer> replies =
        Map.of("+OK\r\n", 204, "$-1\r\n", 404, "$4\r\nr\r\ny\r\n", 200, "-TRYAGAIN x\r\n", 503);
    replies.forEach((reply, status) -> {
      byte[] whole = ascii("+OK\r\n+OK\r\n" + reply);
      for (int cut = 1; cut < whole.length; cut++) {
        Response response = parse(redis(), whole, cut);
        assertThat(response.status()).isEqualTo(status);
        assertThat(response.body()).asString().isEqualTo(status == 200 ? "r\r\ny" : "");
      }
    });
  }

  @Test
  void authenticationFailureIncludesTheRedisErrorText() {
    assertThatThrownBy(() -> parse(redis(), ascii("-WRONGPASS no such token\r\n"), 0))
        .hasRootCauseMessage("the node rejected AUTH or SELECT: -WRONGPASS no such token");
  }

  @Test
  void malformedOrUnsupportedHttpResponsesAreRejected() {
    for (String response :
        List.of(
            "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n",
            "ICY 200 whatever there is\r\n\r\n",
            "HTTP/1.1 204 No Content\r\n\r\nmore",
            "HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n")) {
      assertThatThrownBy(() -> parse(http(), ascii(response), 0))
          .as(response)
          .isInstanceOf(UncheckedIOException.class);
    }
  }

  @Test
  void serverProcessesAreFoundByTheirListeningPorts(@TempDir Path proc) throws Exception {
    Files.createDirectories(proc.resolve("net"));
    Files.writeString(
        proc.resolve("net/tcp"),
        "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt uid timeout inode\n"
            + "   0: 0100007F:1F90 00000000:0000 0A 0:0 00:0 0 0 0 111 1\n"
            + "   1: 0100007F:1F91 0100007F:1F90 01 0:0 00:0 0 0 0 222 1\n");
    for (long pid : new long[] {10, 11}) {
      Path files = Files.createDirectories(proc.resolve(pid + "/fd"));
      Files.createSymbolicLink(
          files.resolve("3"), Path.of(pid == 10 ? "socket:[111]" : "socket:[222]"));
      Files.writeString(
          proc.resolve(pid + "/stat"),
          pid + " (a (b) c) S 1 1 1 0 -1 0 0 0 0 0 150 50 0 0 20 0 1 0 1 1 1 1\n");
      Files.writeString(proc.resolve(pid + "/io"), "rchar: 1\nwrite_bytes: 4096\n");
    }
    ServerCpu servers =
        ServerCpu.of(
            proc,
            List.of(URI.create("http://127.0.0.1:8080"), URI.create("http://127.0.0.1:8081")));
    assertThat(servers.read()).containsOnlyKeys(10L);
    assertThat(servers.read().get(10L)).isEqualTo(new ServerCpu.ResourceUsage(1.5, 0.5, 4096));
  }

  private static LoadProtocol http() {
    return new Http(PLAN, PLAN.urls().get(0), VALUES);
  }

  private static LoadProtocol redis() {
    LoadProtocol redis = new Redis(PLAN, VALUES);
    redis.write(new Operation(true, 1, 0), ByteBuffer.allocate(512));
    return redis;
  }

  /** Parses a response that arrives in two pieces. */
  private static Response parse(LoadProtocol protocol, byte[] whole, int cut) {
    ResponseBuffer in = new ResponseBuffer();
    return Uncheck.get(() -> {
      in.room(cut).put(whole, 0, cut);
      assertThat(in.take(protocol)).isNull();
      in.room(whole.length).put(whole, cut, whole.length - cut);
      return in.take(protocol);
    });
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Test
  void failedWriteThatTakesEffectAfterALaterOneIsLateButNotStale() {
    OperationMix mix = mixOfOneKey();
    write(mix, 204);
    write(mix, 0);
    write(mix, 204);
    assertThat(read(mix, 3, 2)).isEqualTo(Verdict.LATE);
    assertThat(read(mix, 3, 1)).isEqualTo(Verdict.STALE);
  }

  @Test
  void failedWriteThatWasReadBeforeALaterOneBeganIsStaleAfterIt() {
    OperationMix mix = mixOfOneKey();
    write(mix, 0);
    assertThat(read(mix, 0, 1)).isEqualTo(Verdict.FINE);
    write(mix, 204);
    assertThat(read(mix, 2, 1)).isEqualTo(Verdict.STALE);
  }

  private static OperationMix mixOfOneKey() {
    return new OperationMix(TestPlans.of("http://127.0.0.1:1", "--keys 1 --workload W"));
  }

  private static void write(OperationMix mix, int status) {
    mix.verify(mix.next(), new LoadProtocol.Response(status, new byte[0], false));
  }

  private static Verdict read(OperationMix mix, int acknowledged, int returned) {
    return mix.verify(
        new Operation(true, 0, acknowledged),
        new LoadProtocol.Response(200, TestPlans.value(64, 0, returned), false));
  }
}
