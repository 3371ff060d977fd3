package aitta.server.frontend.redis.script;

import aitta.core.codec.Hashes;
import java.util.HexFormat;

/** The name by which Redis knows a script: the SHA-1 of its text, in small letters. */
public final class ScriptHash {
  private ScriptHash() {}

  public static String of(byte[] text) {
    return HexFormat.of().formatHex(Hashes.digest("SHA-1").digest(text));
  }
}
