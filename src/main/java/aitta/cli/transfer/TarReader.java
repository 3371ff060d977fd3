package aitta.cli.transfer;

import aitta.api.text.KeyText;
import aitta.client.Value;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.jspecify.annotations.Nullable;

/**
 * Reads items from a tar archive. If the archive lacks the headers that {@link TarWriter} adds,
 * each file name becomes a key. A hard link gets the value of the earlier file that it points to.
 * Symbolic links, pipes and other special files are skipped.
 */
final class TarReader implements ItemReader {
  private static final int MAX_VALUE_BYTES = 16 * 1024 * 1024;
  private static final int MAX_SIBLINGS = 1000;
  private static final int BUFFER = 64 * 1024;

  /**
   * The maximum total size of the earlier files that are cached to resolve hard links, in bytes.
   */
  private static final int MAX_CACHED_BYTES = 32 * 1024 * 1024;

  private final SkippedRecords skipped;
  private final Map<String, byte[]> earlier = new LinkedHashMap<>();
  private long earlierBytes;
  private final Tail tail;
  private final TarArchiveInputStream in;

  TarReader(InputStream in, SkippedRecords skipped) {
    this.skipped = skipped;
    this.tail = new Tail(new BufferedInputStream(in, BUFFER));
    this.in = new TarArchiveInputStream(tail, StandardCharsets.ISO_8859_1.name());
  }

  @Override
  public @Nullable Item read() throws IOException {
    TarArchiveEntry entry = next();
    if (entry == null) {
      return null;
    }
    try {
      byte[] key = key(entry);
      String field = entry.getExtraPaxHeader(TarWriter.FIELD);
      List<Item.Version> versions = new ArrayList<>();
      int count = siblings(entry);
      versions.add(version(entry));
      while (versions.size() < count) {
        TarArchiveEntry sibling = next();
        if (sibling == null
            || !Arrays.equals(key, key(sibling))
            || !Objects.equals(field, sibling.getExtraPaxHeader(TarWriter.FIELD))) {
          throw new IllegalArgumentException(
              "some siblings of this key are missing from the archive");
        }
        versions.add(version(sibling));
      }
      if (field == null) {
        return new Item(key, versions);
      }
      String[] kindAndName = field.split("/", 2);
      if (kindAndName.length < 2) {
        throw new IllegalArgumentException(TarWriter.FIELD + " must have the form map/name");
      }
      PartKind kind = PartKind.valueOf(kindAndName[0].toUpperCase(Locale.ROOT));
      return new Item(key, kind, KeyText.decode(kindAndName[1]), versions);
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new IOException(entry.getName() + " can't be read: " + e.getMessage(), e);
    }
  }

  /** Returns the next regular file or hard link, or null at the end of the archive. */
  private @Nullable TarArchiveEntry next() throws IOException {
    TarArchiveEntry entry = nextHeader();
    while (entry != null && (entry.isDirectory() || !hasContent(entry))) {
      if (!entry.isDirectory()) {
        skipped.add();
      }
      entry = nextHeader();
    }
    if (entry == null && !tail.isComplete()) {
      throw new IOException("the archive was cut off: its end-of-archive marker is missing");
    }
    return entry;
  }

  private @Nullable TarArchiveEntry nextHeader() throws IOException {
    try {
      return in.getNextEntry();
    } catch (RuntimeException e) {
      // The library reports some malformed headers with unchecked exceptions.
      throw new IOException("the archive has a malformed header: " + e.getMessage(), e);
    }
  }

  private static boolean hasContent(TarArchiveEntry entry) {
    return switch (entry.getLinkFlag()) {
      case TarConstants.LF_OLDNORM,
          TarConstants.LF_NORMAL,
          TarConstants.LF_CONTIG,
          TarConstants.LF_GNUTYPE_SPARSE,
          TarConstants.LF_LINK ->
          true;
      default -> false;
    };
  }

  private static byte[] key(TarArchiveEntry entry) {
    String encoded = entry.getExtraPaxHeader(TarWriter.KEY);
    return encoded == null ? bytes(entry.getName()) : KeyText.decode(encoded);
  }

