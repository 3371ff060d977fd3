package aitta.server.frontend.connection;

import aitta.core.fairness.Tenant;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.memory.Permit;
import aitta.server.support.security.Authorization;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of one client's connection, which decides whether the client is idle, too slow, or no
 * longer authorized. The {@link ConnectionGuard} reports the traffic, and the protocol reports its
 * requests. This class is thread-safe. The actions that are passed to it must not block.
 */
public final class ClientConnection {
  private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
  private static final Future<?> NO_UPLOAD = CompletableFuture.completedFuture(null);

  private enum Phase {
    /** No request is in progress. A response may still be on its way. */
    IDLE,
    /** A request has begun to arrive, but the protocol has not reported it yet. */
    RECEIVING,
    /** The node is working for the client. */
    BUSY
  }

  /** An upload or a download for which a stop of the node waits. */
  public final class Transfer {
    private final long sinceNanos = begunNanos;

    private Transfer() {}

    /** Records that the protocol is done. Its last output may still be unsent. Idempotent. */
    public void end() {
      synchronized (ClientConnection.this) {
        if (transfers.remove(this)) {
          flushing = this;
        }
      }
    }
  }

  // The guard acts on the first two signals, and gives the third.
  final CompletableFuture<Void> closeRequested = new CompletableFuture<>();
  final CompletableFuture<Void> headTimedOut = new CompletableFuture<>();
  final CompletableFuture<Void> reset = new CompletableFuture<>();

  // These two signals also complete when the client closes first.
  final CompletableFuture<Void> firstInput = new CompletableFuture<>();
  final CompletableFuture<Void> firstOutput = new CompletableFuture<>();

  private final InetSocketAddress address;
  private final InetSocketAddress localAddress;
  private final ClientPort.Limits limits;
  private volatile Runnable onInputEnded = () -> {};
  private volatile Runnable onDismissed = () -> {};
  private volatile Tenant tenant = Tenant.UNAUTHENTICATED;
  private volatile boolean isDismissed;
  private volatile boolean wasDismissed;
  private volatile boolean hasInputEnded;
  private volatile boolean isReading;
  private volatile boolean wasTooSlow;
  private volatile boolean wasRevoked;
  // The following fields are guarded by this object's monitor.
  private final ClientPace pace;
  private final Set<Runnable> closeActions = new HashSet<>();
  // There are several only while a pipelined HTTP request follows a response that is being sent.
  private final List<Authorization> authorizations = new ArrayList<>();
  private final List<Transfer> transfers = new ArrayList<>();
  private @Nullable Transfer flushing; // the transfer that ended last, until further input arrives
  private boolean isClosed;
  private boolean isEncrypted;
  private IntConsumer watcher = bytes -> {};
  private Future<?> upload = NO_UPLOAD; // the body of the current request
  private Phase phase = Phase.IDLE;
  private int writingBytes;
  private long usedNanos; // when a byte last passed or a request ended
  private long begunNanos; // the value of usedNanos when work last began
  private long headNanos; // when the phase became RECEIVING
  private long writeNanos; // when the pending write began

  public ClientConnection(
      InetSocketAddress address, InetSocketAddress localAddress, ClientPort.Limits limits) {
    this.address = address;
    this.localAddress = localAddress;
    this.limits = limits;
    this.pace = new ClientPace(limits.timeLimits());
    this.usedNanos = now();
  }

  public InetSocketAddress address() {
    return address;
  }

  /** Returns the local address to which the client has connected. */
  public InetSocketAddress localAddress() {
    return localAddress;
  }

  /** Returns whether the client has closed its sending side, and may have stopped waiting. */
  public boolean hasInputEnded() {
    return hasInputEnded;
  }

  /** Returns whether the client may still send something. */
  synchronized boolean isOpen() {
    return !hasInputEnded && !isClosed;
  }

  /**
   * Records the tenant that uses the connection from now on. A proxy sends the requests of several
   * tenants on one connection, so a new tenant is not cut off for the previous one.
   */
  public void belongTo(Tenant user) {
    if (!user.equals(tenant)) {
      synchronized (this) {
        tenant = user;
        isDismissed = false;
      }
    }
  }

  Tenant tenant() {
    return tenant;
  }

