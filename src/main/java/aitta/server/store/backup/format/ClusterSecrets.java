package aitta.server.store.backup.format;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The cluster's secrets and settings, which are stored with each node's share of a backup.
 *
 * <p>Format 1 consists of a version byte, the number of secrets, the length-prefixed secrets, the
 * length-prefixed settings, and a CRC-32C of all preceding bytes.
 *
 * @param secrets the keys that sign context tokens, with the current signing key first
 * @param settings the runtime and bucket settings in their stored format, or an empty array if
 *     there are none
 */
public record ClusterSecrets(List<byte[]> secrets, byte[] settings) {
  public static final String FILE = "cluster";
  private static final int FORMAT = 1;

  public ClusterSecrets {
    secrets = List.copyOf(secrets);
  }

  public byte[] encode() {
    Output out = new Output(128 + settings.length).putByte(FORMAT).putVarint(secrets.size());
    secrets.forEach(out::putBytes);
    return ChecksummedBytes.seal(out.putBytes(settings));
  }

  static ClusterSecrets read(Path share) throws IOException {
    Path file = share.resolve(FILE);
    try {
      return decode(Files.readAllBytes(file));
    } catch (MalformedException e) {
      throw new BackupDamagedException(file + " is damaged: " + e.getMessage());
    }
  }

  public static ClusterSecrets decode(byte[] bytes) {
    Input in = ChecksummedBytes.open(bytes, FORMAT);
    List<byte[]> secrets = new ArrayList<>();
    for (int left = in.getCount(17); left > 0; left--) {
      secrets.add(in.getBytes());
    }
    return new ClusterSecrets(secrets, in.getBytes());
  }
}
