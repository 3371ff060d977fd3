package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.strong.row.LogTime;
import aitta.simulation.client.StrongRequest;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The sequential specification of a strong bucket: a single copy of each object, to which requests
 * are applied one at a time.
 */
public final class StrongModel {
  /** The value of an object or field, with the number of the request that last wrote it. */
  record Cell(String value, int write) {}

  private final Map<Key, Map<Key, Cell>> objects = new TreeMap<>(); // by object, then by field
  private final Map<Key, Long> expiries = new TreeMap<>();
  private long ended;

  /** Returns the latest expiry that a request has found to have passed, in log time. */
  long ended() {
    return ended;
  }

  /**
   * Returns the number of the request that wrote the key's current value, or 0 if the key has no
   * value.
   */
  public int writeOf(Key key) {
    Cell cell = cell(key);
    return cell == null ? 0 : cell.write();
  }

  private Cell cell(Key key) {
    return objects.getOrDefault(key.object(), Map.of()).get(key);
  }

  private String valueOf(Key key) {
    boolean hasFields = !key.isPart() && cell(key) == null && objects.containsKey(key);
    return hasFields ? "" : cell(key) == null ? StrongRequest.NOTHING : cell(key).value();
  }

  /**
   * Executes a request at the given time, and returns the response that its client must receive.
   */
  String run(StrongRequest request, LogTime time) {
    long millis = time.millis();
    Key key = request.key();
    Key object = key.object();
    end(object, millis);
    if (request.kind() == StrongRequest.Kind.PUT_BOTH
        || request.kind() == StrongRequest.Kind.READ_BOTH) {
      return runBoth(request, millis);
    }
    String before = valueOf(key);
    boolean isThere = !before.equals(StrongRequest.NOTHING);
    boolean isRefused =
        switch (request.kind()) {
          case CREATE -> isThere;
          case REPLACE -> !isThere || writeOf(key) != request.seen();
          case TOUCH -> !isThere;
          default -> false;
        };
    if (isRefused) {
      return "refused, since there is " + before;
    }
    switch (request.kind()) {
      case READ -> {
        return before;
      }
      case READ_ALL -> {
        return objects.getOrDefault(object, Map.of()).values().stream()
            .map(Cell::value)
            .collect(Collectors.joining(","));
      }
      case DELETE -> delete(key);
      case TOUCH -> touch(request, time);
      case ADD ->
          put(key, String.valueOf(isThere ? Integer.parseInt(before) + 1 : 1), request.number());
      default -> {
        if (!key.isPart()) {
          expiries.put(object, request.expiresAtMillis(time));
        }
        put(key, "v" + request.number(), request.number());
      }
    }
    boolean hasEnded = hasExpired(object, millis);
    if (hasEnded) {
      delete(object);
    }
    return valueOf(key);
  }

  private String runBoth(StrongRequest request, long millis) {
    end(request.other(), millis);
    if (request.kind() == StrongRequest.Kind.PUT_BOTH) {
      String other = valueOf(request.other());
      if (request.needsNoOther() && !other.equals(StrongRequest.NOTHING)) {
        return "refused, since there is " + other;
      }
      for (Key key : new Key[] {request.key(), request.other()}) {
        expiries.remove(key);
        put(key, "v" + request.number(), request.number());
      }
    }
    return valueOf(request.key()) + "," + valueOf(request.other());
  }

  private boolean hasExpired(Key object, long millis) {
    long end = expiries.getOrDefault(object, 0L);
    return end != 0 && end <= millis;
  }

  private void end(Key object, long millis) {
    if (hasExpired(object, millis)) {
      ended = Math.max(ended, expiries.get(object));
      delete(object);
    }
  }

  private void put(Key key, String value, int write) {
    objects.computeIfAbsent(key.object(), any -> new TreeMap<>()).put(key, new Cell(value, write));
  }

  private void touch(StrongRequest request, LogTime time) {
    Key object = request.key().object();
    expiries.put(object, request.expiresAtMillis(time));
    objects
        .get(object)
        .computeIfPresent(object, (key, cell) -> new Cell(cell.value(), request.number()));
  }

  private void delete(Key key) {
    Map<Key, Cell> cells = objects.getOrDefault(key.object(), new TreeMap<>());
    cells.remove(key);
    if (!key.isPart() || cells.isEmpty()) {
      objects.remove(key.object());
      expiries.remove(key.object());
    }
  }
}
