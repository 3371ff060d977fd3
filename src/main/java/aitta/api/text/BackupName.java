package aitta.api.text;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates backup names, which are used as directory names. */
public final class BackupName {
  public static final String RULE =
      "1 to 128 characters of A-Z a-z 0-9 . _ - and not start with a dot";
  private static final Pattern LEGAL = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,127}");

  private BackupName() {}

  public static boolean isLegal(@Nullable String name) {
    return name != null && LEGAL.matcher(name).matches();
  }
}
