package aitta.cli;

import aitta.api.KeyText;
import aitta.core.model.Key;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import picocli.CommandLine.Option;

/** Converts keys between bytes and the text that users type and see, percent-encoded on request. */
final class KeyNames {
  @Option(
      names = {"-e", "--encoded"},
      description = "Keys are percent-encoded, as in a%%2Fb, in what is read and what is shown.")
  private boolean encoded;

  /**
   * Bytes of a key, or of a part of one.
   *
   * @param typed null for none
   * @param verb reports invalid text
   */
  byte[] typed(String typed, ClientVerb verb) {
    if (typed == null) {
      return null;
    }
    try {
      return encoded ? KeyText.decode(typed) : Key.utf8(typed);
    } catch (IllegalArgumentException e) {
      throw verb.wrong(e.getMessage());
    }
  }

  /** Shows a key as text where it is printable text, else percent-encoded. */
  String shown(Key key) {
    return shown(key.name());
  }

  String shown(byte[] name) {
    String text = encoded ? null : printable(name);
    return text == null ? KeyText.encode(name) : text;
  }

  /** Text in UTF-8 without control characters; null for other bytes. */
  static String printable(byte[] bytes) {
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.codePoints().anyMatch(Character::isISOControl) ? null : text;
    } catch (CharacterCodingException e) {
      return null;
    }
  }
}
