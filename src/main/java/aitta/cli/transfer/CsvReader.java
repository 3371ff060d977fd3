package aitta.cli.transfer;

import aitta.api.Json;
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
import java.util.Set;
import org.apache.commons.csv.CSVFormat;
import org.apache.commons.csv.CSVParser;
import org.apache.commons.csv.CSVRecord;
import org.apache.commons.io.ByteOrderMark;
import org.apache.commons.io.input.BOMInputStream;

/**
 * Reads tables as spreadsheets write them. The first line names the columns: {@code key} and {@code
 * value}, or {@code key} and others. The other columns become the fields of a map in a strong
 * bucket, and one JSON object of strings in an eventual bucket. Both omit empty cells.
 */
final class CsvReader implements ItemReader {
  private static final int LONGEST_HEADER = 64 * 1024;

  /** The largest value, and room for other cells of the row. */
  private static final int LONGEST_ROW = 32 * 1024 * 1024;

  /** Keys that are remembered to notice them a second time; some 10 MB. */
  private static final int MOST_KEYS = 100_000;

  /** Stands for bytes that are no text in the file's encoding; it is no character of any text. */
  private static final String UNREADABLE = "\uFFFF";

  private final RowReader rows;
  private final CSVFormat format;
  private final CSVParser parser;
  private final Iterator<CSVRecord> records;
  private final LeftOut leftOut;
  private final List<String> columns;
  private final int keyColumn;
  private final boolean hasValues;
  private final boolean isStrong;
  private final Map<String, Long> lines = new HashMap<>(); // of keys
  private final Deque<Item> items = new ArrayDeque<>(); // of the current row
  private long line = 1; // where the current row begins

  /**
   * Reads the first line.
   *
   * @param delimiters of which the first line has one
   * @param isStrong whether the target bucket is strong
   */
  CsvReader(InputStream in, String delimiters, LeftOut leftOut, boolean isStrong)
      throws IOException {
    this.isStrong = isStrong;
    this.leftOut = leftOut;
    BufferedReader text = new BufferedReader(decoded(in));
    format = CSVFormat.RFC4180.builder().setDelimiter(delimiter(text, delimiters)).get();
    rows = new RowReader(text);
    parser = CSVParser.parse(rows, format);
    records = parser.iterator();
    CSVRecord header = next();
    columns = header == null ? List.of() : header.stream().map(String::strip).toList();
    keyColumn = find("key");
    checkHeader();
    hasValues = columns.stream().filter(name -> !name.isEmpty()).count() == 2 && find("value") >= 0;
  }

  /** UTF-8, or UTF-16 where a byte order mark says so. */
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

  /** The delimiter that the first line has most often; reads nothing. */
  private static char delimiter(BufferedReader text, String delimiters) throws IOException {
    StringBuilder header = new StringBuilder(); // without what is quoted
    boolean quoted = false;
    text.mark(LONGEST_HEADER);
    int character = text.read();
    for (int i = 1; i < LONGEST_HEADER && character >= 0; i++) {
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
      if (!name.isEmpty() && !known.add(name)) {
        throw new IOException("line 1 names two columns '" + name + "'");
      }
    }
    if (keyColumn < 0 || known.size() < 2) {
      throw new IOException(
          "line 1 must name the columns: key and value, or key and a column for each field; it is '"
              + String.join("', '", columns)
              + "'");
    }
  }

  @Override
  public Item read() throws IOException {
    while (items.isEmpty()) {
      CSVRecord row = next();
      if (row == null) {
        return null;
      }
      if (row.stream().allMatch(String::isBlank)) {
        continue; // spreadsheets write such rows at the end
      }
      try {
        add(row);
      } catch (IllegalArgumentException e) {
        items.clear();
        if (!leftOut.isKept()) {
          throw new IOException("line " + line + " can't be read: " + e.getMessage(), e);
        }
        String text = format.format((Object[]) row.values()) + "\n";
        leftOut.keep(text.getBytes(StandardCharsets.UTF_8));
      }
    }
    return items.poll();
  }

  /** Next row; null after the last. */
  private CSVRecord next() throws IOException {
    line = parser.getCurrentLineNumber() + 1;
    rows.begin();
    try {
      return records.hasNext() ? records.next() : null;
    } catch (UncheckedIOException e) {
      String problem = String.valueOf(e.getCause().getMessage());
      String why =
          problem.contains("EOF reached")
              ? "a quote opens there that nothing closes"
              : problem.contains("encapsulated token")
                  ? "a quote stands within a cell; there it has to be doubled, and the cell quoted"
                  : problem;
      throw new IOException("line " + line + " can't be read: " + why, e.getCause());
    }
  }

  private void add(CSVRecord row) {
    if (row.stream().anyMatch(cell -> cell.contains(UNREADABLE))) {
      throw new IllegalArgumentException(
          "it is not in UTF-8; save the table as CSV UTF-8, or convert it, as with iconv -f"
              + " WINDOWS-1252 -t UTF-8");
    }
    String key = keyColumn < row.size() ? row.get(keyColumn) : "";
    if (key.isEmpty()) {
      throw new IllegalArgumentException("its key is empty");
    }
    Long earlier = lines.size() < MOST_KEYS ? lines.putIfAbsent(key, line) : lines.get(key);
    if (earlier != null) {
      throw new IllegalArgumentException("line " + earlier + " has the same key '" + key + "'");
    }
    Map<String, String> cells = new LinkedHashMap<>();
    for (int i = 0; i < row.size(); i++) {
      String name = i < columns.size() ? columns.get(i) : "";
      boolean isField = i != keyColumn && !row.get(i).isEmpty();
      if (isField && name.isEmpty()) {
        throw new IllegalArgumentException(
            "line 1 names no column for its cell " + (i + 1) + ", '" + row.get(i) + "'");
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

  private static Item item(String key, PartKind kind, String field, Value value) {
    return new Item(
        key.getBytes(StandardCharsets.UTF_8),
        kind,
        field.getBytes(StandardCharsets.UTF_8),
        List.of(new Item.Version(value, null)));
  }

  /** Bounds a row, as one whose quote is not closed has no end. */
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
      if (length > LONGEST_ROW) {
        throw new IOException("it is longer than 32 MiB; is a quote not closed?");
      }
      return read;
    }
  }
}
