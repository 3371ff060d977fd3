package aitta.server.frontend.connection;

import aitta.server.support.config.TimeFactor;
import aitta.server.support.memory.Permit;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntConsumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * The socket of one HTTP or Redis client. This class reads bytes as they arrive, up to a limit, and
 * buffers them for the protocol layer, which parses HTTP or RESP. An HTTP connection has one
 * request in progress at a time. This class is thread-safe.
 */
public final class ClientConnection {
  /** The maximum number of bytes buffered for the protocol layer. One read may exceed it. */
  private static final int MAX_UNREAD = 64 << 10;

  /** A connection without an idle timeout is set up after this time even if it has sent nothing. */
  private static final Duration MAX_SILENT_DEFERRAL = Duration.ofSeconds(3);

  private static final Runnable NOTHING = () -> {};
  private static final IntConsumer NO_WATCHER = bytes -> {};

  /**
   * Distinguishes a client that has timed out from one that closes its side right after sending a
   * request. A close within this time after the client's last bytes cannot be a timeout, because
   * client timeouts are longer, so the request is still executed.
   */
  static final Duration AT_ONCE = Duration.ofMillis(100);

  /** The largest TLS record that carries the alert {@code close_notify}, including padding. */
  private static final int MAX_TLS_ALERT = 40;