  /** Asks the protocol to close after its current response, unless the tenant has changed. */
  synchronized void dismiss(Tenant expected) {
    if (expected.equals(tenant)) {
      isDismissed = true;
      wasDismissed = true;
      onDismissed.run();
    }
  }

  /** Returns whether the port is full, and needs this connection's slot for another client. */
  boolean isDismissed() {
    return isDismissed;
  }

  /**
   * Returns whether the next response must be the last. A new tenant does not change that, because
   * a client could otherwise keep the port full by sending its token with every other request.
   */
  public boolean wasDismissed() {
    return wasDismissed;
  }

  /** Replaces the action to run when the connection is dismissed. It must be idempotent. */
  public void whenDismissed(Runnable action) {
    onDismissed = action;
    if (isDismissed) {
      action.run();
    }
  }

  synchronized void closeIfDismissed() {
    if (isDismissed) {
      close();
    }
  }

  /** Records that the node works for the client, so that the connection is not idle. */
  public synchronized void begun() {
    phase = Phase.BUSY;
    begunNanos = usedNanos;
  }

  /**
   * Records that an upload or a download begins. It dates from the last call of {@link #begun}, so
   * the response to an upload is as old as the upload. Feeds and subscriptions are no transfers,
   * because they never end.
   */
  public synchronized Transfer beginTransfer() {
    Transfer transfer = new Transfer();
    transfers.add(transfer);
    return transfer;
  }

  /** Returns whether a transfer of at least this age is unfinished and has not stalled. */
  synchronized boolean isTransferring(Duration age) {
    long now = now();
    Predicate<Transfer> isOld = transfer -> now - transfer.sinceNanos >= age.toNanos();
    boolean isOpen = transfers.stream().anyMatch(isOld);
    if (isClosed || !(isOpen || (flushing != null && isOld.test(flushing)))) {
      return false;
    }
    TimeLimits times = limits.timeLimits();
    long seenUntil = now - limits.unseenNanos().getAsLong();
    if (writingBytes > 0) {
      return seenUntil - writeNanos < times.downloadStall().toNanos();
    } else if (!isOpen) {
      return now - usedNanos < times.shutdownFlush().toNanos(); // TLS may hold further output.
    }
    return !isReading || isBeingServed() || seenUntil - usedNanos < times.uploadStall().toNanos();
  }

  /** Records that the work has ended. The response may not have been sent yet. Idempotent. */
  public synchronized void answered() {
    if (phase == Phase.BUSY) {
      phase = Phase.IDLE;
      usedNanos = now();
      watcher = bytes -> {};
      upload = NO_UPLOAD;
    }
  }

  /**
   * Reports the size of each piece of input until the current request has its response. Pekko HTTP
   * itself reports nothing until a whole chunk of a body has arrived.
   */
  public synchronized void watch(IntConsumer received) {
    watcher = received;
  }

  /** Records that the current request cannot run until its body has arrived. */
  public synchronized void expect(Future<?> body) {
    upload = body;
  }

  /** Returns whether the client waits for the node, which may be running a write for it. */
  synchronized boolean isBeingServed() {
    return phase == Phase.BUSY && !isAwaitingBody();
  }

  /** Returns whether the node waits for the rest of a request's body. */
  synchronized boolean isAwaitingBody() {
    return !upload.isDone() && isReading;
  }

  /**
   * Records whether a permit is held only because this client has not finished sending or reading.
   * The connection closes if the client is slow at that while other requests lack the memory.
   */
  public synchronized void setAwaiting(Permit permit, boolean isAwaiting) {
    pace.setAwaiting(permit, isAwaiting, isAwaiting ? now() : 0);
  }

  /** Returns whether the connection was closed because its client held up other requests. */
  public boolean wasTooSlow() {
    return wasTooSlow;
  }

  /**
   * Closes the connection as soon as an authorization no longer holds, until {@link #stopRelyingOn}
   * is called for it.
   */
  public synchronized void relyOn(Authorization authorization) {
    authorizations.add(authorization);
  }

  /** Records that no work on this connection needs an authorization any longer. */
  public synchronized void stopRelyingOn(Authorization authorization) {
    authorizations.remove(authorization);
  }

