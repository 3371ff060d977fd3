package aitta.cli.data;

import static aitta.cli.output.Report.row;

import aitta.cli.output.Amounts;
import aitta.cli.output.Printer;
import aitta.cli.subcommand.KeyNames;
import aitta.cli.transfer.Item;
import aitta.cli.transfer.NdjsonWriter;
import aitta.client.AittaClient;
import aitta.client.Field;
import aitta.client.FieldOptions;
import aitta.client.ReadResult;
import aitta.client.Value;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.util.List;

/**
 * Prints the fields of a map, set or sorted set. Only one page of fields is held in memory at a
 * time.
 */
record FieldReports(AittaClient client, KeyNames names, Printer printer) {
  private static final int MAX_SHOWN_BYTES = 100;

  /**
   * Prints the fields of {@code object}, fetching further pages as needed.
   *
   * @param first the first page, in the requested order
   * @param options the options with which the first page was read
   * @param limit the maximum number of fields to print
   */
  void print(Key object, ReadResult.Fields first, FieldOptions options, long limit) {
    printer.begin(
        switch (first.kind()) {
          case SET -> List.of("MEMBER");
          case RANKING -> List.of("MEMBER", "NUMBER");
          default -> List.of("FIELD", "VALUE");
        });
    long left = limit;
    ReadResult.Fields page = first;
    while (true) {
      for (Field field : page.fields()) {
        String name = names.format(field.key().part());
        printer.entry(
            first.kind() == PartKind.SET ? row(name) : row(name, shown(field.value())),
            NdjsonWriter.line(Item.of(field, page.expires())));
        if (--left == 0) {
          printer.end();
          return;
        }
      }
      if (page.next() == null) {
        printer.end();
        return;
      }
      page = client.page(object, options.after(page));
    }
  }

  /** Returns the value itself if it is short printable text, and otherwise its size and type. */
  static String shown(Value value) {
    String text = value.bytes().length > MAX_SHOWN_BYTES ? null : KeyNames.printable(value.bytes());
    return text != null ? text : Amounts.bytes(value.bytes().length) + " of " + value.contentType();
  }
}
