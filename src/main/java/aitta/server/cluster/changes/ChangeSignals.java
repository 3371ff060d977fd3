package aitta.server.cluster.changes;

import aitta.core.model.Key;

/**
 * Tells who follows buckets that something has changed on this node's disk. Costs next to nothing
 * while nobody does. Safe for use by many threads.
 */
public final class ChangeSignals {
  /** Told of each change on the thread that has written it. Must neither wait nor throw. */
  public interface Listener {
    void changed(int range, Key key);
  }

  private volatile Listener listener; // null for none

  /**
   * Sets who is told.
   *
   * @param next null for nobody
   */
  public void listen(Listener next) {
    listener = next;
  }

  /** Whether somebody wants to be told. */
  public boolean isListenedTo() {
    return listener != null;
  }

  /** Reports that a change of a key can be read. */
  public void changed(int range, Key key) {
    Listener told = listener;
    if (told != null) {
      told.changed(range, key);
    }
  }
}