  /** Returns whether the connection was closed because an authorization no longer held. */
  public boolean wasRevoked() {
    return wasRevoked;
  }

  /** Closes the connection if its work relies on a permission that the token has lost. */
  synchronized void checkAuthorizations() {
    if (!wasRevoked && !authorizations.stream().allMatch(Authorization::holds)) {
      wasRevoked = true;
      close();
      LOG.info(
          "Closed the connection of {}, because its token was revoked, has expired or has lost a grant",
          address);
    }
  }

  /**
   * Replaces the action to run when the client has closed its sending side, even if the protocol
   * has not taken all input yet. The action must be idempotent.
   */
  public void whenInputEnds(Runnable action) {
    onInputEnded = action;
    if (hasInputEnded) {
      action.run();
    }
  }

  /** Closes the connection after a reset. Otherwise the protocol continues without its output. */
  public void closeOnReset() {
    reset.thenRun(this::close);
  }

  /** Runs an action when the connection closes, or immediately if it is already closed. */
  public synchronized void whenClosed(Runnable action) {
    if (isClosed) {
      action.run();
    } else {
      closeActions.add(action);
    }
  }

  /** Runs and unregisters an action of {@link #whenClosed}, unless it has run already. */
  public synchronized void runCloseActionNow(Runnable action) {
    if (closeActions.remove(action)) {
      action.run();
    }
  }

  /** Closes the connection without waiting for pending output. Idempotent. */
  public void close() {
    closeRequested.complete(null);
  }

  /** Records whether the protocol is waiting for input. */
  void setReading(boolean is) {
    isReading = is;
  }

  synchronized void onInput(int bytes) {
    usedNanos = now();
    flushing = null;
    pace.transferred(bytes);
    watcher.accept(bytes);
    if (!isEncrypted) {
      onRequestBytes();
    }
  }

  /** Starts the timeout for the head of a request, which also limits a TLS handshake. */
  synchronized void onRequestBytes() {
    if (phase == Phase.IDLE) {
      phase = Phase.RECEIVING;
      headNanos = usedNanos;
    }
  }

  /** From now on, only decrypted input begins a request. A renegotiation changes nothing. */
  synchronized void onHandshakeFinished() {
    if (!isEncrypted) {
      isEncrypted = true;
      phase = Phase.IDLE;
    }
  }

  /** Records that the previous write is complete, and the size of the next one, which may be 0. */
  synchronized void setWriting(int bytes) {
    usedNanos = now();
    writeNanos = usedNanos;
    pace.transferred(writingBytes);
    writingBytes = bytes;
  }

  void onInputEnded() {
    hasInputEnded = true;
    endHandshake();
    onInputEnded.run();
  }

  private void endHandshake() {
    firstOutput.complete(null);
    firstInput.complete(null);
  }

  /** Runs the actions of {@link #whenClosed}. */
  public void onClosed() {
    synchronized (this) {
      isClosed = true;
      Set.copyOf(closeActions).forEach(this::runCloseActionNow);
    }
    endHandshake(); // This can start another connection, so it runs outside the monitor.
  }

  /** Returns for how long no byte has passed, or 0 while the node is working for the client. */
  synchronized long idleNanos(long nowNanos) {
    return phase == Phase.BUSY ? 0 : nowNanos - usedNanos;
  }

  /**
   * Closes the connection of an idle or slow client. If the head of a request is overdue, only the
   * input ends, so that the protocol can respond with an error.
   */
  synchronized void checkLimits() {
    long now = now();
    long seenUntil = now - limits.unseenNanos().getAsLong();
    long idle = limits.idle().toNanos();
    // A client is slow only while the node waits for it, not while the node itself is behind.
    if (seenUntil != now || !(isReading || writingBytes > 0)) {
      pace.restart(now);
    } else if (pace.holdsUpOthers(now)) {
      wasTooSlow = true;
    }
    if (wasTooSlow
        || idleNanos(seenUntil) >= idle
        || (writingBytes > 0 && seenUntil - writeNanos >= idle)) {
      close();
    } else if (phase == Phase.RECEIVING
        && isReading
        && seenUntil - headNanos >= limits.head().toNanos()) {
      headTimedOut.complete(null);
    }
  }

  private long now() {
    return limits.nanos().getAsLong();
  }
}
