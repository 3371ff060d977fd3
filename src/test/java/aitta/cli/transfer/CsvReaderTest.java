package aitta.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.client.Value;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests reading CSV and TSV files as spreadsheets write them. */
class CsvReaderTest {
  @TempDir Path folder;

  private static List<String> read(InputStream in, Format format, SkippedRecords skipped)
      throws IOException {
    ItemReader reader = format.reader(in, skipped, () -> true);
    List<String> items = new ArrayList<>();
    for (Item item = reader.read(); item != null; item = reader.read()) {
      items.add(item.name() + "=" + item.versions().get(0).value().asText());
    }
    return items;
  }

  private static List<String> read(byte[] table) throws IOException {
    return read(new ByteArrayInputStream(table), Format.CSV, new SkippedRecords(null));
  }

  private static List<String> read(String table) throws IOException {
    return read(table.getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key,value\nrye,\"a,b;\nc \"\"d\"\"\"\noats,\n",
        "key;value\r\nrye;\"a,b;\nc \"\"d\"\"\"\r\noats;\r\n;\r\n\r\n",
        "\ufeff\"Key\"\t Value \nrye\t\"a,b;\nc \"\"d\"\"\"\noats\t",
        "value;key;\n\"a,b;\nc \"\"d\"\"\";rye;\n;oats;"
      })
  void detectsCommaSemicolonAndTabDelimiters(String table) throws IOException {
    assertThat(read(table)).containsExactly("rye=a,b;\nc \"d\"", "oats=");
  }

  @Test
  void nonKeyColumnsAreImportedAsOneJsonValueIfTheBucketIsEventuallyConsistent()
      throws IOException {
    byte[] table =
        "name;key;price\n\"Rye \"\"A\"\"\";17;2,50\n;18;3\n".getBytes(StandardCharsets.UTF_8);
    ItemReader reader =
        Format.CSV.reader(new ByteArrayInputStream(table), new SkippedRecords(null), () -> false);
    Item first = reader.read();
    assertThat(first.name()).isEqualTo("17");
    Value value = first.versions().get(0).value();
    assertThat(value.contentType()).isEqualTo("application/json");
    assertThat(value.asText()).isEqualTo("{\"name\":\"Rye \\\"A\\\"\",\"price\":\"2,50\"}");
    assertThat(reader.read().versions().get(0).value().asText()).isEqualTo("{\"price\":\"3\"}");
    assertThat(reader.read()).isNull();
  }

  @Test
  void nonKeyColumnsAreImportedAsMapFieldsIfTheBucketIsStronglyConsistent() throws IOException {
    assertThat(read("key;name;price;value\n17;Rukiin jyvä;2,50;x\n18;;3;\n"))
        .containsExactly(
            "17/map/name=Rukiin jyvä", "17/map/price=2,50", "17/map/value=x", "18/map/price=3");
  }

  @Test
  void utf16IsDetectedByItsByteOrderMark() throws IOException {
    byte[] table = "\ufeffkey\tvalue\njyvä\tä".getBytes(StandardCharsets.UTF_16LE);
    assertThat(read(new ByteArrayInputStream(table), Format.TSV, new SkippedRecords(null)))
        .containsExactly("jyv%C3%A4=ä");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "key,value;a,\"b;c\";,d           | line 4 can't be read: the key cell is empty",
        "key,value;a,b;b,c;a,d            | line 4 can't be read: line 2 has the same key 'a'",
        "key,value;a,\"b;c\";d,e,f        | line 4 can't be read: the header line has no column name for"
            + " cell 3",
        "key,name,price;a,b,c;d,,         | line 3 can't be read: key 'd' has no field",
        "key,value;a,b;c,\"d;e,f;g,h      | line 3 can't be read: a quoted cell is never closed",
        "key,value;a,b;c,\"d\"e           | line 3 can't be read: a cell contains an unescaped quote",
        "key,value;a,b;c d                | line 3 can't be read: the row has fewer cells",
        "key,name,name;a,b,c              | line 1 names two columns 'name'",
        "sku,price;a,b                    | line 1 must name the columns: key and value, or",
        "key;a                            | line 1 must name the columns",
        "''                               | line 1 must name the columns"
      })
  void invalidInputIsReportedWithItsLineNumber(String lines, String problem) {
    assertThatThrownBy(() -> read(lines.replace(';', '\n')))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(problem);
  }

  @Test
  void invalidUtf8IsReportedWithItsLineNumber() {
    byte[] table = "key,value\na,b\nc,\u00e4\n".getBytes(Charset.forName("windows-1252"));
    assertThatThrownBy(() -> read(table))
        .hasMessageContaining("line 3")
        .hasMessageContaining("UTF-8");
  }

  @Test
  void invalidRowsAreSkippedAndSavedToAFileIfSkippingIsEnabled() throws IOException {
    Path bad = folder.resolve("bad");
    byte[] table = "key;value\n;\"x;y\"\nb;c\n".getBytes(StandardCharsets.UTF_8);
    assertThat(read(new ByteArrayInputStream(table), Format.CSV, new SkippedRecords(bad)))
        .containsExactly("b=c");
    assertThat(bad).hasContent("\"\";\"x;y\"");
  }

  /** The quote in the input is never closed, so without a limit the row would exhaust memory. */
  @Test
  void rowLongerThanTheLimitIsRejected() {
    byte[] start = "key,value\na,\"".getBytes(StandardCharsets.UTF_8);
    InputStream endless =
        new InputStream() {
          @Override
          public int read() {
            return 'x';
          }

          @Override
          public int read(byte[] buffer, int from, int length) {
            Arrays.fill(buffer, from, from + length, (byte) 'x');
            return length;
          }
        };
    InputStream in = new SequenceInputStream(new ByteArrayInputStream(start), endless);
    assertThatThrownBy(() -> read(in, Format.CSV, new SkippedRecords(null)))
        .hasMessageContaining("line 2 can't be read: the row is longer than 32 MiB");
  }

  @Test
  void quotesInTsvAreOrdinaryCharacters() throws IOException {
    Path bad = folder.resolve("bad");
    byte[] table =
        "key\tvalue\na\t\"Deluxe rake\nb\t\"Hoe\"\n\t\"x\nc\tNail 3\"\n"
            .getBytes(StandardCharsets.UTF_8);
    assertThat(read(new ByteArrayInputStream(table), Format.TSV, new SkippedRecords(bad)))
        .containsExactly("a=\"Deluxe rake", "b=\"Hoe\"", "c=Nail 3\"");
    assertThat(bad).hasContent("\t\"x");
  }

  @Test
  void columnNameInAnotherEncodingIsRefused() {
    assertThatThrownBy(() -> read("key,jyvä\na,b\n".getBytes(StandardCharsets.ISO_8859_1)))
        .hasMessageContaining("line 1 is not valid UTF-8");
  }
}
