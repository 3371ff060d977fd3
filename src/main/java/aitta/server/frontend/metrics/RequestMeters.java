package aitta.server.frontend.metrics;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.frontend.http.request.RequestKind;
import aitta.server.frontend.redis.RedisTraffic;
import aitta.server.frontend.redis.command.CommandFamily;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The meters that each client request updates. Latency timers are created on first use for each
 * request kind and HTTP status.
 */
final class RequestMeters {
  static final Duration[] LATENCIES = {
    Duration.ofNanos(500_000),
    Duration.ofMillis(1),
    Duration.ofMillis(2),
    Duration.ofMillis(5),
    Duration.ofMillis(10),
    Duration.ofMillis(20),
    Duration.ofMillis(50),
    Duration.ofMillis(100),
    Duration.ofMillis(200),
    Duration.ofMillis(500),
    Duration.ofSeconds(1),
    Duration.ofSeconds(2),
    Duration.ofSeconds(5),
  };
  private static final double[] SIBLINGS = {1, 2, 3, 5, 10, 20, 50, 100};
  private static final double[] SIZES = {
    100, 1 << 10, 4 << 10, 16 << 10, 64 << 10, 256 << 10, 1 << 20, 4 << 20, 16 << 20
  };
  private static final int FIRST_STATUS = 100;
  private static final int LAST_STATUS = 599;

  /** The values of the {@code outcome} tag, in the order of {@link #indexOf}. */
  private static final List<String> OUTCOMES =
      List.of("done", "quorum_not_met", "precondition_failed", "refused");

  private static final List<String> ROUNDS = List.of("read", "write", "conditional");

  private final MeterRegistry registry;
  // Keyed by the values of their tags. A lookup here is much cheaper than one in the registry.
  private final Map<List<Object>, Timer> timers = new ConcurrentHashMap<>();

  private final Counter[][] rounds = new Counter[ROUNDS.size()][OUTCOMES.size()];
  private final DistributionSummary siblings;
  private final DistributionSummary readBytes;
  private final DistributionSummary writtenBytes;
  private final Counter tombstones;

  RequestMeters(MeterRegistry registry) {
    this.registry = registry;
    for (int i = 0; i < ROUNDS.size(); i++) {
      for (int j = 0; j < OUTCOMES.size(); j++) {
        rounds[i][j] =
            Counter.builder("aitta.coordinator.rounds")
                .description("Reads and writes that this node coordinated for clients")
                .tag("kind", ROUNDS.get(i))
                .tag("outcome", OUTCOMES.get(j))
                .register(registry);
      }
    }
    siblings =
        DistributionSummary.builder("aitta.coordinator.siblings")
            .description("Versions of a key found by a read")
            .serviceLevelObjectives(SIBLINGS)
            .register(registry);
    readBytes = sizes("read");
    writtenBytes = sizes("write");
    tombstones =
        Counter.builder("aitta.coordinator.tombstones.read")
            .description("Reads that found a tombstone")
            .register(registry);
    answered(RequestKind.READ, 200); // Export the metric before the first request.
    command(CommandFamily.STRING, RedisTraffic.Result.DONE);
  }

  private DistributionSummary sizes(String kind) {
    return DistributionSummary.builder("aitta.coordinator.object.size")
        .description("Size of values read and written")
        .baseUnit("bytes")
        .tag("kind", kind)
        .serviceLevelObjectives(SIZES)
        .register(registry);
  }

  /** Returns the timer of the HTTP requests that have the given kind and status. */
  Timer answered(RequestKind kind, int status) {
    int bounded = Math.max(FIRST_STATUS, Math.min(status, LAST_STATUS));
    return timers.computeIfAbsent(
        List.of(kind, bounded),
        tags ->
            Timer.builder("aitta.http.requests")
                .description("Time from a request's head to its response")
                .tag("kind", kind.label())
                .tag("status", Integer.toString(bounded))
                .serviceLevelObjectives(LATENCIES)
                .register(registry));
  }

  /** Returns the timer of the Redis commands that have the given family and result. */
  Timer command(CommandFamily family, RedisTraffic.Result result) {
    return timers.computeIfAbsent(
        List.of(family, result),
        tags ->
            Timer.builder("aitta.redis.commands")
                .description("Time from a complete command to its reply")
                .tag("family", family.label())
                .tag("result", result.name().toLowerCase(Locale.ROOT))
                .serviceLevelObjectives(LATENCIES)
                .register(registry));
  }

  void ended(Request request, Outcome outcome) {
    rounds[indexOf(request)][indexOf(outcome)].increment();
    if (outcome instanceof Outcome.ReadDone read) {
      int versions = read.siblings().versions().size();
      if (versions > 0) {
        siblings.record(versions);
        readBytes.record(read.siblings().valueBytes());
        if (read.siblings().versions().stream().anyMatch(version -> version.deleted())) {
          tombstones.increment();
        }
      }
    } else if (outcome instanceof Outcome.WriteDone
        && request instanceof Request.Write write
        && write.content() != null) {
      writtenBytes.record(write.content().value().length);
    }
  }

  private static int indexOf(Request request) {
    if (request instanceof Request.Write write) {
      return write.precondition() == null ? 1 : 2;
    }
    return request.isRead() ? 0 : 1;
  }

  private static int indexOf(Outcome outcome) {
    if (outcome instanceof Outcome.BatchRefused one) {
      return indexOf(one.outcome());
    }
    if (outcome instanceof Outcome.ReadDone
        || outcome instanceof Outcome.FieldsRead
        || outcome instanceof Outcome.WriteDone
        || outcome instanceof Outcome.CommandsDone
        || outcome instanceof Outcome.BatchDone) {
      return 0;
    }
    if (outcome instanceof Outcome.QuorumNotMet) {
      return 1;
    }
    if (outcome instanceof Outcome.PreconditionFailed) {
      return 2;
    }
    return 3;
  }
}
