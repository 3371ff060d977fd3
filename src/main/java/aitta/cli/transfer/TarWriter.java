package aitta.cli.transfer;

import aitta.api.text.KeyText;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Writes a tar archive with one file per value, which any tar program can extract.
 *
 * <p>A file's name is the percent-encoded key, or {@code key/map/field} for a field of a map. The
 * encoding ensures that no file can escape the extraction directory. Metadata is stored in PAX
 * extended headers.
 */
final class TarWriter implements ItemWriter {
  static final String KEY = "AITTA.key";

  /**
   * The PAX header with the kind and name of a field, as in {@code map/apples}. It is absent for a
   * plain value.
   */
  static final String FIELD = "AITTA.field";

  static final String TYPE = "AITTA.contentType";
  static final String ENCODING = "AITTA.contentEncoding";
  static final String EXPIRES = "AITTA.expires";
  static final String SIBLINGS = "AITTA.siblings";

  /**
   * Separates the key from the sibling number in a file name. This character never occurs in a
   * percent-encoded name.
   */
  private static final char SIBLING_SEPARATOR = '#';

  private final OutputStream under;
  private final TarArchiveOutputStream out;

  TarWriter(OutputStream out) {
    this.under = out;
    this.out = new TarArchiveOutputStream(out, StandardCharsets.UTF_8.name());
    this.out.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
    this.out.setBigNumberMode(TarArchiveOutputStream.BIGNUMBER_POSIX);
  }

  @Override
  public void write(Item item) throws IOException {
    int count = item.versions().size();
    for (int i = 0; i < count; i++) {
      Item.Version version = item.versions().get(i);
      TarArchiveEntry entry =
          new TarArchiveEntry(count == 1 ? item.name() : item.name() + SIBLING_SEPARATOR + (i + 1));
      entry.setSize(version.value().bytes().length);
      entry.setModTime(0L); // A fixed time makes archives reproducible.
      entry.addPaxHeader(KEY, KeyText.encode(item.key()));
      if (item.kind() != null) {
        entry.addPaxHeader(FIELD, item.kind().label() + "/" + KeyText.encode(item.field()));
      }
      entry.addPaxHeader(TYPE, version.value().contentType());
      if (version.value().contentEncoding() != null) {
        entry.addPaxHeader(ENCODING, version.value().contentEncoding());
      }
      if (version.expires() != null) {
        entry.addPaxHeader(EXPIRES, version.expires().toString());
      }
      if (count > 1) {
        entry.addPaxHeader(SIBLINGS, Integer.toString(count));
      }
      out.putArchiveEntry(entry);
      out.write(version.value().bytes());
      out.closeArchiveEntry();
    }
  }

  @Override
  public void flush() throws IOException {
    out.flush();
    under.flush(); // The tar stream's own flush writes only whole blocks.
  }

  @Override
  public void finish() throws IOException {
    out.finish();
    flush();
  }
}
