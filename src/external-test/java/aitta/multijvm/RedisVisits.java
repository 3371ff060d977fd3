package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** Increments a visit counter and stores one key per visit, through any Redis client library. */
final class RedisVisits implements RedisProgram {
  /** The Redis commands that the program needs; each client library has an adapter. */
  interface Client extends AutoCloseable {
    long increment(String key) throws Exception;

    void set(String key, String value) throws Exception;

    String get(String key) throws Exception;

    @Override
    default void close() {}
  }

  /**
   * The counter that all clients share.
   *
   * @param uncertain increments that were not acknowledged but may have been applied
   */
  record Counter(String name, AtomicInteger counted, AtomicInteger uncertain) {
    Counter(String name) {
      this(name, new AtomicInteger(), new AtomicInteger());
    }
  }

  private final String name;
  private final Client client;
  private final Counter counter;
  private final Map<Integer, Long> noted = new HashMap<>();

  /**
   * Creates a program that counts through {@code client}.
   *
   * @param repeats how often the client may automatically resend a command that was in flight when
   *     its node died
   */
  RedisVisits(String name, Client client, Counter counter, int repeats) {
    this.name = counter.name + ":" + name;
    this.client = client;
    this.counter = counter;
    counter.uncertain.addAndGet(repeats);
  }

  @Override
  public void use(int round) throws Exception {
    counter.uncertain.incrementAndGet();
    long number = client.increment(counter.name);
    counter.uncertain.decrementAndGet();
    counter.counted.incrementAndGet();
    client.set(name + ":" + round, "" + number);
    noted.put(round, number);
  }

  @Override
  public void check() throws Exception {
    int counted = counter.counted.get();
    assertThat(Integer.parseInt(client.get(counter.name)))
        .as(name)
        .isBetween(counted, counted + counter.uncertain.get());
    for (int round : noted.keySet()) {
      assertThat(client.get(name + ":" + round)).as(name).isEqualTo("" + noted.get(round));
    }
  }

  @Override
  public void close() {
    client.close();
  }

  @Override
  public String toString() {
    return name;
  }
}
