package aitta.multijvm.workload;

import static aitta.cluster.Faults.SHORT_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A workload in which writers overwrite, delete and re-create their own keys without a causal
 * context, and read the keys back through a random node. Additional readers read the keys of all
 * writers.
 *
 * <p>Reads are checked against the key's {@link RegisterLedger}. With strict quorums, every read is
 * checked. With sloppy quorums, only reads after the workload has finished are checked, because
 * until then a write may exist only as a hint on a fallback node.
 */
public final class RegisterWorkload {
  /**
   * The client's timeout. It exceeds the timeout of its requests, and is needed because a frozen
   * node never responds.
   */
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(3);

  private static final int KEYS_PER_WRITER = 5;

  /** On average, one in this many operations is a delete. */
  private static final int DELETES = 5;

  private final TestCluster cluster;
  private final boolean strict;
  private final List<RegisterLedger> ledgers = new ArrayList<>();
  private final int writers;
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger acknowledged = new AtomicInteger();
  private final AtomicInteger reads = new AtomicInteger();
  private final AtomicBoolean stopped = new AtomicBoolean();
  private final AtomicBoolean finished = new AtomicBoolean();

  /**
   * Creates a workload whose keys no other client may write.
   *
   * @param strict whether every request uses a strict quorum
   */
  public RegisterWorkload(TestCluster cluster, String bucket, int writers, boolean strict) {
    this(cluster, bucket, writers, strict, strict);
  }

  /**
   * Creates a workload whose keys no other client may write.
   *
   * @param supersedes whether a quorum of up-to-date owners is always reachable, so that an older
   *     write never appears as a sibling of a newer one
   */
  public RegisterWorkload(
      TestCluster cluster, String bucket, int writers, boolean strict, boolean supersedes) {
    this.cluster = cluster;
    this.strict = strict;
    this.writers = writers;
    for (int i = 0; i < writers * KEYS_PER_WRITER; i++) {
      ledgers.add(new RegisterLedger(Paths.key(bucket, "register-" + i), supersedes));
    }
  }

  /**
   * Starts the writers and the same number of readers. They run until {@link #finish} is called.
   */
  public Workers.Running<Integer> start(Random random) {
    long[] seeds = random.longs(2L * writers).toArray();
    return Workers.start(
        2 * writers,
        worker -> {
          Random own = new Random(seeds[worker]);
          try (Session session = new Session(CLIENT_TIMEOUT)) {
            int done = 0;
            for (; !stopped.get(); done++) {
              Workers.think();
              if (worker < writers) {
                change(session, worker, done, own);
              } else {
                read(session, any(own), ledgers.get(own.nextInt(ledgers.size())));
              }
            }
            return done;
          }
        });
  }

  public void finish(Workers.Running<Integer> running) {
    stopped.set(true);
    running.join();
    finished.set(true);
    System.out.printf("registers: %s writes acknowledged, %s reads checked%n", acknowledged, reads);
  }

  public int acknowledged() {
    return acknowledged.get();
  }

  public int reads() {
    return reads.get();
  }

  /** Returns the violations that reads have revealed so far. */
  public List<String> violations() {
    return List.copyOf(violations);
  }

  /** Reads every key through one node, and returns how many reads succeeded and were checked. */
  public int readAll(TestNode node) {
    int before = reads.get();
    try (Session session = new Session(CLIENT_TIMEOUT)) {
      ledgers.forEach(ledger -> read(session, node, ledger));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return reads.get() - before;
  }

  public int size() {
    return ledgers.size();
  }

  private void change(Session session, int writer, int count, Random random) {
    RegisterLedger ledger = ledgers.get(writer * KEYS_PER_WRITER + random.nextInt(KEYS_PER_WRITER));
    boolean deletes = random.nextInt(DELETES) == 0;
    String value = "value-" + count;
    int number = deletes ? ledger.delete() : ledger.write(value);
    try {
      byte[] body = value.getBytes(StandardCharsets.UTF_8);
      Reply reply =
          deletes
              ? session.exchange(any(random), "DELETE", ledger.key() + query("w"), null)
              : session.exchange(any(random), "PUT", ledger.key() + query("w"), body);
      assertThat(reply.status()).as("%s", reply).isIn(204, 429, 503);
      if (reply.status() == 204) {
        ledger.acknowledge(number);
        acknowledged.incrementAndGet();
        read(session, any(random), ledger);
      } else if (reply.status() == 429 || reply.text().contains("/problems/not-ready")) {
        ledger.refuse(number);
      }
    } catch (IOException e) {
      // The node died or froze during the request, so the write may or may not have been applied.
    }
  }

  private void read(Session session, TestNode node, RegisterLedger ledger) {
    int before = ledger.lastAcknowledged();
    try {
      Reply reply = session.exchange(node, "GET", ledger.key() + query("r"), null);
      assertThat(reply.status()).as("%s", reply).isIn(200, 300, 404, 429, 503);
      if (reply.status() < 429 && (strict || finished.get())) {
        reads.incrementAndGet();
        for (String wrong : ledger.violations(before, live(reply))) {
          violations.add(wrong + ", says " + node.id() + ": " + reply);
        }
      }
    } catch (IOException e) {
      // There is no response to check.
    }
  }

  private static List<String> live(Reply reply) {
    if (reply.status() == 404) {
      return List.of();
    }
    return reply.status() == 200
        ? List.of(reply.text())
        : reply.siblings().stream().filter(s -> !s.deleted()).map(Reply.Sibling::text).toList();
  }

  private String query(String level) {
    return "?" + SHORT_TIMEOUT + (strict ? "&strict=true&" + level + "=quorum" : "");
  }

  private TestNode any(Random random) {
    return cluster.node(random.nextInt(cluster.nodes().size()));
  }
}
