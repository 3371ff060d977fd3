package aitta.server.frontend.redis.datatype.dump;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RunningRedis;
import aitta.server.support.security.Protection;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that DUMP and RESTORE are compatible with Redis's payload format. */
class DumpTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  private static String bytes(String hex) {
    return new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
  }

  /** The payloads were produced by DUMP in Redis 7.0. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '#',
      value = {
        "GET | 000568656c6c6f0a006372df766534200a | \"hello\"",
        "GET | 00c0fb0a0049c4c6f4d7263f68 | \"-5\"",
        "GET | 00c148f40a006ec0b42314cd69f7 | \"-3000\"",
        "GET | 00c215cd5b070a00a4b7c909e0e9379e | \"123456789\"",
        "STRLEN | 00c30e412c0361626361e0ff02e115070162630a00d25733cec044e12b | 300",
        "SMEMBERS | 0b0e0200000003000000010002002c010a00e510b28e7b9529aa | [\"1\", \"2\", \"300\"]",
        "SMEMBERS | 0b10040000000200000001000000701101000a002735436efd6656c4 | [\"1\", \"70000\"]",
        "SMEMBERS | 0b1808000000020000000100000000000000ffe77648170000000a006ab17157b94580f9"
            + " | [\"1\", \"99999999999\"]",
        "SMEMBERS | 02030162016301610a00b294da2e4ecda6fc | [\"a\", \"b\", \"c\"]",
        "ZRANGEBYSCORE |"
            + " 111a1a0000000600816302dffd02816102010181620283322e3504ff0a00a68a1ab1a9f2dcc2 |"
            + " [\"c\", \"-3\", \"a\", \"1\", \"b\", \"2.5\"]",
        "LRANGE |"
            + " 1201021f1f00000006008178020501d4480285776865617406f315cd5b0705817802ff0a00e36a31a3ffe651fa"
            + " | [\"x\", \"5\", \"-3000\", \"wheat\", \"123456789\", \"x\"]",
        "LRANGE |"
            + " 1203020c0c0000000100836f6e6504ff010e776865617420616e64206f617473020e0e00000002008374776f040701ff0a00634d5ec96af5cb42"
            + " | [\"one\", \"wheat and oats\", \"two\", \"7\"]",
        "XRANGE |"
            + " 1301100000018bcfe568000000000000000000c34061406719670000001f00030101010201846e616d6505"
            + "857361636b7306002010000020010883727965040c0105014023080001846f6174730507200f000020334000"
            + "80350684666c61780506203414f2915f01040101866261726c657907c0c8020501ff03810000018bcfe6c79101810000018bcfe5680000810000018bcfe568010004000a00c5c32f6853db2f53"
            + " | [[\"1700000000000-0\", [\"name\", \"rye\", \"sacks\", \"12\"]],"
            + " [\"1700000000001-1\", [\"name\", \"flax\"]], [\"1700000090001-1\", [\"name\","
            + " \"barley\", \"sacks\", \"200\"]]]",
        "HGETALL |"
            + " 0408046c6f6e67c3094046017878e03900017878046d616c740c2d3939393939393939393939057768656174"
            + "c270110100066c6f6e676572c30a3e02787978e0300101787903727965c00c04666c6178c18813066261726c6579c27f969800046f617473c09c0a004187108a0a1a5b79"
            + " | SMALL",
        "HGETALL |"
            + " 10c3407040ae1fae000000120083727965040c01846f61747305df9c0284666c617805f18813031f8577686561"
            + "7406f270110104866261726c657907f37f96980005846d616c740512f4011889b7e8ffffff09846c6f"
            + "6e6705e04678e03c00154883322e3504dff902846272616e05f30094357705ff0a00d2cfb23fb4f75cb3"
            + " | BIG"
      })
  void payloadsFromRedisSurviveRestoreAndDump(String command, String dump, String shown) {
    String[] words =
        command.startsWith("Z")
            ? new String[] {command, "k", "-inf", "+inf", "WITHSCORES"}
            : command.startsWith("L")
                ? new String[] {command, "k", "0", "-1"}
                : command.startsWith("X")
                    ? new String[] {command, "k", "-", "+"}
                    : new String[] {command, "k"};
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("RESTORE", "k", "0", bytes(dump))).isEqualTo("+OK");
      String found = client.ask(words);
      if (command.equals("HGETALL")) {
        assertThat(found)
            .contains("\"rye\", \"12\"", "\"oats\", \"-100\"", "\"flax\", \"5000\"")
            .contains("\"wheat\", \"70000\"", "\"barley\", \"9999999\"")
            .contains("\"malt\", \"-99999999999\"", "\"long\", \"" + "x".repeat(70) + "\"");
      } else {
        assertThat(found).isEqualTo(shown);
      }
      String own = client.ask("DUMP", "k");
      client.ask("DEL", "k");
      assertThat(client.ask("RESTORE", "k", "3600000", own.substring(1, own.length() - 1)))
          .isEqualTo("+OK");
      assertThat(client.ask(words)).isEqualTo(found);
      assertThat(client.ask("TTL", "k")).isNotEqualTo("-1");
    }
    restoreGarbled(bytes(dump));
  }

  /**
   * Checks that RESTORE either accepts or cleanly rejects randomly corrupted payloads. A client can
   * compute a valid checksum for any bytes, so the checksum is no protection.
   */
  private static void restoreGarbled(String dump) {
    Random random = new Random(7);
    try (RespClient client = REDIS.connect()) {
      for (int i = 0; i < 200; i++) {
        char[] garbled = dump.substring(0, dump.length() - Dump.FOOTER).toCharArray();
        garbled[random.nextInt(garbled.length)] = (char) random.nextInt(256);
        assertThat(client.ask("RESTORE", "k", "0", payload(new String(garbled)), "REPLACE"))
            .isIn("+OK", "-ERR Bad data format");
      }
    }
  }

  /** Appends the version and the checksum to the body of a payload. */
  private static String payload(String body) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(body.getBytes(StandardCharsets.ISO_8859_1));
    return new String(Dump.withFooter(out), StandardCharsets.ISO_8859_1);
  }

  private static String length(int length) {
    return bytes("80" + HexFormat.of().toHexDigits(length));
  }

  /** Returns a listpack as an RDB string, with the header that Redis writes. */
  private static String listpack(String element, int count) {
    int size = 7 + count * element.length();
    String header =
        HexFormat.of().toHexDigits(Integer.reverseBytes(size))
            + HexFormat.of().toHexDigits(Short.reverseBytes((short) count));
    return length(size) + bytes(header) + element.repeat(count) + bytes("ff");
  }

  @ParameterizedTest
  @ValueSource(ints = {63, 64, 122, 123, 4095, 4096, 16_377, 16_378, 16_379, 65_536})
  void copyToAnotherDatabaseKeepsAStreamEntryOfAnyLength(int length) {
    try (RespClient client = REDIS.connect()) {
      client.ask("XADD", "s", "1-1", "a".repeat(length), "b", "c", "d".repeat(length));
      String entries = client.ask("XRANGE", "s", "-", "+");
      assertThat(client.ask("COPY", "s", "s", "DB", "1")).isEqualTo("1");
      client.ask("SELECT", "1");
      assertThat(client.ask("XRANGE", "s", "-", "+")).isEqualTo(entries);
    }
  }

  /** Redis 7 writes the size 16,383 in three bytes. Valkey 9 and Aitta 1.0.0 write it in two. */
  @ParameterizedTest
  @ValueSource(strings = {"00ffff", "7fff"})
  void bothEncodingsOfAnElementSizeAtTheBoundaryAreRead(String size) {
    String element = "a".repeat(16_378);
    String list = bytes("120102") + listpack(bytes("f0fa3f0000") + element + bytes(size), 2);
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("RESTORE", "k", "0", payload(list))).isEqualTo("+OK");
      assertThat(client.ask("LRANGE", "k", "0", "-1")).isEqualTo("[\"%1$s\", \"%1$s\"]", element);
    }
  }

  @Test
  void listThatFitsIntoOneWriteIsRestored() {
    String node = bytes("02") + listpack(bytes("e064") + "x".repeat(100) + bytes("66"), 70);
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("RESTORE", "k", "0", payload(bytes("124064") + node.repeat(100))))
          .isEqualTo("+OK");
      assertThat(client.ask("LLEN", "k")).isEqualTo("7000");
    }
  }

  @Tag("extended")
  @Test
  void listThatDoesNotFitIntoOneWriteIsRefusedForThatReason() {
    String node = bytes("02") + listpack(bytes("0101"), 4000);
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("RESTORE", "k", "0", payload(bytes("124200") + node.repeat(512))))
          .startsWith("-ERR the changes are too large for one atomic write");
    }
  }

  @Test
  void infiniteSortedSetScoresSurviveDumpAndRestore() {
    try (RespClient client = REDIS.connect()) {
      client.ask("ZADD", "k", "inf", "a", "-inf", "b");
      String dump = client.ask("DUMP", "k");
      assertThat(client.ask("RESTORE", "other", "0", dump.substring(1, dump.length() - 1)))
          .isEqualTo("+OK");
      assertThat(client.ask("ZRANGE", "other", "0", "-1", "WITHSCORES"))
          .isEqualTo("[\"b\", \"-inf\", \"a\", \"inf\"]");
    }
  }

  @Test
  void restoreRejectsBadChecksumNegativeTtlAndExistingKey() {
    try (RespClient client = REDIS.connect()) {
      assertThat(client.ask("DUMP", "none")).isEqualTo("nil");
      String hello = bytes("000568656c6c6f0a006372df766534200a");
      String wrong = "-ERR DUMP payload version or checksum are wrong";
      assertThat(client.ask("RESTORE", "k", "0", hello.replace('h', 'H'))).isEqualTo(wrong);
      assertThat(client.ask("RESTORE", "k", "0", "x")).isEqualTo(wrong);
      assertThat(client.ask("RESTORE", "k", "-1", hello)).startsWith("-ERR Invalid TTL value");
      assertThat(client.ask("RESTORE", "k", "0", hello)).isEqualTo("+OK");
      assertThat(client.ask("RESTORE", "k", "0", hello))
          .isEqualTo("-BUSYKEY Target key name already exists.");
      assertThat(client.ask("RESTORE", "k", "0", hello, "REPLACE")).isEqualTo("+OK");
    }
  }
}
