package aitta.cli;

import static aitta.cli.output.Report.row;

import aitta.cli.output.Amounts;
import aitta.cli.output.Printer;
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

/** Prints the fields of an object, one page in memory at a time. */
record FieldReports(AittaClient client, KeyNames names, Printer printer) {
  private static final int LONGEST = 100;

  /**
   * Prints fields.
   *
   * @param first page in the wanted order
   * @param options by which it was read
   * @param limit most fields to print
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
        String name = names.shown(field.key().part());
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

  /** A short text; of any other value its size and type. */
  static String shown(Value value) {
    String text = value.bytes().length > LONGEST ? null : KeyNames.printable(value.bytes());
    return text != null ? text : Amounts.bytes(value.bytes().length) + " of " + value.contentType();
  }
}
