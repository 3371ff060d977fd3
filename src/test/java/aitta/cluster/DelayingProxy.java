package aitta.cluster;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.DelayQueue;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A TCP proxy that forwards each connection to the first target that accepts it, and adds a fixed
 * latency in both directions. It does not limit bandwidth.
 */
public final class DelayingProxy implements AutoCloseable {
  private static final int CHUNK = 1 << 16;

  private final ServerSocket listening = new ServerSocket();
  private final List<InetSocketAddress> targets;
  private final Duration delay;
  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();
  private final AtomicLong passed = new AtomicLong();
  private volatile boolean closed;

  public DelayingProxy(String host, List<InetSocketAddress> targets, Duration delay)
      throws IOException {
    this(host, 0, targets, delay);
  }

  public DelayingProxy(String host, int port, List<InetSocketAddress> targets, Duration delay)
      throws IOException {
    this.targets = targets;
    this.delay = delay;
    listening.bind(new InetSocketAddress(InetAddress.getByName(host), port));
    start("relay to " + targets, this::accept);
  }

  public int port() {
    return listening.getLocalPort();
  }

  /** Returns the number of bytes received for forwarding, in both directions. */
  public long passed() {
    return passed.get();
  }

  private void accept() {
    while (!closed) {
      try {
        Socket from = listening.accept();
        start("relay of " + from, () -> connect(from));
      } catch (IOException e) {
        return; // The listening socket was closed.
      }
    }
  }

  private void connect(Socket from) {
    open.add(from);
    for (InetSocketAddress target : targets) {
      if (connect(from, target)) {
        return;
      }
    }
    close(from);
  }

  private boolean connect(Socket from, InetSocketAddress target) {
    Socket to = new Socket();
    open.add(to);
    try {
      from.setTcpNoDelay(true);
      to.setTcpNoDelay(true);
      to.connect(target, 5000);
      pump(from, to);
      pump(to, from);
    } catch (IOException e) {
      close(to);
      return false;
    }
    if (closed) { // The proxy was closed while this connection was being set up.
      close(from);
      close(to);
    }
    return true;
  }

  private void pump(Socket from, Socket to) throws IOException {
    InputStream in = from.getInputStream();
    OutputStream out = to.getOutputStream();
    DelayQueue<Chunk> inFlight = new DelayQueue<>();
    start("relay from " + from, () -> take(in, inFlight));
    start(
        "relay to " + to,
        () -> {
          writeWhenDue(inFlight, out);
          close(from);
          close(to);
        });
  }

  private void take(InputStream in, DelayQueue<Chunk> inFlight) {
    byte[] buffer = new byte[CHUNK];
    try {
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        passed.addAndGet(n);
        inFlight.add(new Chunk(Arrays.copyOf(buffer, n), System.nanoTime() + delay.toNanos()));
      }
    } catch (IOException e) {
      // A read error is forwarded as the end of the stream.
    }
    inFlight.add(new Chunk(null, System.nanoTime() + delay.toNanos()));
  }

  private static void writeWhenDue(DelayQueue<Chunk> inFlight, OutputStream out) {
    try {
      for (Chunk chunk = inFlight.take(); chunk.bytes != null; chunk = inFlight.take()) {
        out.write(chunk.bytes);
      }
    } catch (IOException e) {
      // The peer has disconnected; the caller closes both sockets.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void close(Closeable one) {
    open.remove(one);
    try {
      one.close();
    } catch (IOException e) {
      System.out.println("relay to " + targets + ": " + e);
    }
  }

  private static void start(String name, Runnable work) {
    Thread thread = new Thread(work, name);
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    closed = true;
    close(listening);
    Set.copyOf(open).forEach(this::close);
  }

  /**
   * A chunk of bytes that is waiting for its delay to elapse. A chunk whose byte array is null
   * marks the end of the stream.
   */
  private static final class Chunk implements Delayed {
    private final byte[] bytes;
    private final long dueNanos;

    Chunk(byte[] bytes, long dueNanos) {
      this.bytes = bytes;
      this.dueNanos = dueNanos;
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(dueNanos, ((Chunk) other).dueNanos);
    }
  }
}
