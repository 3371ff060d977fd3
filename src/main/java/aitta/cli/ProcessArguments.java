package aitta.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Arguments of the process as they were typed. */
final class ProcessArguments {
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline"); // on Linux alone

  private static final int REPLACEMENT = 0xfffd; // of bytes that are not UTF-8

  private ProcessArguments() {}

  /**
   * Restores characters that Java has lost. In a plain C locale, as under cron and in containers,
   * it makes a question mark of each byte above 127, and one key of many.
   *
   * @throws IllegalArgumentException if an argument is not UTF-8
   */
  static String[] restored(String[] args) throws IOException {
    String encoding = System.getProperty("sun.jnu.encoding", "UTF-8");
    Charset charset = Charset.forName(encoding);
    boolean isLossy =
        charset.equals(StandardCharsets.US_ASCII)
            || charset.equals(StandardCharsets.UTF_8)
                && Arrays.stream(args).anyMatch(one -> one.indexOf(REPLACEMENT) >= 0);
    return isLossy && Files.exists(COMMAND_LINE)
        ? last(args.length, Files.readAllBytes(COMMAND_LINE))
        : args;
  }

  /** The last arguments of a command line in which each ends with a zero byte. */
  private static String[] last(int count, byte[] commandLine) {
    String text;
    try {
      text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(commandLine)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "an argument is not UTF-8; --encoded takes any key, percent-encoded", e);
    }
    String[] all = text.split("\0", -1); // the last is empty, behind the last zero byte
    return Arrays.copyOfRange(all, all.length - 1 - count, all.length - 1);
  }
}
