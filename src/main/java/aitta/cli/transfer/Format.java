package aitta.cli.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Locale;
import java.util.function.BooleanSupplier;

/** File formats; users type the names in lower case. */
public enum Format {
  /** One line of JSON per key; other layouts are read too. */
  NDJSON {
    @Override
    ItemReader reader(InputStream in, LeftOut leftOut, BooleanSupplier isStrong)
        throws IOException {
      return leftOut.isKept() ? new LineReader(in, leftOut) : new NdjsonReader(in);
    }

    @Override
    ItemWriter writer(OutputStream out) {
      return new NdjsonWriter(out);
    }
  },
  /** Tar archive with one file per value. */
  TAR {
    @Override
    ItemReader reader(InputStream in, LeftOut leftOut, BooleanSupplier isStrong) {
      return new TarReader(in, leftOut);
    }

    @Override
    ItemWriter writer(OutputStream out) {
      return new TarWriter(out);
    }
  },
  /** Table of a spreadsheet; read only, as it has no place for siblings, types and expiry. */
  CSV {
    @Override
    ItemReader reader(InputStream in, LeftOut leftOut, BooleanSupplier isStrong)
        throws IOException {
      return new CsvReader(in, ",;\t", leftOut, isStrong.getAsBoolean());
    }
  },
  /** The same with tabs between the cells. */
  TSV {
    @Override
    ItemReader reader(InputStream in, LeftOut leftOut, BooleanSupplier isStrong)
        throws IOException {
      return new CsvReader(in, "\t", leftOut, isStrong.getAsBoolean());
    }
  };

  /**
   * Opens a reader.
   *
   * @param isStrong returns whether the target bucket is strong. Only tables call it, because it
   *     costs a request.
   */
  abstract ItemReader reader(InputStream in, LeftOut leftOut, BooleanSupplier isStrong)
      throws IOException;

  ItemWriter writer(OutputStream out) {
    throw new UnsupportedOperationException(this + " is only read");
  }

  /** Whether it is only read; all fields of an object follow one another in it. */
  public boolean isTable() {
    return this == CSV || this == TSV;
  }

  /** Guesses the format from the ending of the file's name; it may be packed. */
  public static Format of(String file) {
    String name = file.toLowerCase(Locale.ROOT).replaceFirst("[.]gz$", "");
    return name.matches(".*[.](tar|tgz)")
        ? TAR
        : name.endsWith(".csv") ? CSV : name.endsWith(".tsv") ? TSV : NDJSON;
  }
}
