package aitta.api;

import aitta.api.text.BackupName;
import aitta.api.text.DurationText;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The schedule of a continuous backup of all nodes. The cluster settings store it as text, such as
 * {@code shop every 1m keep 7d}.
 *
 * @param every the interval between incremental backups
 * @param keep the retention period, which determines how far back a restore can go
 */
public record BackupSchedule(String name, Duration every, Duration keep) {
  public static final Duration DEFAULT_KEEP = Duration.ofDays(7);
  private static final Pattern FORM = Pattern.compile("(\\S+) every (\\S+) keep (\\S+)");
  private static final Duration MOST = Duration.ofDays(3650);

  /** Parses a backup interval of 1 s to 1 d, or returns null if the text is invalid. */
  public static @Nullable Duration every(String text) {
    return DurationText.parse(text, Duration.ofSeconds(1), Duration.ofDays(1));
  }

  /** Parses a retention period of 1 s to 3650 d, or returns null if the text is invalid. */
  public static @Nullable Duration keep(String text) {
    return DurationText.parse(text, Duration.ofSeconds(1), MOST);
  }

  /** Parses the format of {@link #toString}, or returns null if the text is invalid. */
  public static @Nullable BackupSchedule parse(String text) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches() || !BackupName.isLegal(parts.group(1))) {
      return null;
    }
    Duration every = every(parts.group(2));
    Duration keep = keep(parts.group(3));
    return every == null || keep == null ? null : new BackupSchedule(parts.group(1), every, keep);
  }

  @Override
  public String toString() {
    return name + " every " + DurationText.format(every) + " keep " + DurationText.format(keep);
  }
}
