package aitta.core.version;

/**
 * New version of a key, not on disk yet. It may be only prepared, and never be stored.
 *
 * @param siblings all siblings of the key, to be sent to the other owners
 * @param superseded context that the write replaced
 * @param timestamp of the version: the node's clock must not fall behind it
 */
public record AssignedVersion(Siblings siblings, Dot dot, Context superseded, long timestamp)
    implements NextVersion {}
