package aitta.server.backup.restore;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.strong.RestoredFields;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.backup.format.ChecksummedBytes;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch of keys, with their siblings, to restore into a cluster. It is the body of {@code POST
 * /v1/cluster/restore}.
 *
 * <p>Format 2 has these fields, in order:
 *
 * <ol>
 *   <li>the format version, one byte
 *   <li>the number of secrets
 *   <li>each secret, prefixed by its length
 *   <li>the number of keys
 *   <li>for each key: its bucket, its name, and its siblings prefixed by their length
 *   <li>a CRC-32C of all preceding bytes
 * </ol>
 *
 * @param secrets the keys with which the original cluster signed context tokens, with the current
 *     signing key first. Every batch carries them, so that batches are independent
 */
public record RestoreBatch(List<byte[]> secrets, List<Entry> entries) {
  /** Maximum size of a batch. It exceeds the maximum size of one key's siblings. */
  public static final int MAX_BYTES = 72 << 20;

  private static final int FORMAT = 2;

  public record Entry(Key key, Siblings siblings) {
    /** Returns an upper bound on the entry's encoded size in bytes. */
    public int sizeBound() {
      int names = key.bucket().length() + key.name().length + key.part().length;
      return 40 + names + SiblingsFormat.sizeBound(siblings);
    }
  }

  public RestoreBatch {
    secrets = List.copyOf(secrets);
    entries = List.copyOf(entries);
  }

  public byte[] encode() {
    int size = 64 + 80 * secrets.size() + entries.stream().mapToInt(Entry::sizeBound).sum();
    Output out = new Output(size).putByte(FORMAT).putVarint(secrets.size());
    secrets.forEach(out::putBytes);
    out.putVarint(entries.size());
    for (Entry entry : entries) {
      entry.key().writeTo(out);
      out.putBytes(SiblingsFormat.encode(entry.siblings()));
    }
    return ChecksummedBytes.seal(out);
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws MalformedException if the bytes are not a valid batch
   */
  public static RestoreBatch decode(byte[] bytes) {
    Input in = ChecksummedBytes.open(bytes, FORMAT);
    List<byte[]> secrets = new ArrayList<>();
    for (int left = in.getCount(17); left > 0; left--) {
      byte[] secret = in.getBytes();
      if (secret.length < 16) {
        throw new MalformedException("a secret must have at least 16 bytes, not " + secret.length);
      }
      secrets.add(secret);
    }
    if (secrets.isEmpty()) {
      throw new MalformedException("a restore batch must contain the cluster's secrets");
    }
    List<Entry> entries = new ArrayList<>();
    try {
      for (int left = in.getCount(4); left > 0; left--) {
        Key key = Key.readFrom(in);
        Siblings siblings = SiblingsFormat.decode(in.getBytes());
        siblings.versions().forEach(version -> RestoredFields.check(key, version));
        entries.add(new Entry(key, siblings));
      }
    } catch (IllegalArgumentException e) {
      throw new MalformedException(e.getMessage());
    }
    return new RestoreBatch(secrets, entries);
  }
}
