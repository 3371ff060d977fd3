package aitta.server.frontend.redis.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.protocol.RespReader.MalformedException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RespReaderTest {
  private static final int MAX = 1000;

  private final RespReader reader = new RespReader(MAX);

  private List<String> read(byte[] bytes, int from, int to) throws Exception {
    reader.add(ByteBuffer.wrap(bytes, from, to - from));
    List<String> commands = new ArrayList<>();
    for (List<byte[]> next = reader.next(); next != null; next = reader.next()) {
      commands.add(
          String.join(
              "|",
              next.stream().map(one -> new String(one, StandardCharsets.ISO_8859_1)).toList()));
    }
    return commands;
  }

  private List<String> read(String text) throws Exception {
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    return read(bytes, 0, bytes.length);
  }

  @Test
  void parsesTheSameCommandsHoweverTheInputIsSplit() throws Exception {
    String text =
        "*2\r\n$3\r\nGET\r\n$2\r\n\r\n\r\n*0\r\n*-1\r\n\r\nPING  a\r\nquit\n*1\r\n$0\r\n\r\n"
            + "*3\r\n$3\r\nSET\r\n$1\r\n*\r\n$1\r\n$\r\n";
    List<String> whole = List.of("GET|\r\n", "PING|a", "quit", "", "SET|*|$");
    byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    for (int first = 0; first <= bytes.length; first++) {
      for (int second = first; second <= bytes.length; second++) {
        List<String> commands = read(bytes, 0, first);
        commands.addAll(read(bytes, first, second));
        commands.addAll(read(bytes, second, bytes.length));
        assertThat(commands).as("cut at %s and %s", first, second).isEqualTo(whole);
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          *x               | invalid multibulk length
          *1048577         | invalid multibulk length
          *99999999999     | invalid multibulk length
          *1;GET           | expected '$', got 'G'
          *1;$-1           | invalid bulk length
          *1;$x            | invalid bulk length
          *1;$1001         | invalid bulk length
          """)
  void invalidLengthsAreProtocolErrors(String lines, String error) {
    assertThatThrownBy(() -> read(lines.replace(";", "\r\n") + "\r\n"))
        .isInstanceOf(MalformedException.class)
        .hasMessage(error);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '#',
      value = {
        "SET a \"b c\"  ; SET|a|b c",
        "SET a \"\" ''; SET|a||",
        "SET a\"b\" 'c \"d\"'; SET|ab|c \"d\"",
        "SET \"a\\\"\\x41\\xg\\\\\\tb\"; SET|a\"Axg\\\tb",
        "SET 'it\\'s \\x41'; SET|it's \\x41"
      })
  void inlineArgumentsMayBeQuoted(String line, String command) throws Exception {
    assertThat(read(line + "\r\n")).containsExactly(command);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET a \"b", "SET a 'b\\'", "SET a \"b\"c", "SET a \"b\\"})
  void unbalancedQuotesAreProtocolErrors(String line) {
    assertThatThrownBy(() -> read(line + "\r\n")).hasMessage("unbalanced quotes in request");
  }

  @Test
  void acceptsALongInlineCommand() throws Exception {
    assertThat(read("ECHO " + "b".repeat(60_000))).isEmpty();
    assertThat(read("b\r\n")).containsExactly("ECHO|" + "b".repeat(60_001));
  }

  @Test
  void rejectsAnUnterminatedLineAtTheLengthLimit() throws Exception {
    assertThat(read("a".repeat(RespReader.MAX_LINE))).isEmpty();
    assertThatThrownBy(() -> read("a")).hasMessage("too big inline request");
  }

  @Test
  void limitsTheTotalSizeOfAllArguments() throws Exception {
    assertThat(read("*3\r\n$500\r\n" + "a".repeat(500) + "\r\n")).isEmpty();
    assertThatThrownBy(() -> read("$500\r\n")).hasMessage("invalid bulk length");
  }

  @Test
  void skipsAnOversizedCommandWithoutBufferingIt() throws Exception {
    RespReader skipping = new RespReader(MAX);
    byte[] long1 = RespClient.command("SET", "a", "b".repeat(200_000), "c", "");
    byte[] many =
        ("*1100000\r\n" + "$0\r\n\r\n".repeat(1_100_000)).getBytes(StandardCharsets.UTF_8);
    for (byte[] command : List.of(long1, many)) {
      skipping.limit(MAX, true);
      for (int from = 0; from < command.length; from += 999) {
        int length = Math.min(999, command.length - from);
        skipping.add(ByteBuffer.wrap(command, from, length));
        if (from + length < command.length) {
          assertThat(skipping.next()).isNull();
          assertThat(skipping.bytes()).isLessThan(10_000);
        }
      }
      skipping.add(ByteBuffer.wrap(RespClient.command("PING")));
      assertThatThrownBy(skipping::next).isInstanceOf(RespReader.TooLongException.class);
      assertThat(skipping.next()).hasSize(1);
    }
  }

  @Test
  void argumentLongerThanTheRedisSizeLimitIsAProtocolError() {
    RespReader skipping = new RespReader(MAX);
    skipping.limit(MAX, true);
    skipping.add(ByteBuffer.wrap("*1\r\n$536870913\r\n".getBytes(StandardCharsets.UTF_8)));
    assertThatThrownBy(skipping::next).hasMessage("invalid bulk length");
  }

  @Test
  void allocatesMemoryForTheBytesReceivedRatherThanForTheDeclaredLength() throws Exception {
    RespReader large = new RespReader(1 << 30);
    large.add(ByteBuffer.wrap("*1000000\r\n$1000000000\r\nabc".getBytes(StandardCharsets.UTF_8)));
    assertThat(large.next()).isNull();
    assertThat(large.bytes()).isLessThan(10_000);
  }

  @Test
  void releasesMemoryOfALargeCommandEvenIfMoreInputFollows() throws Exception {
    RespReader large = new RespReader(1 << 20);
    byte[] command = RespClient.command("SET", "a", "b".repeat(900_000));
    for (int from = 0; from < command.length; from += 60_000) {
      large.add(ByteBuffer.wrap(command, from, Math.min(60_000, command.length - from)));
      assertThat(large.bytes()).isLessThan(1_000_000);
      if (from + 60_000 < command.length) {
        assertThat(large.next()).isNull();
      }
    }
    large.add(ByteBuffer.wrap(RespClient.command("PING")));
    assertThat(large.next()).hasSize(3);
    assertThat(large.bytes()).isLessThan(10_000);
    assertThat(large.next()).hasSize(1);
  }

  @Test
  void releasesMemoryAfterALargeCommand() throws Exception {
    RespReader large = new RespReader(1 << 20);
    large.add(ByteBuffer.wrap(RespClient.command("SET", "a", "b".repeat(200_000))));
    assertThat(large.next()).hasSize(3);
    assertThat(large.next()).isNull();
    assertThat(large.bytes()).isLessThan(10_000);
  }

  @Test
  void randomInputCausesOnlyProtocolErrors() throws Exception {
    long seed = new Random().nextLong();
    Random random = new Random(seed);
    String alphabet = "*$\r\n0123456789-a";
    for (int run = 0; run < 20_000; run++) {
      RespReader hostile = new RespReader(MAX);
      try {
        for (int part = 0; part < 5; part++) {
          byte[] bytes = new byte[random.nextInt(20)];
          for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) alphabet.charAt(random.nextInt(alphabet.length()));
          }
          hostile.add(ByteBuffer.wrap(bytes));
          while (hostile.next() != null) {
            assertThat(hostile.bytes()).as("seed %s", seed).isLessThan(10_000);
          }
        }
      } catch (MalformedException expected) {
        assertThat(expected).hasMessageNotContainingAny("\r", "\n");
      }
    }
  }
}
