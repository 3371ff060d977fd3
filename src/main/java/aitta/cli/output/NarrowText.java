package aitta.cli.output;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Prints sentences and tables in lines of at most {@value #WIDTH} columns, without omissions. */
public record NarrowText(PrintStream out) {
  public static final int WIDTH = 100;
  private static final String INDENT = "  ";

  /** Wraps text at spaces, and within a word only if that word is longer than a line. */
  public void paragraph(String text) {
    String rest = text;
    while (rest.length() > WIDTH) {
      int space = rest.lastIndexOf(' ', WIDTH);
      int end = space > INDENT.length() ? space : WIDTH;
      out.println(rest.substring(0, end));
      rest = INDENT + rest.substring(end).stripLeading();
    }
    out.println(rest);
  }

  /**
   * Prints a table after an empty line. Columns that do not fit continue in another table, which
   * repeats the first column. If a cell is too wide for any table, each row becomes a paragraph.
   */
  public void table(Report report) {
    int[] widths = new int[report.heading().size()];
    for (List<String> row :
        Stream.concat(Stream.of(report.heading()), report.rows().stream()).toList()) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], row.get(i).length());
        if (widths[i] > Table.WIDEST) {
          paragraphs(report);
          return;
        }
      }
    }
    for (int from = 1, to = 1; from < widths.length; from = to) {
      int used = widths[0];
      while (to < widths.length && used + Table.GAP.length() + widths[to] <= WIDTH) {
        used += Table.GAP.length() + widths[to++];
      }
      out.println();
      Table table = new Table(out, cells(report.heading(), from, to));
      for (List<String> row : report.rows()) {
        table.add(cells(row, from, to));
      }
      table.end();
    }
  }

  private static List<String> cells(List<String> row, int from, int to) {
    return Stream.concat(Stream.of(row.get(0)), row.subList(from, to).stream()).toList();
  }

  private void paragraphs(Report report) {
    for (List<String> row : report.rows()) {
      List<String> pairs = new ArrayList<>();
      for (int i = 0; i < row.size(); i++) {
        pairs.add(report.heading().get(i) + " " + row.get(i));
      }
      out.println();
      paragraph(String.join(", ", pairs));
    }
  }
}
