package aitta.server.frontend.redis;

import aitta.server.frontend.redis.command.OverQuota;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.metrics.RefusalCause;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import org.HdrHistogram.AtomicHistogram;
import org.jspecify.annotations.Nullable;

/**
 * Counts the calls, latencies and errors of Redis commands since startup, for {@code INFO} and the
 * metrics. This class is thread-safe.
 */
public final class CommandStatistics {
  /** Why a command got an error reply. The names are label values of a metric. */
  public enum ErrorCause {
    /** The node shed load, or lacked memory. */
    OVERLOADED,
    /** The range had no leader or majority, or the node was not ready. */
    UNAVAILABLE,
    /** A long-running request blocked the range for the whole timeout. */
    BUSY,
    /** The node encountered a bug or damaged data. */
    INTERNAL,
    UNAUTHORIZED,
    /** A quota of the database was reached. */
    QUOTA,
    INVALID;

    RefusalCause asRefusal() {
      return this == BUSY ? RefusalCause.UNAVAILABLE : RefusalCause.valueOf(name());
    }

    static ErrorCause of(Reply.Error error) {
      String text = error.text();
      if (text.startsWith("ERR internal error")) {
        return INTERNAL;
      } else if (text.startsWith("ERR not enough memory")) {
        return OVERLOADED;
      } else if (text.startsWith(OverQuota.ERROR) || text.startsWith(OverQuota.ABORTED)) {
        return QUOTA;
      }
      return switch (codeOf(text)) {
        case "TRYAGAIN" -> OVERLOADED;
        case "BUSY" -> BUSY;
        case "NOAUTH", "NOPERM", "WRONGPASS" -> UNAUTHORIZED;
        default -> error.isFailure() ? UNAVAILABLE : INVALID;
      };
    }
  }

  /** Scripts can invent error codes. Beyond this number, new codes are counted as {@code ERR}. */
  static final int MAX_ERROR_CODES = 128;

  private static final int MAX_CODE_LENGTH = 32;

  /** The codes of Aitta's own errors. Any other code is text from a client's script. */
  private static final Set<String> OWN_CODES =
      Set.of(
          ("BUSY BUSYGROUP BUSYKEY CLUSTERDOWN CROSSSLOT ERR EXECABORT INVALIDOBJ LOADING NOAUTH"
                  + " NOGROUP NOPERM NOPROTO NOQUORUM NOSCRIPT NOTBUSY OOM TRYAGAIN UNBLOCKED"
                  + " UNKILLABLE WRONGPASS WRONGTYPE")
              .split(" "));

  private final Map<String, Calls> byCommand = new ConcurrentHashMap<>();
  private final Map<String, LongAdder> byCode = new ConcurrentHashMap<>();
  private final AtomicLongArray byCause = new AtomicLongArray(ErrorCause.values().length);

  /**
   * Records a completed command.
   *
   * @param command the name of a supported command, or null for an unknown one
   * @param nanos its latency, or 0 if it should not count, as for a blocking command
   */
  void ended(@Nullable String command, Reply reply, long nanos) {
    String name = command == null ? "" : command;
    Calls calls = byCommand.get(name);
    if (calls == null) {
      calls = byCommand.computeIfAbsent(name, any -> new Calls());
    }
    calls.add(nanos);
    if (reply instanceof Reply.Error error) {
      ErrorCause cause = ErrorCause.of(error);
      byCause.incrementAndGet(cause.ordinal());
      boolean hasRun = cause != ErrorCause.OVERLOADED && cause != ErrorCause.UNAUTHORIZED;
      (hasRun ? calls.failed : calls.rejected).increment();
      String code = codeOf(error.text());
      boolean hasRoom = byCode.size() < MAX_ERROR_CODES || byCode.containsKey(code);
      byCode.computeIfAbsent(hasRoom ? code : "ERR", any -> new LongAdder()).increment();
    }
  }

  /** Returns why a command was refused, or null if its reply is not an error. */
  static @Nullable RefusalCause refusalOf(Reply reply) {
    return reply instanceof Reply.Error error ? ErrorCause.of(error).asRefusal() : null;
  }

  /** Returns the first word of an error if it has the form of a code, and otherwise {@code ERR}. */
  private static String codeOf(String text) {
    int end = 0;
    while (end < text.length() && text.charAt(end) >= 'A' && text.charAt(end) <= 'Z') {
      end++;
    }
    boolean isWord = end == text.length() || text.charAt(end) == ' ';
    return isWord && end > 0 && end <= MAX_CODE_LENGTH ? text.substring(0, end) : "ERR";
  }

  long commands() {
    return byCommand.values().stream().mapToLong(Calls::count).sum();
  }

  long errors() {
    return byCode.values().stream().mapToLong(LongAdder::sum).sum();
  }

  /** Returns the number of error replies with this cause. */
  public long errors(ErrorCause cause) {
    return byCause.get(cause.ordinal());
  }

  /** Returns the lines of {@code INFO commandstats}. As in Redis, a rejected call is not a call. */
  List<String> commandLines() {
    return lines((name, calls) -> "cmdstat_" + name + ":" + calls.totals());
  }

  /**
   * Returns the lines of {@code INFO errorstats}.
   *
   * @param showsScriptCodes false to count the codes that scripts have invented as {@code ERR}
   */
  List<String> errorLines(boolean showsScriptCodes) {
    Map<String, Long> shown = new TreeMap<>();
    byCode.forEach((code, count) ->
        shown.merge(
            showsScriptCodes || OWN_CODES.contains(code) ? code : "ERR", count.sum(), Long::sum));
    return shown.entrySet().stream()
        .map(code -> "errorstat_" + code.getKey() + ":count=" + code.getValue())
        .toList();
  }

  /** Returns the lines of {@code INFO latencystats}. */
  List<String> latencyLines() {
    return lines((name, calls) -> "latency_percentiles_usec_" + name + ":" + calls.percentiles());
  }

  private List<String> lines(BiFunction<String, Calls, String> line) {
    Map<String, Calls> sorted = new TreeMap<>();
    byCommand.forEach((name, calls) -> sorted.put(name.toLowerCase(Locale.ROOT), calls));
    sorted.remove("");
    return sorted.keySet().stream().map(name -> line.apply(name, sorted.get(name))).toList();
  }

  /** The calls of one command. */
  private static final class Calls {
    private static final long MAX_MICROS = (1L << 28) - 1; // 268 s

    final LongAdder nanos = new LongAdder();
    final LongAdder rejected = new LongAdder();
    final LongAdder failed = new LongAdder();
    private final AtomicHistogram latencies = new AtomicHistogram(MAX_MICROS, 1);

    void add(long latencyNanos) {
      nanos.add(latencyNanos);
      latencies.recordValue(Math.min(MAX_MICROS, latencyNanos / 1000));
    }

    long count() {
      return latencies.getTotalCount();
    }

    String totals() {
      long refused = rejected.sum();
      long count = count() - refused;
      long micros = nanos.sum() / 1000;
      double each = micros / (double) Math.max(1, count);
      String format = "calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=%d,failed_calls=%d";
      return String.format(Locale.ROOT, format, count, micros, each, refused, failed.sum());
    }

    String percentiles() {
      String format = "p50=%d.000,p99=%d.000,p99.9=%d.000";
      return String.format(Locale.ROOT, format, micros(50), micros(99), micros(99.9));
    }

    private long micros(double percentile) {
      return latencies.getValueAtPercentile(percentile);
    }
  }
}
