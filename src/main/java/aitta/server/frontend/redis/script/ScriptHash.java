package aitta.server.frontend.redis.script;

import aitta.core.codec.Hashes;
import java.util.HexFormat;

/**
 * Computes the id by which EVALSHA refers to a script: the SHA-1 of its source, in lower-case hex.
 */
public final class ScriptHash {
  private ScriptHash() {}

  public static String of(byte[] text) {
    return HexFormat.of().formatHex(Hashes.digest("SHA-1").digest(text));
  }
}
