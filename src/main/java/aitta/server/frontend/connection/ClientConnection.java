package aitta.server.frontend.connection;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;
import org.apache.pekko.util.ByteString;

/**
 * Connection of one client, with one HTTP request at a time. Bytes are read as they come, up to a
 * limit, and kept for the HTTP layer. Safe for use by many threads.
 */
public final class ClientConnection {
  /** Bytes kept for the HTTP layer; may be exceeded by one read. */
  private static final int MAX_UNREAD = 64 << 10;

  private static final Runnable NOTHING = () -> {};
  private static final IntConsumer NOBODY = bytes -> {};

  /** Time after its last bytes in which a client has not given up: their timeouts are longer. */
  static final Duration AT_ONCE = Duration.ofMillis(100);

  private static final ThreadLocal<ByteBuffer> BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(MAX_UNREAD));

  private final SocketChannel channel;
  private final InetSocketAddress address;
  private final InetSocketAddress localAddress;
  private final SelectionKey key;
  private final ConnectionAdmission admission = new ConnectionAdmission(this);
  private ByteString unread =
      ByteString.emptyByteString(); // like all fields below, guarded by this
  private Runnable wake = NOTHING;
  private IntConsumer watcher = NOBODY;
  private final Set<Runnable> endings = new HashSet<>();
  private Runnable clientEnded = NOTHING;
  private boolean starved; // whether the HTTP layer waits for bytes
  private boolean discards;
  private boolean ended;
  private boolean endedAtOnce; // right after the last bytes
  private long heardNanos; // when bytes came last, or could not come
  private boolean isAnswering;
  private boolean isLasting;
  private boolean isUsed;
  private boolean awaitsHead; // the rest of one; a client that has sent nothing is idle
  private long headNanos; // when its first byte was taken
  private volatile long usedNanos = System.nanoTime();
  private volatile long sentNanos = usedNanos; // when the socket last took bytes

  /**
   * @param key registration of the channel, with interest in reading
   */
  ClientConnection(SocketChannel channel, SelectionKey key) throws IOException {
    this.channel = channel;
    this.address = (InetSocketAddress) channel.getRemoteAddress();
    this.localAddress = (InetSocketAddress) channel.getLocalAddress();
    this.key = key;
  }

  public InetSocketAddress address() {
    return address;
  }

  /** Address at which the client has reached this node. */
  public InetSocketAddress localAddress() {
    return localAddress;
  }

  /**
   * Whether the client still waits for its answer: the end of the connection has not reached this
   * machine. A client that only ends its own side counts as gone, as the two look the same. Not
   * noticed behind more than 64 KiB of further requests.
   */
  public synchronized boolean isWaiting() {
    while (!ended && unread.size() < MAX_UNREAD && read() > 0) {
      // go on to what is behind
    }
    return !ended;
  }

  /**
   * Whether the client may still wait, or wants no answer: as {@link #isWaiting}, but one that ends
   * its side right after its last bytes has not given up. Those that do so have waited for a while.
   */
  public synchronized boolean hasNotGivenUp() {
    return isWaiting() || endedAtOnce;
  }

  /**
   * Makes requests wait for admission before they are parsed; see {@link ConnectionAdmission}.
   *
   * @param layer materializes the HTTP layer when the first request is admitted; must not block
   */
  public synchronized void queueIn(
      AdmissionQueue queue, Runnable layer, ConnectionAdmission.Heads heads) {
    admission.queueIn(queue, heads);
    starved = true;
    wake =
        () -> {
          wake = NOTHING;
          if (channel.isOpen()) {
            layer.run();
          }
        };
  }

  /**
   * Records that a request has begun, which means that its head is complete.
   *
   * @return its completed permit, or null if it has not been queued
   */
  public synchronized AdmissionQueue.Permit begun() {
    isAnswering = true;
    clientEnded = isLasting ? clientEnded : NOTHING;
    awaitsHead = false;
    return admission.claim();
  }

  /** Has the connection last while it is idle, and expects no heads of requests. */
  public synchronized void last() {
    isLasting = true;
  }

  /** Runs an action when the connection ends; at once if it has. The action must not block. */
  public synchronized void atEnd(Runnable action) {
    if (channel.isOpen()) {
      endings.add(action);
    } else {
      action.run();
    }
  }

  /**
   * Ends the connection as soon as the client has ended its side, until the next request. For
   * answers that last: where there is little to send, it takes long until sending fails.
   */
  public synchronized void endWithClient() {
    whenClientEnds(this::close);
  }

  /**
   * Sets what is done once the client has ended its side, even if bytes before that are not taken.
   * Holds until the next request, or for good on a connection that lasts. Must not block.
   */
  public synchronized void whenClientEnds(Runnable action) {
    clientEnded = action;
    if (ended) {
      action.run();
    }
  }

  /** Runs an action now that was to wait for the end. */
  public synchronized void over(Runnable action) {
    if (endings.remove(action)) {
      action.run();
    }
  }

  /**
   * Sets who is told how many bytes the HTTP layer takes, until the request is answered. That layer
   * keeps a chunk of a body until all of it has come.
   *
   * @param taken must not block
   */
  public synchronized void watch(IntConsumer taken) {
    watcher = taken;
  }

  /** Records that the HTTP layer has the answer. */
  public synchronized void answered() {
    isAnswering = false;
    usedNanos = System.nanoTime(); // the answer is still to be sent
    watcher = NOBODY;
  }

  private int read() {
    ByteBuffer buffer = BUFFER.get().clear();
    int count;
    try {
      count = channel.read(buffer);
    } catch (IOException reset) {
      count = -1;
    }
    if (count > 0 && !discards) {
      unread = unread.concat(ByteString.fromByteBuffer(buffer.flip()));
    }
    ended = count < 0;
    if (count != 0) {
      usedNanos = System.nanoTime();
      endedAtOnce = ended && usedNanos - heardNanos < AT_ONCE.toNanos();
      heardNanos = usedNanos;
    }
    if (ended && !endedAtOnce && admission.isWaiting()) {
      close(); // else it would stay in the line
    } else if (ended) {
      clientEnded.run();
    }
    if (count != 0) {
      feed();
    }
    return count;
  }

  private void feed() {
    if (!starved) {
      return;
    }
    starved = false;
    if (ended || isAnswering || awaitsHead) {
      wake();
    } else {
      admission.admit(unread, !isUsed);
    }
  }

  synchronized void wake() {
    wake.run();
  }

  /**
   * Answers in place of the HTTP layer, and leaves it to the client to close: bytes that met a
   * closed socket would make its machine drop the answer.
   */
  synchronized void answerLast(ByteString answer) {
    wake = NOTHING;
    discard();
    awaitsHead = false;
    try {
      send(answer);
      channel.shutdownOutput();
      endWithClient();
    } catch (IOException clientIsGone) {
      close();
    }
  }

  // For the thread that waits for all sockets

  /** Reads or writes what the socket is ready for. */
  synchronized void ready() {
    if (!key.isValid()) {
      return;
    }
    if (key.isWritable()) {
      key.interestOpsAnd(~SelectionKey.OP_WRITE);
      wake.run();
    }
    if (!ended && unread.size() < MAX_UNREAD) {
      read();
    }
    if ((ended || unread.size() >= MAX_UNREAD) && key.isValid()) { // else it was closed just now
      key.interestOpsAnd(~SelectionKey.OP_READ);
    }
  }

  /**
   * Ends a connection that has not been used for long, or whose client takes nothing of an answer
   * for as long; and the input of one whose client does not complete the head of its next request.
   * The HTTP layer answers that with 400.
   */
  synchronized void endIfOverdue(long nowNanos, Duration headTimeout, Duration idleTimeout) {
    admission.sweep();
    boolean isStuck = key.isValid() && (key.interestOps() & SelectionKey.OP_WRITE) != 0;
    if (isStuck && !isLasting && nowNanos - sentNanos >= idleTimeout.toNanos()) {
      close(); // whatever it sends meanwhile: its answer holds memory that others need
      return;
    }
    boolean isIdle = nowNanos - usedNanos >= idleTimeout.toNanos();
    boolean isLate =
        awaitsHead
            && starved // else the delay is this node's
            && nowNanos - headNanos >= headTimeout.toNanos();
    if (isAnswering
        || admission.isPending()
        || isLasting
        || !isIdle && !isLate
        || !ended && read() > 0) {
      return;
    }
    if (isIdle) {
      close();
    } else {
      ended = true;
      feed();
    }
  }

  /** Time since a byte last went either way; 0 while a request is answered. */
  synchronized long idleNanos(long nowNanos) {
    return isAnswering || admission.isPending() ? 0 : nowNanos - usedNanos;
  }

  // For the HTTP layer

  /**
   * Starts to carry bytes.
   *
   * @param wakes called when there is something to take after {@link #take} found nothing, and when
   *     the rest of {@link #send} can be sent; must not block
   */
  synchronized void open(Runnable wakes) {
    wake = wakes;
  }

  /** Takes the bytes that have come; empty if there are none. */
  synchronized ByteString take() {
    ByteString bytes = unread;
    unread = ByteString.emptyByteString();
    starved = bytes.isEmpty();
    watcher.accept(bytes.size());
    if (!starved && !isAnswering && !isLasting && !awaitsHead) {
      awaitsHead = true;
      headNanos = System.nanoTime();
      ended |=
          !isUsed && FirstBytes.isOneWord(bytes); // so that the HTTP layer need not wait for more
      isUsed = true;
    }
    if (bytes.size() >= MAX_UNREAD) {
      heardNanos = System.nanoTime();
      await(SelectionKey.OP_READ);
    }
    return bytes;
  }

  /** Whether all bytes have been taken, and no more can come. */
  synchronized boolean isAtEnd() {
    return ended && unread.isEmpty();
  }

  /** Discards what still comes, so that the client can finish writing and read its answer. */
  synchronized void discard() {
    discards = true;
    take();
  }

  /**
   * Sends as much as the socket takes now.
   *
   * @return the rest
   */
  ByteString send(ByteString bytes) throws IOException {
    ByteBuffer buffer = BUFFER.get();
    ByteString rest = bytes;
    usedNanos = System.nanoTime();
    while (!rest.isEmpty()) {
      rest.copyToBuffer(buffer.clear());
      int sent = channel.write(buffer.flip());
      sentNanos = sent > 0 ? usedNanos : sentNanos;
      rest = rest.drop(sent);
      if (buffer.hasRemaining()) {
        await(SelectionKey.OP_WRITE);
        break;
      }
    }
    return rest;
  }

  private synchronized void await(int operation) {
    if (key.isValid()) {
      key.interestOpsOr(operation);
      key.selector().wakeup();
    }
  }

  /** Ends the connection. */
  synchronized void close() {
    admission.leave(); // the HTTP layer may have found no request in what came
    endings.forEach(Runnable::run);
    endings.clear();
    try {
      channel.close();
    } catch (IOException e) {
      return; // closed all the same
    }
    ended = true;
    feed();
    key.selector().wakeup(); // which frees the socket
  }
}
