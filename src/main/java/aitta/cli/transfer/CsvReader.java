package aitta.cli.transfer;

import aitta.api.text.Json;
import aitta.client.Value;
import aitta.core.model.PartKind;
import java.io.BufferedReader;
import java.io.FilterReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads CSV files as spreadsheets write them. The first line names the columns, one of which must
 * be {@code key}.
 *
 * <p>If the only other column is {@code value}, each row is a plain value. Otherwise the non-empty
 * cells of a row become the fields of a map in a strong bucket, or one JSON object of strings in an
 * eventual bucket.
 */
final class CsvReader implements ItemReader {
  private static final int MAX_HEADER_LENGTH = 64 * 1024;

  /** The maximum length of a row, which leaves room for the largest value and the other cells. */
  private static final int MAX_ROW_LENGTH = 32 * 1024 * 1024;

  /**
   * The maximum number of keys that are remembered to detect duplicates. This many keys take about
   * 10 MB.
   */
  private static final int MAX_TRACKED_KEYS = 100_000;

  /**
   * The placeholder for bytes that are invalid in the file's encoding. U+FFFF is a Unicode
   * noncharacter, so valid text does not contain it.
   */
  private static final String UNREADABLE = "\uFFFF";

  private final RowReader rows;
  private final CSVFormat format;
  private final CSVParser parser;
  private final Iterator<CSVRecord> records;
  private final SkippedRecords skipped;
  private final List<String> columns;
  private final int keyColumn;
  private final boolean hasValues;
  private final boolean isStrong;
  private final Map<String, Long> lines = new HashMap<>(); // The line number of each key seen.
  private final Deque<Item> items = new ArrayDeque<>(); // The unread items of the current row.
  private long line = 1; // The line on which the current row begins.

  /**
   * Creates a reader and reads the header line.
   *
   * @param isTsv whether cells are separated by tabs and never quoted
   * @param isStrong whether the target bucket is strong
   */
  CsvReader(InputStream in, boolean isTsv, SkippedRecords skipped, boolean isStrong)
      throws IOException {
    this.isStrong = isStrong;
    this.skipped = skipped;
    BufferedReader text = new BufferedReader(decoded(in));
    char delimiter = isTsv ? '\t' : delimiter(text, ",;\t");
    format = CSVFormat.RFC4180.builder().setDelimiter(delimiter).setQuote(isTsv ? null : '"').get();
    rows = new RowReader(text);
    parser = CSVParser.parse(rows, format);
    records = parser.iterator();
    CSVRecord header = next();
    columns = header == null ? List.of() : header.stream().map(String::strip).toList();
    keyColumn = find("key");
    checkHeader();
    hasValues = columns.stream().filter(name -> !name.isEmpty()).count() == 2 && find("value") >= 0;
  }

  /** Decodes the input as UTF-8, or as UTF-16 if it starts with a UTF-16 byte order mark. */
  private static Reader decoded(InputStream in) throws IOException {
    BOMInputStream bytes =
        BOMInputStream.builder()
            .setInputStream(in)
            .setByteOrderMarks(ByteOrderMark.UTF_8, ByteOrderMark.UTF_16LE, ByteOrderMark.UTF_16BE)
            .get();
    Charset charset =
        bytes.hasBOM() ? Charset.forName(bytes.getBOMCharsetName()) : StandardCharsets.UTF_8;
    return new InputStreamReader(
        bytes,
        charset.newDecoder().onMalformedInput(CodingErrorAction.REPLACE).replaceWith(UNREADABLE));
  }

  /**
   * Returns the candidate delimiter that occurs most often in the header line, without consuming
   * any input.
   */
  private static char delimiter(BufferedReader text, String delimiters) throws IOException {
    StringBuilder header = new StringBuilder(); // Collects only the text outside quotes.
    boolean quoted = false;
    text.mark(MAX_HEADER_LENGTH);
    int character = text.read();
    for (int i = 1; i < MAX_HEADER_LENGTH && character >= 0; i++) {
      if (character == '"') {
        quoted = !quoted;
      } else if (!quoted) {
        header.append((char) character);
      }
      boolean isEnd = !quoted && (character == '\n' || character == '\r');
      character = isEnd ? -1 : text.read();
    }
    text.reset();
    return (char)
        delimiters
            .chars()
            .reduce((a, b) -> count(header, b) > count(header, a) ? b : a)
            .orElseThrow();
  }

  private static long count(CharSequence text, int character) {
    return text.chars().filter(one -> one == character).count();
  }

  private int find(String name) {
    for (int i = 0; i < columns.size(); i++) {
      if (columns.get(i).equalsIgnoreCase(name)) {
        return i;
      }
    }
    return -1;
  }

