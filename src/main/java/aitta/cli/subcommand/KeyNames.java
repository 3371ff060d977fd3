package aitta.cli.subcommand;

import aitta.api.text.KeyText;
import aitta.core.model.Key;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Converts keys between bytes and the text that users type and see. With {@code --encoded}, the
 * text is percent-encoded.
 */
public final class KeyNames {
  @Option(
      names = {"-e", "--encoded"},
      description = "Treat keys in arguments and output as percent-encoded, as in a%%2Fb.")
  private boolean encoded;

  /**
   * Converts a key, prefix or field name from the command line to bytes.
   *
   * @param command the subcommand that reports invalid text as a usage error
   */
  public byte[] parse(String typed, ClientSubcommand command) {
    try {
      return encoded ? KeyText.decode(typed) : Key.utf8(typed);
    } catch (IllegalArgumentException e) {
      throw command.usageError(e.getMessage());
    }
  }

  public byte @Nullable [] parseIfGiven(@Nullable String typed, ClientSubcommand command) {
    return typed == null ? null : parse(typed, command);
  }

  /** Returns the key as text if it is printable, and percent-encoded otherwise. */
  public String format(Key key) {
    return format(key.name());
  }

  public String format(byte[] name) {
    String text = encoded ? null : printable(name);
    return text == null ? KeyText.encode(name) : text;
  }

  /** Decodes UTF-8, or returns null if the bytes are invalid or contain control characters. */
  public static @Nullable String printable(byte[] bytes) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.codePoints().anyMatch(Character::isISOControl) ? null : text;
    } catch (CharacterCodingException e) {
      return null;
    }
  }
}
