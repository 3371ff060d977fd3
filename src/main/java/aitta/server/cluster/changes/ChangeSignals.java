package aitta.server.cluster.changes;

import aitta.core.model.Key;
import org.jspecify.annotations.Nullable;

/**
 * Notifies the change feed service that a key has changed on this node's disk. The cost is
 * negligible while no listener is registered. This class is thread-safe.
 */
public final class ChangeSignals {
  /**
   * Receives each change on the thread that wrote it. Implementations must neither block nor throw.
   */
  public interface Listener {
    void changed(int range, Key key);
  }

  private volatile @Nullable Listener listener; // null if no listener is registered

  /**
   * Replaces the listener.
   *
   * @param next the new listener, or null to stop notifications
   */
  public void listen(@Nullable Listener next) {
    listener = next;
  }

  public boolean isListenedTo() {
    return listener != null;
  }

  /** Notifies the listener, if any, that a change of {@code key} is now readable. */
  public void changed(int range, Key key) {
    Listener current = listener;
    if (current != null) {
      current.changed(range, key);
    }
  }
}
