package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.RawHttpConnection;
import aitta.cluster.Workers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that requests complete within the default timeout even when newly started nodes are
 * heavily overloaded. All clients share one thread, because with a thread per client the test would
 * measure its own scheduling delays. For the same reason that thread never blocks, not even to
 * connect: a full accept queue delays a connection by a second.
 */
@AcceptanceTest
class FloodIT {
  private static final int CLIENTS = 1200;
  private static final int KEYS = 10_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SLACK = Duration.ofSeconds(1);
  private static final Pattern LENGTH = Pattern.compile("\nContent-Length: (\\d+)");

  /** The timeout of every tenth request. A fast machine refuses only requests such as these. */
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(10);

  /** A request in flight, with the part of its response received so far. */
  private record Sent(long atNanos, StringBuilder answer) {}

  private final String bucket = Paths.fresh("flood");
  private final Map<Integer, Integer> statuses = new TreeMap<>();
  private final ByteBuffer buffer = ByteBuffer.allocateDirect(1 << 16);
  private Random random;
  private long longestNanos;
  private volatile boolean stopped;

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3, discardAfterTest = true, config = FaultyCluster.PRODUCTION_LIMITS)
  void responsesArriveWithinTheTimeoutUnderOverloadWithAPausedNode(Faults faults) {
    random = faults.random();
    try (Workers.Running<Integer> loops =
            Workers.start(Runtime.getRuntime().availableProcessors(), loop -> spin());
        Workers.Running<Integer> clients = Workers.start(1, all -> flood(faults))) {
      try {
        Faults.sleep(Duration.ofSeconds(6));
        faults.node(2).pause();
        Faults.sleep(Duration.ofSeconds(10));
      } finally {
        stopped = true;
      }
      loops.join();
      clients.join();
    }

    Duration longest = Duration.ofNanos(longestNanos);
    System.out.println("answers by status: " + statuses + "; the slowest after " + longest);
    assertThat(statuses).containsKeys(204, 429);
    assertThat(statuses.keySet()).isSubsetOf(200, 204, 300, 404, 429, 503);
    assertThat(longest).isLessThan(TIMEOUT.plus(SLACK));
  }

  private int spin() {
    while (!stopped) {
      // Busy-wait to compete with the nodes for CPU time.
    }
    return 0;
  }

  /**
   * Opens one connection after another to two nodes, and sends reads and writes on each as fast as
   * possible, ignoring {@code Retry-After}.
   */
  private int flood(Faults faults) throws IOException {
    Selector selector = Selector.open();
    try {
      for (int client = 0; client < CLIENTS; client++) {
        URI node = URI.create(faults.node(client % 2).url());
        SocketChannel channel =
            connect(selector, new InetSocketAddress(node.getHost(), node.getPort()));
        while (channel.isConnectionPending()) {
          serveReadyClients(selector);
        }
      }
      while (selector.keys().stream().anyMatch(SelectionKey::isValid)) {
        serveReadyClients(selector);
      }
      return 0;
    } finally {
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
      selector.close();
    }
  }

  private SocketChannel connect(Selector selector, InetSocketAddress node) throws IOException {
    SocketChannel channel = SocketChannel.open();
    SelectionKey client =
        channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT);
    if (channel.connect(node)) {
      finishConnect(client);
    }
    return channel;
  }

  private void finishConnect(SelectionKey client) throws IOException {
    if (((SocketChannel) client.channel()).finishConnect()) {
      send(client.interestOps(SelectionKey.OP_READ), TIMEOUT);
    }
  }

  private void send(SelectionKey client, Duration timeout) throws IOException {
    String path =
        Paths.key(bucket, "key" + random.nextInt(KEYS)) + "?timeout=" + timeout.toMillis() + "ms";
    byte[] request =
        random.nextBoolean()
            ? RawHttpConnection.request("PUT", path, new byte[1024])
            : RawHttpConnection.request("GET", path, null);
    int written = ((SocketChannel) client.channel()).write(ByteBuffer.wrap(request));
    assertThat(written).isEqualTo(request.length);
    client.attach(new Sent(System.nanoTime(), new StringBuilder()));
  }

  private void serveReadyClients(Selector selector) throws IOException {
    selector.select(1000);
    long foundNanos = System.nanoTime();
    for (SelectionKey client : selector.selectedKeys()) {
      if (client.isConnectable()) {
        finishConnect(client);
        continue;
      }
      SocketChannel channel = (SocketChannel) client.channel();
      Sent sent = (Sent) client.attachment();
      assertThat(channel.read(buffer.clear()))
          .as("bytes read; the node must not close the connection early")
          .isPositive();
      StringBuilder answer =
          sent.answer().append(StandardCharsets.ISO_8859_1.decode(buffer.flip()));
      if (!isComplete(answer)) {
        continue;
      }
      longestNanos = Math.max(longestNanos, foundNanos - sent.atNanos());
      statuses.merge(Integer.valueOf(answer.substring(9, 12)), 1, Integer::sum);
      if (stopped) {
        channel.close();
      } else if (answer.indexOf("\nConnection: close") > 0) {
        InetSocketAddress node = (InetSocketAddress) channel.getRemoteAddress();
        channel.close();
        connect(selector, node);
      } else {
        send(client, random.nextInt(10) == 0 ? SHORT_TIMEOUT : TIMEOUT);
      }
    }
    selector.selectedKeys().clear();
  }

  private static boolean isComplete(StringBuilder answer) {
    int end = answer.indexOf("\r\n\r\n");
    if (end < 0) {
      return false;
    }
    Matcher length = LENGTH.matcher(answer).region(0, end);
    return answer.length() == end + 4 + (length.find() ? Integer.parseInt(length.group(1)) : 0);
  }
}
