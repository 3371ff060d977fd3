package aitta.server.backup.format;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.List;

/**
 * The cluster's secrets and settings, which each node stores with its files of a backup.
 *
 * <p>Format 1 has these fields, in order:
 *
 * <ol>
 *   <li>the format version, one byte
 *   <li>the number of secrets
 *   <li>each secret, prefixed by its length
 *   <li>the settings, prefixed by their length
 *   <li>a CRC-32C of all preceding bytes
 * </ol>
 *
 * @param secrets the keys that sign context tokens, with the current signing key first
 * @param settings the runtime and bucket settings in their stored format, or an empty array if
 *     there are none
 */
public record ClusterSecrets(List<byte[]> secrets, byte[] settings) {
  private static final int FORMAT = 1;

  public ClusterSecrets {
    secrets = List.copyOf(secrets);
  }

  public byte[] encode() {
    Output out = new Output(128 + settings.length).putByte(FORMAT).putVarint(secrets.size());
    secrets.forEach(out::putBytes);
    return ChecksummedBytes.seal(out.putBytes(settings));
  }

  public static ClusterSecrets decode(byte[] bytes) {
    Input in = ChecksummedBytes.open(bytes, FORMAT);
    List<byte[]> secrets = in.getList(17, in::getBytes);
    return new ClusterSecrets(secrets, in.getBytes());
  }
}