  private void checkHeader() throws IOException {
    Set<String> known = new HashSet<>();
    for (String name : columns) {
      if (name.contains(UNREADABLE)) {
        throw new IOException("line 1 is not valid UTF-8; save the file as CSV UTF-8");
      }
      if (!name.isEmpty() && !known.add(name)) {
        throw new IOException("line 1 names two columns '" + name + "'");
      }
    }
    if (keyColumn < 0 || known.size() < 2) {
      throw new IOException(
          "line 1 must name the columns: key and value, or key and a column for each field; found '"
              + String.join("', '", columns)
              + "'");
    }
  }

  @Override
  public @Nullable Item read() throws IOException {
    while (items.isEmpty()) {
      CSVRecord row = next();
      if (row == null) {
        return null;
      }
      if (row.stream().allMatch(String::isBlank)) {
        continue; // Spreadsheets often append blank rows.
      }
      try {
        add(row);
      } catch (IllegalArgumentException e) {
        items.clear();
        if (!skipped.isSkippingEnabled()) {
          throw new IOException("line " + line + " can't be read: " + e.getMessage(), e);
        }
        String text = format.format((Object[]) row.values()) + "\n";
        skipped.save(text.getBytes(StandardCharsets.UTF_8));
      }
    }
    return items.poll();
  }

  private @Nullable CSVRecord next() throws IOException {
    line = parser.getCurrentLineNumber() + 1;
    rows.begin();
    try {
      return records.hasNext() ? records.next() : null;
    } catch (UncheckedIOException e) {
      String problem = String.valueOf(Objects.requireNonNull(e.getCause()).getMessage());
      String why =
          problem.contains("EOF reached")
              ? "a quoted cell is never closed; add the closing quote"
              : problem.contains("encapsulated token")
                  ? "a cell contains an unescaped quote; double it and quote the whole cell"
                  : problem;
      throw new IOException("line " + line + " can't be read: " + why, e.getCause());
    }
  }

  private void add(CSVRecord row) {
    if (row.stream().anyMatch(cell -> cell.contains(UNREADABLE))) {
      throw new IllegalArgumentException(
          "the row is not valid UTF-8; save the file as CSV UTF-8, or convert it with a command such as iconv -f"
              + " WINDOWS-1252 -t UTF-8");
    }
    if (columns.stream().skip(row.size()).anyMatch(name -> !name.isEmpty())) {
      throw new IllegalArgumentException(
          "the row has fewer cells than the header line; an empty cell needs its delimiter too");
    }
    String key = row.get(keyColumn);
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the key cell is empty");
    }
    Long earlier = lines.size() < MAX_TRACKED_KEYS ? lines.putIfAbsent(key, line) : lines.get(key);
    if (earlier != null) {
      throw new IllegalArgumentException("line " + earlier + " has the same key '" + key + "'");
    }
    Map<String, String> cells = new LinkedHashMap<>();
    for (int i = 0; i < row.size(); i++) {
      String name = i < columns.size() ? columns.get(i) : "";
      boolean isField = i != keyColumn && !row.get(i).isEmpty();
      if (isField && name.isEmpty()) {
        throw new IllegalArgumentException(
            "the header line has no column name for cell " + (i + 1) + ", '" + row.get(i) + "'");
      }
      if (isField) {
        cells.put(name, row.get(i));
      }
    }
    if (hasValues) {
      items.add(
          item(key, null, "", Value.text(cells.getOrDefault(columns.get(find("value")), ""))));
    } else if (cells.isEmpty()) {
      throw new IllegalArgumentException("key '" + key + "' has no field: all its cells are empty");
    } else if (isStrong) {
      cells.forEach((name, cell) -> items.add(item(key, PartKind.MAP, name, Value.text(cell))));
    } else {
      items.add(item(key, null, "", Value.json(Json.bytes(cells))));
    }
  }

  private static Item item(String key, @Nullable PartKind kind, String field, Value value) {
    return new Item(
        key.getBytes(StandardCharsets.UTF_8),
        kind,
        field.getBytes(StandardCharsets.UTF_8),
        List.of(new Item.Version(value, null)));
  }

  /**
   * Limits the length of a row, because a row with an unclosed quote would otherwise consume the
   * rest of the input.
   */
  private static final class RowReader extends FilterReader {
    private long length;

    RowReader(Reader in) {
      super(in);
    }

    void begin() {
      length = 0;
    }

    @Override
    public int read(char[] buffer, int from, int count) throws IOException {
      int read = super.read(buffer, from, count);
      length += Math.max(0, read);
      if (length > MAX_ROW_LENGTH) {
        throw new IOException("the row is longer than 32 MiB; check for a missing closing quote");
      }
      return read;
    }
  }
}
