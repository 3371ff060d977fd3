package aitta.server.frontend.connection;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Sets up the protocol layers of a port's connections a few at a time, in the order of their
 * arrival. Thousands of setups in the dispatcher's own queue would delay every actor for seconds,
 * so a crowd that merely connects would cause Raft elections.
 *
 * <p>A connection leaves the queue when it closes, so the connection limit bounds the length. This
 * class is thread-safe.
 */
public final class SetupQueue {
  /** The maximum number of setups that wait for a dispatcher thread or run on one. */
  static final int CONCURRENCY = Math.max(4, Runtime.getRuntime().availableProcessors());

  /** The queue counts as long from this many waiting connections. */
  static final int LONG = 64;

  private final Executor dispatcher;
  private final AdmissionQueue admission;
  private final Map<ClientConnection, Runnable> waiting = new LinkedHashMap<>();
  private int running;

  /** Creates an empty queue whose setups run on {@code dispatcher}. */
  public SetupQueue(Executor dispatcher, AdmissionQueue admission) {
    this.dispatcher = dispatcher;
    this.admission = admission;
  }

  /** Sets up a new connection without waiting for input, unless there is a crowd. */
  public void addEagerly(ClientConnection client, Runnable setup) {
    if (isCrowded()) {
      addOnInput(client, setup);
    } else {
      add(client, setup);
    }
  }

  /**
   * Sets up a new connection when its first input arrives. In a crowd, that also needs admission.
   */
  public void addOnInput(ClientConnection client, Runnable setup) {
    client.deferUntilInput(
        () -> {
          if (client.unreadBytes() > 0 && isCrowded()) {
            client.setUpWhenAdmitted(admission, () -> add(client, setup));
          } else {
            add(client, setup);
          }
        });
  }

  private boolean isCrowded() {
    return isLong() || admission.isRetryStorm();
  }

  /** Runs a connection's setup in its turn, unless it has been closed by then. */
  private void add(ClientConnection client, Runnable setup) {
    synchronized (this) {
      waiting.put(
          client,
          () -> {
            if (!client.isClosed()) {
              setup.run();
            }
          });
    }
    client.atEnd(() -> remove(client));
    startNext();
  }

  /** Returns whether connections arrive faster than they are set up. */
  private synchronized boolean isLong() {
    return waiting.size() >= LONG;
  }

  private synchronized void remove(ClientConnection client) {
    waiting.remove(client);
  }

  private synchronized void startNext() {
    if (running < CONCURRENCY && !waiting.isEmpty()) {
      Runnable setup = waiting.remove(waiting.keySet().iterator().next());
      running++;
      dispatcher.execute(
          () -> {
            try {
              setup.run();
            } finally {
              onFinished();
            }
          });
    }
  }

  private synchronized void onFinished() {
    running--;
    startNext();
  }
}
