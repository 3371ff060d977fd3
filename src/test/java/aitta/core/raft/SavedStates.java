package aitta.core.raft;

import java.util.Map;

/** The persistent states with which tests start a replica. */
final class SavedStates {
  /** The state of a new replica, whose log is empty. */
  static final PersistentState FRESH =
      new PersistentState(HardState.fresh(), LogOutline.after(Position.START), 0, Map.of());

  private SavedStates() {}
}
