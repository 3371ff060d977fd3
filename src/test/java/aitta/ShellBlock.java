package aitta;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * A block of shell commands in a documentation page.
 *
 * @param expectedOutput the expected output from the text block directly below, or empty if there
 *     is none
 */
public record ShellBlock(String commands, String expectedOutput) {
  private static final Pattern FENCED =
      Pattern.compile("(?ms)^```sh\n(.*?)^```\n(?:```text\n(.*?)^```\n)?");

  /** Returns all shell blocks of a page, in order. */
  public static List<ShellBlock> of(Path page) throws IOException {
    return FENCED.matcher(Files.readString(page)).results().map(ShellBlock::of).toList();
  }

  private static ShellBlock of(MatchResult found) {
    return new ShellBlock(found.group(1), found.group(2) == null ? "" : found.group(2));
  }
}
