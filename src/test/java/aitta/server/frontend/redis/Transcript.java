package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Replays a transcript: a file in {@code src/test/resources/aitta/server/frontend/redis} that lists
 * commands with the replies that Redis gives. Transcripts avoid commands whose replies have no
 * defined order. {@code ''} stands for an empty argument, and {@code \x20} for a byte.
 */
public final class Transcript {
  public static final List<String> ALL =
      List.of(
          "strings",
          "bits",
          "numbers",
          "keys",
          "copies",
          "lists",
          "streams",
          "consumer-groups",
          "hyperloglog",
          "hashes",
          "sets",
          "combining",
          "sorted-sets",
          "ranges");

  private static final String ARROW = " => ";
  private static final Pattern UNPRINTABLE = Pattern.compile("[^ -~]");
  private static final Pattern ESCAPE = Pattern.compile("\\\\x(\\p{XDigit}{2})");

  private Transcript() {}

  /**
   * Sends the commands of a transcript and asserts that the replies match.
   *
   * @param fresh a prefix for all keys, so that this run does not see the keys of earlier runs
   */
  public static void check(String name, RespClient client, String fresh) {
    for (String line : lines(name)) {
      int arrow = line.indexOf(ARROW);
      String[] words =
          Arrays.stream(line.substring(0, arrow).split(" "))
              .map(word -> word.equals("''") ? "" : word.replaceFirst("^k:", fresh + ":"))
              .map(Transcript::unescaped)
              .toArray(String[]::new);
      String reply = line.substring(arrow + ARROW.length()).replace("k:", fresh + ":");
      check(name + ": " + line, client.ask(words), unescaped(reply));
    }
  }

  /** Formats a command and its reply as a line of a transcript. */
  public static String line(List<String> command, RespValue reply) {
    return command.stream()
            .map(word -> word.isEmpty() ? "''" : escaped(word).replace(" ", "\\x20"))
            .collect(Collectors.joining(" "))
        + ARROW
        + escaped(reply.toString());
  }

  private static String escaped(String text) {
    return UNPRINTABLE
        .matcher(text)
        .replaceAll(c -> "\\\\x%02x".formatted((int) c.group().charAt(0)));
  }

  private static String unescaped(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(hex ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(hex.group(1), 16))));
  }

  /** Returns the lines of a transcript file, without its comments. */
  public static List<String> lines(String name) {
    Path file = Path.of("src/test/resources/aitta/server/frontend/redis", name + ".txt");
    try (Stream<String> lines = Files.lines(file)) {
      return lines.filter(line -> !line.startsWith("#")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the commands of a transcript as inline requests, in groups of a few lines. */
  public static List<String> commands(String name) {
    List<String> commands =
        lines(name).stream().map(line -> line.substring(0, line.indexOf(ARROW)) + "\n").toList();
    List<String> groups = new ArrayList<>();
    for (int from = 0; from < commands.size(); from += 12) {
      groups.add(String.join("", commands.subList(from, Math.min(from + 12, commands.size()))));
    }
    return groups;
  }

  /**
   * Asserts that a reply has the expected value. An expected value such as {@code ~100} stands for
   * a TTL of 100 seconds, of which up to half may have elapsed.
   */
  private static void check(String what, String reply, String expected) {
    if (expected.startsWith("~")) {
      long seconds = Long.parseLong(expected.substring(1));
      assertThat(Long.parseLong(reply)).as(what).isBetween(seconds / 2, seconds);
    } else {
      assertThat(reply).as(what).isEqualTo(expected);
    }
  }
}