  private static final ThreadLocal<ByteBuffer> BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(MAX_UNREAD));

  private final SocketChannel channel;
  private final InetSocketAddress address;
  private final InetSocketAddress localAddress;
  private final SelectionKey key;
  private final PauseDetector pauses;
  private final ClientPace pace;
  private final ConnectionAdmission admission = new ConnectionAdmission(this);
  private ByteString unread =
      // This field and all fields below are guarded by this object's monitor.
      ByteString.emptyByteString();
  private Runnable wake = NOTHING;
  private IntConsumer watcher = NO_WATCHER;
  private final Set<Runnable> endings = new HashSet<>();
  private Runnable clientEnded = NOTHING;
  // The slots of the requests that had to wait for admission and may still be in progress.
  private final List<AdmissionQueue.Slot> delayed = new ArrayList<>();
  private boolean starved; // whether the protocol layer is waiting for bytes
  private boolean discards;
  private volatile boolean wasTooSlow;
  private boolean ended;
  private boolean endedAtOnce; // whether the client closed right after its last bytes
  private long heardNanos; // when bytes last arrived, or reading resumed after backpressure
  private boolean isTls;
  private boolean isConfigured;
  private boolean isAnswering;
  private boolean isLasting;
  private boolean isUsed;
  // whether the request line and headers have begun to arrive but are incomplete
  private boolean awaitsHead;
  private long headNanos; // when the protocol layer received the first byte of the request

  private boolean isDeferred; // whether the protocol layer will be attached on the next input
  private Runnable attachLayer; // the argument of deferUntilInput, or null
  private volatile long usedNanos = System.nanoTime();
  private volatile long sentNanos = usedNanos; // when the socket last accepted output

  /**
   * Wraps an accepted socket.
   *
   * @param key the channel's selector registration, without any interest set
   */
  ClientConnection(
      SocketChannel channel, SelectionKey key, PauseDetector pauses, TimeFactor timeFactor)
      throws IOException {
    this.channel = channel;
    this.address = (InetSocketAddress) channel.getRemoteAddress();
    this.localAddress = (InetSocketAddress) channel.getLocalAddress();
    this.key = key;
    this.pauses = pauses;
    this.pace = new ClientPace(timeFactor);
  }

  /** Returns a flow from the bytes for the client to the bytes from it. Materialize only one. */
  public Flow<ByteString, ByteString, NotUsed> bytes() {
    return Flow.fromGraph(new ConnectionStage(this));
  }

  public InetSocketAddress address() {
    return address;
  }

  /** Returns the local address to which the client has connected. */
  public InetSocketAddress localAddress() {
    return localAddress;
  }

  /**
   * Reads the socket and returns whether the client is still connected. A client that has closed
   * only its sending side counts as disconnected, because TCP reports a half-close and a full close
   * in the same way. A close that follows more than 64 KiB of unread input is not detected.
   */
  public synchronized boolean isWaiting() {
    while (!ended && unread.size() < MAX_UNREAD && read() > 0) {
      // Buffer the input to find out whether an end of stream follows it.
    }
    return !ended;
  }

  /**
   * Returns whether the client's request should still be executed. That is the case if the client
   * is still connected, or if it closed the connection within {@link #AT_ONCE} of sending the
   * request.
   *
   * <p>Some clients send a request and immediately close their sending side, but still want the
   * request executed. A later close most likely means that the client has timed out and abandoned
   * the request. So does a close that is read right after a pause of this process, because the
   * request and the close are then read together, however far apart they arrived.
   */
  public synchronized boolean hasNotGivenUp() {
    // While a close would not count as giving up, there is no need to read the socket.
    return !ended && isAtOnce(System.nanoTime()) || isWaiting() || endedAtOnce;
  }

  /** Returns whether a close that is read now has closely followed the client's last bytes. */
  private boolean isAtOnce(long nowNanos) {
    return nowNanos - heardNanos < AT_ONCE.toNanos() && !pauses.hasJustResumed();
  }

  /**
   * Declares that the connection uses TLS. A TLS client sends an alert just before it closes, which
   * {@link #hasNotGivenUp} must not mistake for the end of a request.
   */
  public synchronized void expectTls() {
    isTls = true;
  }

  /**
   * Makes requests wait for admission before they are parsed; see {@link ConnectionAdmission}.
   *
   * @param layer attaches an HTTP layer when a request is admitted and there is none; must not
   *     block
   */
  public synchronized void queueIn(
      AdmissionQueue queue, Runnable layer, ConnectionAdmission.Heads heads) {
    admission.queueIn(queue, heads);
    deferUntilInput(layer);
  }

  /**
   * Attaches the protocol layer only when it has input to process, because layers are expensive.
   *
   * @param layer attaches the protocol layer; must not block
   */
  synchronized void deferUntilInput(Runnable layer) {
    attachLayer = layer;
    starved = true;
    isDeferred = true;
    wake =
        () -> {
          wake = NOTHING;
          isDeferred = false;
          if (!channel.isOpen()) {
            return;
          }
          if (isAtEnd()) {
            close();
          } else {
            layer.run();
          }
        };
  }

  /**
   * Runs the setup of the protocol layer once it is admitted; see {@link
   * ConnectionAdmission#admitSetup}.
   */
  synchronized void setUpWhenAdmitted(AdmissionQueue queue, Runnable layer) {
    admission.admitSetup(queue, layer);
  }

  /**
   * Enters a request of this client into the admission queue. If the client gives up before the
   * request starts, the request is refused and the connection closes.
   */
  public AdmissionQueue.Slot enter(AdmissionQueue queue) {
    AdmissionQueue.Slot slot = queue.enter();
    if (!slot.isDone()) {
      awaitAdmission(slot);
    }
    admission.endSetup();
    return slot;
  }

  synchronized void awaitAdmission(AdmissionQueue.Slot slot) {
    delayed.removeIf(AdmissionQueue.Slot::isOver);
    delayed.add(slot);
    if (abandonIfClientGaveUp()) {
      close();
    }
  }

  /** Returns whether the client has given up on a request that had not started yet. */
  private boolean abandonIfClientGaveUp() {
    boolean wasQueued = false;
    if (ended && !endedAtOnce) {
      for (AdmissionQueue.Slot slot : delayed) {
        wasQueued |= slot.abandon();
      }
      delayed.clear();
    }
    return wasQueued;
  }

  /** Returns whether the client has given up and the socket is closed, so no work remains. */
  public synchronized boolean isAbandoned() {
    return !channel.isOpen() && !endedAtOnce;
  }

  /**
   * Records that the request line and headers of a new request have been parsed.
   *
   * @return the request's admission slot, or null if the request has not passed through the
   *     admission queue
   */
  public synchronized AdmissionQueue.Slot begun() {
    isAnswering = true;
    clientEnded = isLasting ? clientEnded : NOTHING;
    awaitsHead = false;
    return admission.claim();
  }

  /**
   * Exempts the connection from the idle timeout and from the timeout for request headers, as Redis
   * clients require.
   */
  public synchronized void disableTimeouts() {
    isLasting = true;
  }

  /**
   * Runs an action when the connection closes, or immediately if it is already closed. The action
   * must not block.
   */
  public synchronized void atEnd(Runnable action) {
    if (channel.isOpen()) {
      endings.add(action);
    } else {
      action.run();
    }
  }

  /**
   * Makes the server close the connection as soon as the client closes its side. This applies until
   * the next request begins. Streaming responses need it, because a stream that rarely writes would
   * notice the disconnect only much later, when a write fails.
   */
  public synchronized void endWithClient() {
    whenClientEnds(this::close);
  }

  /**
   * Sets the action to run when the client closes its side, even if earlier input is still
   * buffered. The action stays set until the next request, or permanently after {@link
   * #disableTimeouts}. It must not block.
   */
  public synchronized void whenClientEnds(Runnable action) {
    clientEnded = action;
    if (ended) {
      action.run();
    }
  }

  /**
   * Runs an action that was registered with {@link #atEnd} now, and unregisters the action. Does
   * nothing if the action has already run.
   */
  public synchronized void runCloseActionNow(Runnable action) {
    if (endings.remove(action)) {
      action.run();
    }
  }

  /**
   * Sets a callback that reports upload progress until the current request has its response. The
   * callback receives the byte count each time the HTTP layer takes input. It is needed because the
   * HTTP layer reports nothing until a whole chunk of the body has arrived.
   *
   * @param taken the callback, which must not block
   */
  public synchronized void watch(IntConsumer taken) {
    watcher = taken;
  }

  /**
   * Records whether a permit is held only because this client has not finished sending or reading.
   * The connection closes if the client is slow at that while other requests lack the memory.
   */
  public synchronized void setAwaiting(Permit permit, boolean isAwaiting) {
    pace.setAwaiting(permit, isAwaiting, System.nanoTime());
  }

  /** Returns whether the connection was closed because its client held up other requests. */
  public boolean wasTooSlow() {
    return wasTooSlow;
  }

  /** Records that the response has been handed to the protocol layer. */
  public synchronized void answered() {
    isAnswering = false;
    usedNanos = System.nanoTime(); // Restart the idle timeout; the response is not sent yet.
    watcher = NO_WATCHER;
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
      pace.transferred(count);
      unread = unread.concat(ByteString.fromByteBuffer(buffer.flip()));
    }
    ended = count < 0;
    if (count != 0) {
      usedNanos = System.nanoTime();
      endedAtOnce = ended && isAtOnce(usedNanos);
      heardNanos = count > (isTls ? MAX_TLS_ALERT : 0) ? usedNanos : heardNanos;
    }
    discardIfOutdated();
    if (abandonIfClientGaveUp()) {
      close(); // The requests that follow an abandoned request must not run either.
    }
    if (ended) {
      clientEnded.run();
    }
    if (count != 0) {
      feed();
    }
    endSetupIfBufferIsFull();
    return count;
  }

  /** A close that follows a full buffer is invisible, so such input must not wait for the setup. */
  private void endSetupIfBufferIsFull() {
    if (unread.size() >= MAX_UNREAD) {
      admission.endSetup();
    }
  }

  private void discardIfOutdated() {
    if (isLasting && unread.size() >= MAX_UNREAD && pauses.hasJustResumedFromLongPause()) {
      // The commands of this long pipeline may have outlived their timeout, and they would run
      // before a close that follows them could be read.
      unread = ByteString.emptyByteString();
      close();
    }
  }

  private void feed() {
    if (!starved) {
      return;
    }
    starved = false;
    if (ended || isAnswering || awaitsHead) {
      wake();
    } else {
      admission.admit(unread, !isUsed, !isDeferred);
    }
  }

  boolean isClosed() {
    return !channel.isOpen();
  }

  synchronized void wake() {
    wake.run();
  }

  /** Returns the number of bytes that the protocol layer has not taken yet. */
  synchronized int unreadBytes() {
    return unread.size();
  }

  /**
   * Responds to the buffered request, bypassing the HTTP layer, and waits for the next request. The
   * connection must have no layer, and the buffer must hold exactly one request.
   */
  synchronized void answerAndContinue(ByteString answer) {
    if (unread.size() >= MAX_UNREAD) {
      await(SelectionKey.OP_READ);
    }
    unread = ByteString.emptyByteString();
    starved = true;
    try {
      if (!send(answer).isEmpty() || ended) {
        close(); // The client does not read its responses, or will send nothing more.
      }
    } catch (IOException clientIsGone) {
      close();
    }
  }

  /**
   * Sends a final response, bypassing the HTTP layer, and waits for the client to close. Closing
   * first would trigger a TCP reset if more input arrived, and the client could lose the response.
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

  // Methods called by the selector threads

  /**
   * Reads the input of a connection that has waited in the operating system's accept queue, and
   * returns whether the client has left meanwhile. Call this method before the protocol layer is
   * attached.
   *
   * @param sinceNanos the earliest time at which the input may have arrived
   */
  synchronized boolean hasLeftWhileWaiting(long sinceNanos) {
    boolean isWaiting = isWaiting();
    heardNanos = sinceNanos;
    return !isWaiting;
  }

  /** Gives the buffered input the priority {@link AdmissionQueue.Arrival#DELAYED}. */
  synchronized void markDelayed() {
    admission.markDelayed();
  }

  /** Makes the selector report input. Call this method once the connection is set up. */
  synchronized void startReading() {
    if (!unread.isEmpty()) {
      discardIfOutdated();
      feed();
      endSetupIfBufferIsFull();
    }
    await(SelectionKey.OP_READ);
  }

  /** Handles a readiness event from the selector: reads input, and resumes pending output. */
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
    // The key is invalid if the connection has just been closed.
    if ((ended || unread.size() >= MAX_UNREAD) && key.isValid()) {
      key.interestOpsAnd(~SelectionKey.OP_READ);
    }
  }

  /**
   * Enforces the timeouts. If the client has been idle, or has not read its response, for {@code
   * idleTimeout}, the connection is closed. If the request line and headers are still incomplete
   * after {@code headTimeout}, the HTTP layer sees the end of its input and responds with 400.
   */
  synchronized void endIfOverdue(long nowNanos, Duration headTimeout, Duration idleTimeout) {
    admission.sweep();

    if (isLasting && isDeferred && nowNanos - usedNanos >= MAX_SILENT_DEFERRAL.toNanos()) {
      wake.run(); // Only the protocol layer can enforce its deadline for authentication.
    }
    boolean isStuck = key.isValid() && (key.interestOps() & SelectionKey.OP_WRITE) != 0;
    // A client is slow only while the node waits for it, not while the node itself is behind.
    if (pauses.hasJustResumed() || !(starved || isStuck)) {
      pace.restart(nowNanos);
    } else if (channel.isOpen() && pace.holdsUpOthers(nowNanos)) {
      wasTooSlow = true;
      close();
      return;
    }
    if (isStuck && !isLasting && nowNanos - sentNanos >= idleTimeout.toNanos()) {
      close(); // Close even if the client keeps sending: its unread response holds memory.
      return;
    }
    boolean isIdle = nowNanos - usedNanos >= idleTimeout.toNanos();
    boolean isLate =
        awaitsHead
            // Blame the client only if the protocol layer has consumed all input and is waiting for
            // more.
            && starved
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

  /**
   * Returns the time since a byte was last sent or received, or 0 while a request is in progress.
   */
  synchronized long idleNanos(long nowNanos) {
    return isAnswering || admission.isPending() || admission.isSettingUp()
        ? 0
        : nowNanos - usedNanos;
  }

  // Methods called by the protocol layer

  /**
   * Attaches the protocol layer.
   *
   * @param wakes a callback that must not block. It runs when input arrives after {@link #take} has
   *     returned nothing, and when the socket becomes writable after {@link #send} could not write
   *     everything
   */
  synchronized void open(Runnable wakes) {
    wake = wakes;
    isDeferred = false;
    if (!isConfigured) {
      isConfigured = true;
      configureSocket();
    }
  }

  /** Sets the options that matter only once a connection is served. */
  private void configureSocket() {
    try {
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      // Detect dead peers on connections that have no idle timeout.
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    } catch (IOException clientIsGone) {
      // The next read or write fails too, which ends the connection.
    }
  }

  /**
   * Detaches an empty protocol layer, unless it has further input to process. Returns whether it
   * did.
   */
  synchronized boolean tryDetach() {
    if (ended || !unread.isEmpty()) {
      return false;
    }
    deferUntilInput(attachLayer);
    return true;
  }

  /** Removes and returns the buffered input, which may be empty. */
  synchronized ByteString take() {
    ByteString bytes = unread;
    unread = ByteString.emptyByteString();
    starved = bytes.isEmpty();
    watcher.accept(bytes.size());
    if (starved) {
      admission.endSetup(); // A slot must not wait for the client.
    }
    if (!starved && !isAnswering && !isLasting && !awaitsHead) {
      awaitsHead = true;
      headNanos = System.nanoTime();
      ended |=
          // A first line without a space cannot be HTTP, so stop waiting for more input.
          !isUsed && FirstBytes.isOneWord(bytes);
      isUsed = true;
    }
    if (bytes.size() >= MAX_UNREAD) {
      heardNanos = System.nanoTime();
      await(SelectionKey.OP_READ);
    }
    return bytes;
  }

  /** Returns whether the input has ended and all buffered bytes have been taken. */
  synchronized boolean isAtEnd() {
    return ended && unread.isEmpty();
  }

  /** Discards all further input, so that the client can finish writing and read its response. */
  synchronized void discard() {
    discards = true;
    take();
  }

  /**
   * Writes as many bytes as the socket accepts without blocking.
   *
   * @return the bytes that were not written
   */
  ByteString send(ByteString bytes) throws IOException {
    ByteBuffer buffer = BUFFER.get();
    admission.endSetup();
    ByteString rest = bytes;
    usedNanos = System.nanoTime();
    while (!rest.isEmpty()) {
      rest.copyToBuffer(buffer.clear());
      int sent = channel.write(buffer.flip());
      sentNanos = sent > 0 ? usedNanos : sentNanos;
      countSent(sent);
      rest = rest.drop(sent);
      if (buffer.hasRemaining()) {
        await(SelectionKey.OP_WRITE);
        break;
      }
    }
    return rest;
  }

  private synchronized void countSent(int bytes) {
    pace.transferred(bytes);
  }

  private synchronized void await(int operation) {
    if (key.isValid()) {
      key.interestOpsOr(operation);
      key.selector().wakeup();
    }
  }

  /** Closes the socket, releases any admission slot, and runs the {@link #atEnd} actions. */
  synchronized void close() {
    ended = true;
    abandonIfClientGaveUp();
    if (admission.isPending()) {
      unread = ByteString.emptyByteString(); // The request must not run without its slot.
    }
    admission.leave(); // The slot is still held if the input contained no valid request.
    endings.forEach(Runnable::run);
    endings.clear();
    try {
      channel.close();
    } catch (IOException e) {
      // The channel is closed even if close() fails.
    }
    admission.endSetup();
    // The protocol layer may be waiting for input, for admission or to write. It holds its memory
    // until it notices the close.
    starved = false;
    wake.run();
    key.selector().wakeup(); // Java releases the socket only during the selector's next select().
  }
}
