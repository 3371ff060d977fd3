package aitta.core.version;

import java.nio.charset.StandardCharsets;

/**
 * A minimal coordinator for tests, which holds the siblings of one key and assigns consecutive dots
 * to its writes.
 */
final class SingleKeyCoordinator {
  final long writer;
  Siblings siblings = Siblings.EMPTY;
  private long counter;

  SingleKeyCoordinator(long writer) {
    this.writer = writer;
  }

  /**
   * Writes {@code value} with the given client context.
   *
   * @return the context that the response would return to the client
   */
  ClientContext put(String value, ClientContext with) {
    return store(value, with, false, 0);
  }

  ClientContext putLatest(String value, ClientContext with, long timestamp) {
    return store(value, with, true, timestamp);
  }

  ClientContext delete(ClientContext with) {
    return store(null, with, false, 0);
  }

  private ClientContext store(String value, ClientContext with, boolean latest, long timestamp) {
    Dot dot = new Dot(writer, ++counter);
    long heard = Math.max(with.timestamp(), siblings.highestTimestamp());
    long time = timestamp != 0 ? timestamp : HybridTime.next(heard, 1000);
    siblings =
        siblings.write(
            with.context(),
            value == null
                ? Version.tombstone(dot, time, latest)
                : version(dot, time, latest, value));
    return siblings.seenByWriterOf(dot, with.context());
  }

  /** Skips counters, as writes to other keys would. */
  SingleKeyCoordinator skip(long by) {
    counter += by;
    return this;
  }

  void receives(Siblings other) {
    siblings = siblings.join(other);
  }

  Dot last() {
    return new Dot(writer, counter);
  }

  static Version version(Dot dot, long timestamp, boolean latest, String value) {
    return new Version(
        dot, timestamp, latest, false, 0, "text/plain", "", value.getBytes(StandardCharsets.UTF_8));
  }

  String values() {
    StringBuilder text = new StringBuilder();
    for (Version version : siblings.versions()) {
      text.append(text.isEmpty() ? "" : " ")
          .append(
              version.deleted() ? "deleted" : new String(version.value(), StandardCharsets.UTF_8));
    }
    return text.toString();
  }
}
