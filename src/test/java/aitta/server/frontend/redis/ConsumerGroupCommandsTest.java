package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.security.Protection;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the aspects of consumer groups that a recorded {@link Transcript} cannot cover: idle times,
 * DUMP and RESTORE, and size limits.
 */
class ConsumerGroupCommandsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  /** A stream with two consumer groups, as serialized by {@code DUMP} in Redis 7.0. */
  private static final String DUMP =
      "1301100000000000000001000000000000000030300000001400030100010101816e02000102"
          + "0100010001010104010201010100010201040102010201000103010401ff0303000100000003"
          + "0201670200020200000000000000010000000000000000cc3620c5a201000001000000000000"
          + "000200000000000000000068e5cf8b010000070204616e6e61cc3620c5a20100000100000000"
          + "0000000100000000000000000362656ecc3620c5a20100000100000000000000020000000000"
          + "0000000168030081ffffffffffffffff00000a002150c1b91a92e472";

  private static final String INFO =
      "[\"length\", 3, \"radix-tree-keys\", 1, \"radix-tree-nodes\", 2, \"last-generated-i"
          + "d\", \"3-0\", \"max-deleted-entry-id\", \"0-0\", \"entries-added\", 3, \"recorded-firs"
          + "t-entry-id\", \"1-0\", \"entries\", [[\"1-0\", [\"n\", \"1\"]], [\"2-0\", [\"n\", \"2\"]], [\""
          + "3-0\", [\"n\", \"3\"]]], \"groups\", [[\"name\", \"g\", \"last-delivered-id\", \"2-0\", \"en"
          + "tries-read\", 2, \"lag\", 1, \"pel-count\", 2, \"pending\", [[\"1-0\", \"anna\", 179860"
          + "3552460, 1], [\"2-0\", \"ben\", 1700000000000, 7]], \"consumers\", [[\"name\", \"anna"
          + "\", \"seen-time\", 1798603552460, \"pel-count\", 1, \"pending\", [[\"1-0\", 179860355"
          + "2460, 1]]], [\"name\", \"ben\", \"seen-time\", 1798603552460, \"pel-count\", 1, \"pen"
          + "ding\", [[\"2-0\", 1700000000000, 7]]]]], [\"name\", \"h\", \"last-delivered-id\", \"3"
          + "-0\", \"entries-read\", nil, \"lag\", 0, \"pel-count\", 0, \"pending\", [], \"consumer"
          + "s\", []]]]";

  private static String ask(RespClient client, String command) {
    return client.ask(command.split(" "));
  }

  @Test
  void consumerGroupsOfAStreamSurviveDumpAndRestore() {
    try (RespClient client = REDIS.connect()) {
      String dump = new String(HexFormat.of().parseHex(DUMP), StandardCharsets.ISO_8859_1);
      assertThat(client.ask("RESTORE", "s", "0", dump)).isEqualTo("+OK");
      assertThat(ask(client, "XINFO STREAM s FULL")).isEqualTo(INFO);
      // A copy between databases uses DUMP and RESTORE.
      assertThat(ask(client, "COPY s s DB 1")).isEqualTo("1");
      ask(client, "SELECT 1");
      assertThat(ask(client, "XINFO STREAM s FULL")).isEqualTo(INFO);
    }
  }

  @Test
  void idleTimesOfPendingEntriesAreMeasuredInRaftLogTime() {
    long start = System.currentTimeMillis() + 1_000_000_000; // far ahead of this machine's clock
    try (RespClient client = REDIS.connect()) {
      REDIS.store.advanceLogTo(start);
      ask(client, "XGROUP CREATE s g 0 MKSTREAM");
      ask(client, "XADD s 1 n 1");
      ask(client, "XREADGROUP GROUP g anna STREAMS s >");
      REDIS.store.advanceLogTo(start + 500);
      assertThat(ask(client, "XPENDING s g IDLE 500 - + 9"))
          .isEqualTo("[[\"1-0\", \"anna\", 500, 1]]");
      assertThat(ask(client, "XINFO CONSUMERS s g"))
          .isEqualTo("[[\"name\", \"anna\", \"pending\", 1, \"idle\", 500]]");
      assertThat(ask(client, "XCLAIM s g ben 501 1")).isEqualTo("[]");
      assertThat(ask(client, "XCLAIM s g ben 500 1")).contains("1-0");
      assertThat(ask(client, "XCLAIM s g carl 500 1")).isEqualTo("[]");
      assertThat(ask(client, "XPENDING s g - + 9 ben")).isEqualTo("[[\"1-0\", \"ben\", 0, 2]]");
      REDIS.store.advanceLogTo(start + 700);
      ask(client, "XREADGROUP GROUP g ben STREAMS s 0");
      assertThat(ask(client, "XPENDING s g - + 9")).isEqualTo("[[\"1-0\", \"ben\", 0, 3]]");
      ask(client, "XCLAIM s g anna 0 1 JUSTID IDLE 40");
      assertThat(ask(client, "XPENDING s g - + 9")).isEqualTo("[[\"1-0\", \"anna\", 40, 3]]");
    }
  }

  @Test
  void xreadgroupDeliversALargeBacklogOverSeveralCalls() {
    try (RespClient client = REDIS.connect()) {
      ask(client, "XGROUP CREATE s g 0 MKSTREAM");
      for (int i = 1; i <= 7; i++) {
        client.ask("XADD", "s", "" + i, "job", "x".repeat(1_000_000));
      }
      ask(client, "XREADGROUP GROUP g anna STREAMS s >");
      assertThat(ask(client, "XPENDING s g")).startsWith("[5, ");
      ask(client, "XREADGROUP GROUP g anna STREAMS s >");
      assertThat(ask(client, "XPENDING s g")).startsWith("[7, ");
      assertThat(ask(client, "XAUTOCLAIM s g ben 0 0 JUSTID")).startsWith("[\"6-0\", ");
    }
  }

  @Test
  void groupAndConsumerNamesAboveTheLengthLimitAreRejected() {
    String longest = "n".repeat(500);
    try (RespClient client = REDIS.connect()) {
      assertThat(ask(client, "XGROUP CREATE s " + longest + " 0 MKSTREAM")).isEqualTo("+OK");
      assertThat(ask(client, "XGROUP CREATE s x" + longest + " 0")).contains("up to 500 bytes");
      assertThat(client.ask("XREADGROUP", "GROUP", longest, "x" + longest, "STREAMS", "s", ">"))
          .contains("up to 500 bytes");
    }
  }

  @Test
  void lagIsTheNumberOfUndeliveredEntriesOrNilAndIsZeroAtTheEnd() {
    Random random = new Random(1);
    Pattern info = Pattern.compile("\"last-delivered-id\", \"(.*?)\".*\"lag\", (\\w+)");
    try (RespClient client = REDIS.connect()) {
      ask(client, "XGROUP CREATE s g 0 MKSTREAM");
      int last = 0;
      for (int step = 0; step < 2_000; step++) {
        boolean onlyAddsAndReads = step < 50;
        int recent = Math.max(0, last - random.nextInt(5));
        ask(
            client,
            switch (random.nextInt(onlyAddsAndReads ? 9 : 12)) {
              case 0, 1, 2, 3, 4, 5 -> "XADD s " + ++last + " n 1";
              case 6, 7, 8 -> "XREADGROUP GROUP g anna COUNT 1 NOACK STREAMS s >";
              case 9 -> "XDEL s " + recent;
              case 10 -> "XTRIM s MAXLEN " + random.nextInt(8);
              default -> "XCLAIM s g anna 0 1 LASTID " + recent;
            });
        MatchResult group =
            info.matcher(ask(client, "XINFO GROUPS s")).results().findFirst().orElseThrow();
        int unread = ask(client, "XRANGE s (" + group.group(1) + " +").split("\"n\"").length - 1;
        if (onlyAddsAndReads || unread == 0 || !group.group(2).equals("nil")) {
          assertThat(group.group(2)).as("the lag in step %d", step).isEqualTo("" + unread);
        }
      }
    }
  }
}
