package aitta.cli;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Recovers the process arguments as they were typed, regardless of the locale. */
final class ProcessArguments {
  // This file exists only on Linux.
  private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

  private static final int REPLACEMENT = 0xfffd; // Java substitutes this for invalid UTF-8.

  private ProcessArguments() {}

  /**
   * Returns the arguments with any characters restored that the JVM lost while decoding them.
   *
   * <p>In the C locale, which is common under cron and in containers, the JVM replaces every byte
   * above 127 with a placeholder. Distinct keys would then collapse into the same key.
   *
   * @throws IllegalArgumentException if an argument is not valid UTF-8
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

  /** Returns the last {@code count} arguments of a command line of NUL-terminated arguments. */
  private static String[] last(int count, byte[] commandLine) {
    String text;
    try {
      text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(commandLine)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException(
          "an argument is not valid UTF-8; to pass a binary key, percent-encode it and add"
              + " --encoded",
          e);
    }
    // The last element is the empty string after the final NUL.
    String[] all = text.split("\0", -1);
    return Arrays.copyOfRange(all, all.length - 1 - count, all.length - 1);
  }
}
