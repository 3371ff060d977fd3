package aitta.cli.option;

import aitta.cli.output.Console;
import aitta.cli.output.ProgressBar;
import aitta.cli.output.ProgressBar.Style;
import java.util.Locale;
import picocli.CommandLine.Option;

/** Options for the display of progress. */
public final class ProgressOptions {
  private enum Choice {
    AUTO,
    BAR,
    PLAIN,
    NONE
  }

  @Option(
      names = "--progress",
      paramLabel = "HOW",
      defaultValue = "auto",
      description =
          "Progress display: bar, plain (a line every 10 seconds), none, or auto, which is"
              + " bar on a terminal and plain elsewhere (default: ${DEFAULT-VALUE}).")
  private Choice choice;

  public ProgressBar bar(Console console, String what, String unit) {
    Style style =
        choice == Choice.AUTO
            ? console.isTerminal() ? Style.BAR : Style.PLAIN
            : Style.valueOf(choice.name().toUpperCase(Locale.ROOT));
    return new ProgressBar(console.err(), style, what, unit, System::nanoTime);
  }
}
