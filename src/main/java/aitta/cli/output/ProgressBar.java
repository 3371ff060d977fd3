package aitta.cli.output;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Shows the progress of a long operation, as a bar on a terminal or as periodic plain lines
 * elsewhere. This class is not thread-safe.
 */
public final class ProgressBar {
  /** How progress is displayed. */
  public enum Style {
    BAR,
    PLAIN,
    NONE
  }

  private static final long BAR_NANOS = Duration.ofMillis(200).toNanos();
  private static final long PLAIN_NANOS = Duration.ofSeconds(10).toNanos();
  private static final int WIDTH = 24;

  private final PrintStream out;
  private final Style style;
  private final String what;
  private final String unit;
  private final LongSupplier nanos;
  private final long started;
  private long base;
  private long lastShown;
  private int lastLength;
  private String heldUpBy = "";

  /**
   * Creates a progress display and starts its clock.
   *
   * @param what the name of the operation, such as {@code import}
   * @param unit the unit of the count, such as {@code keys}
   * @param nanos a monotonic clock like {@link System#nanoTime}
   */
  public ProgressBar(PrintStream out, Style style, String what, String unit, LongSupplier nanos) {
    this.out = out;
    this.style = style;
    this.what = what;
    this.unit = unit;
    this.nanos = nanos;
    this.started = nanos.getAsLong();
    this.lastShown = started;
  }

  /**
   * Reports that the operation resumes an earlier run that completed {@code count} items. Those
   * items do not count towards the displayed rate.
   */
  public void resumeAt(long count) {
    base = count;
    if (style != Style.NONE) {
      out.println(what + ": continues after " + count + " " + unit + " of an earlier run");
    }
  }

  /**
   * Updates the display, at most every 200 ms for a bar and every 10 s for plain lines.
   *
   * @param count the number of completed items
   * @param done the completed amount of work, in the unit of {@code total}
   * @param total the total amount of work, or 0 or less if unknown
   */
  public void update(long count, long done, long total) {
    long now = nanos.getAsLong();
    if (style != Style.NONE && now - lastShown >= (style == Style.BAR ? BAR_NANOS : PLAIN_NANOS)) {
      lastShown = now;
      show(text(count, done, total, now) + heldUpBy, false);
    }
  }

  /**
   * Sets what the operation is waiting for. If this differs from the previous call, the next update
   * is displayed without the usual delay.
   *
   * @param who the blocking nodes or reasons; empty if nothing blocks the operation
   */
  public void heldUpBy(List<?> who) {
    String names = who.stream().map(Object::toString).collect(Collectors.joining(", "));
    String now = names.isEmpty() ? "" : "; waiting for " + names;
    if (!now.equals(heldUpBy)) {
      heldUpBy = now;
      lastShown = nanos.getAsLong() - PLAIN_NANOS;
    }
  }

  /** Prints the final count of a completed operation, unless progress is disabled. */
  public void end(long count) {
    end(count, true);
  }

  /**
   * Prints the last known count, unless progress is disabled.
   *
   * @param done true if the operation has completed, false if it continues in the background
   */
  public void end(long count, boolean done) {
    if (style != Style.NONE) {
      String how = done ? ", done" : ", not done yet; it continues" + heldUpBy;
      show(text(count, 0, 0, nanos.getAsLong()) + how, true);
    }
  }

  /** Ends the bar's line, so that an error message starts on a new one. */
  public void endLine() {
    if (style == Style.BAR && lastLength > 0) {
      out.println();
      lastLength = 0;
    }
  }

  private String text(long count, long done, long total, long now) {
    double seconds = Math.max(1e-3, (now - started) / 1e9);
    double rate = (count - base) / seconds;
    StringBuilder text = new StringBuilder(what).append(": ");
    if (total > 0) {
      double share = Math.min(1.0, (double) done / total);
      if (style == Style.BAR) {
        int full = (int) (share * WIDTH);
        text.append('[').append("#".repeat(full)).append(".".repeat(WIDTH - full)).append("] ");
      }
      text.append(String.format(Locale.ROOT, "%.0f%%, ", share * 100));
    }
    text.append(String.format(Locale.ROOT, "%d %s, %.0f/s", count, unit, rate));
    if (total > 0 && done > 0 && done < total) {
      long left = (long) (seconds * (total - done) / done);
      text.append(", ").append(Amounts.time(Duration.ofSeconds(left))).append(" left");
    }
    return text.toString();
  }

  private void show(String text, boolean last) {
    if (style == Style.BAR) {
      String blank = " ".repeat(Math.max(0, lastLength - text.length()));
      out.print("\r" + text + blank);
      out.flush();
      lastLength = text.length();
      if (last) {
        endLine();
      }
    } else {
      out.println(text);
    }
  }
}
