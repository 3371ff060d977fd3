package aitta.cli.local;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The heap size of one node.
 *
 * @param megabytes the size in MiB, 64 to 65536
 */
public record Heap(int megabytes) {
  private static final Pattern FORM = Pattern.compile("([0-9]{1,5})([mg])");

  /**
   * The smallest heap, in MiB, for which a node uses the G1 garbage collector. On smaller heaps,
   * G1's CPU overhead outweighs its shorter pauses. With three nodes of 512 MiB each, G1 accounted
   * for a sixth of the CPU time of reads and a tenth of the CPU time of writes.
   */
  private static final int MIN_MEGABYTES_FOR_G1 = 1024;

  public Heap {
    if (megabytes < 64 || megabytes > 65536) {
      throw new IllegalArgumentException("--heap must be from 64m to 64g");
    }
  }

  /** Parses a size such as {@code 512m} or {@code 2g}, ignoring case. */
  public static Heap parse(String text) {
    Matcher matcher = FORM.matcher(text.toLowerCase(Locale.ROOT));
    if (!matcher.matches()) {
      throw new IllegalArgumentException("--heap must be a size such as 512m or 2g, not " + text);
    }
    return new Heap(Integer.parseInt(matcher.group(1)) * (matcher.group(2).equals("g") ? 1024 : 1));
  }

  List<String> flags() {
    List<String> flags =
        new ArrayList<>(List.of("-Xms" + megabytes + "m", "-Xmx" + megabytes + "m"));
    // The young generation gets half the heap, because few objects outlive a request.
    flags.addAll(
        megabytes < MIN_MEGABYTES_FOR_G1
            ? List.of("-XX:+UseSerialGC", "-XX:NewRatio=1")
            : List.of("-XX:+UseG1GC"));
    return flags;
  }
}
