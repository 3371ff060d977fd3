package aitta.cli.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** The file formats for import and export. On the command line their names are in lower case. */
public enum Format {
  /** One line of JSON per key. The reader also accepts arrays and multi-line objects. */
  NDJSON,
  /** A tar archive with one file per value. */
  TAR,
  /**
   * Comma-separated values from a spreadsheet. This format is import-only, because it cannot
   * represent siblings, content types or expiry times.
   */
  CSV,
  /** Like {@link #CSV}, but with tab-separated cells, in which a quote is an ordinary character. */
  TSV;

  /**
   * Opens a reader for this format.
   *
   * @param isStrong returns whether the target bucket is strong. It costs a request, so only the
   *     CSV and TSV readers call it.
   */
  ItemReader reader(InputStream in, SkippedRecords skipped, BooleanSupplier isStrong)
      throws IOException {
    return switch (this) {
      case NDJSON ->
          skipped.isSkippingEnabled() ? new LenientNdjsonReader(in, skipped) : new NdjsonReader(in);
      case TAR -> new TarReader(in, skipped);
      case CSV, TSV -> new CsvReader(in, this == TSV, skipped, isStrong.getAsBoolean());
    };
  }

  ItemWriter writer(OutputStream out) {
    if (isTable()) {
      throw new UnsupportedOperationException(
          this + " can be imported but not exported; use ndjson or tar");
    }
    return this == TAR ? new TarWriter(out) : new NdjsonWriter(out);
  }

  /**
   * Returns whether this format is CSV or TSV. These formats can only be imported, and they list
   * all fields of a key together in one row.
   */
  public boolean isTable() {
    return this == CSV || this == TSV;
  }

  /** Guesses the format from a file name's extension, ignoring a trailing {@code .gz}. */
  public static Format of(String file) {
    String name = file.toLowerCase(Locale.ROOT).replaceFirst("[.]gz$", "");
    return name.matches(".*[.](tar|tgz)")
        ? TAR
        : name.endsWith(".csv") ? CSV : name.endsWith(".tsv") ? TSV : NDJSON;
  }
}
