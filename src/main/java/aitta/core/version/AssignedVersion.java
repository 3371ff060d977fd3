package aitta.core.version;

/**
 * New version of a key, not on disk yet. It may be only prepared, and never be stored.
 *
 * @param siblings all siblings of the key, to be sent to the other owners
 * @param superseded context that the write replaced
 * @param timestamp of the version: the node's clock must not fall behind it
 */
public record AssignedVersion(Siblings siblings, Dot dot, Context superseded, long timestamp)
    implements NextVersion {
  /** The same field, sent with more of the row of its object. */
  public AssignedVersion joinObject(Siblings object) {
    return new AssignedVersion(siblings.joinObject(object), dot, superseded, timestamp);
  }

  /** Its dot; if it only gives an addition a later time, that of the version which has added. */
  public Dot lastChange() {
    Version version = siblings.find(dot);
    return version == null ? dot : Numbers.lastAdditionOf(version);
  }
}