  /**
   * Converts a file name to the bytes of a key. The tar library decodes names as one character per
   * byte, except in PAX headers, which are UTF-8. A name that is not valid UTF-8 is treated as
   * Latin-1, so that different names yield different keys.
   */
  private static byte[] bytes(String name) {
    if (name.indexOf('\uFFFD') >= 0) {
      throw new IllegalArgumentException("the file name is not UTF-8");
    }
    byte[] bytes = name.getBytes(StandardCharsets.ISO_8859_1);
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean isUtf8 =
        new String(bytes, StandardCharsets.ISO_8859_1).equals(name) && text.indexOf('\uFFFD') < 0;
    return isUtf8 ? bytes : Key.utf8(name);
  }

  private static int siblings(TarArchiveEntry entry) {
    String count = entry.getExtraPaxHeader(TarWriter.SIBLINGS);
    int siblings = count == null ? 1 : Integer.parseInt(count);
    if (siblings < 1 || siblings > MAX_SIBLINGS) {
      throw new IllegalArgumentException(
          "the file's sibling count must be 1 to 1000, but is " + siblings);
    }
    return siblings;
  }

  private Item.Version version(TarArchiveEntry entry) throws IOException {
    byte[] bytes = entry.isLink() ? earlier.get(entry.getLinkName()) : content(entry);
    if (bytes == null) {
      throw new IllegalArgumentException(
          "the file is a hard link to "
              + entry.getLinkName()
              + ", which is missing or too far back in the archive; create the archive with"
              + " tar --hard-dereference");
    }
    String type = entry.getExtraPaxHeader(TarWriter.TYPE);
    String expires = entry.getExtraPaxHeader(TarWriter.EXPIRES);
    Value value =
        new Value(
            bytes,
            type == null ? Value.OCTET_STREAM : type,
            entry.getExtraPaxHeader(TarWriter.ENCODING));
    return Item.Version.fromFile(value, expires == null ? null : Instant.parse(expires));
  }

  private byte[] content(TarArchiveEntry entry) throws IOException {
    long size = entry.isSparse() ? entry.getRealSize() : entry.getSize();
    if (size > MAX_VALUE_BYTES) {
      throw new IllegalArgumentException(
          "the file has " + size + " bytes, but a value may have at most 16 MiB");
    }
    byte[] bytes = in.readNBytes((int) size);
    if (bytes.length < size) {
      throw new IllegalArgumentException("the archive is truncated in the middle of this file");
    }
    if (entry.getExtraPaxHeader(TarWriter.KEY) == null) {
      byte[] replaced = earlier.put(entry.getName(), bytes);
      earlierBytes += bytes.length - (replaced == null ? 0 : replaced.length);
      for (Iterator<byte[]> oldest = earlier.values().iterator();
          earlierBytes > MAX_CACHED_BYTES; ) {
        earlierBytes -= oldest.next().length;
        oldest.remove();
      }
    }
    return bytes;
  }

  /**
   * Counts the zero bytes at the end of the stream. A complete tar archive ends with two 512-byte
   * records of zeros, but the tar library does not check for them.
   */
  private static final class Tail extends InputStream {
    private static final int EMPTY_RECORDS = 2 * 512;

    private final InputStream in;
    private long zeros;

    Tail(InputStream in) {
      this.in = in;
    }

    @Override
    public int read() throws IOException {
      int b = in.read();
      zeros = b == 0 ? zeros + 1 : b > 0 ? 0 : zeros;
      return b;
    }

    @Override
    public int read(byte[] buffer, int from, int length) throws IOException {
      int read = in.read(buffer, from, length);
      int trailing = 0;
      while (trailing < read && buffer[from + read - 1 - trailing] == 0) {
        trailing++;
      }
      zeros = trailing < read ? trailing : zeros + trailing;
      return read;
    }

    boolean isComplete() throws IOException {
      transferTo(OutputStream.nullOutputStream()); // Consume the padding.

      return zeros >= EMPTY_RECORDS;
    }
  }
}
