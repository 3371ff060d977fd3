package aitta.core.version;

/**
 * A new version of a key that has been assigned a dot but is not persisted yet. It may never be
 * stored, for example if the write fails.
 *
 * @param siblings all siblings of the key after the write, to be sent to the other owners
 * @param superseded the causal context that the write replaced
 * @param timestamp the version's hybrid logical time, to which the node must advance its clock
 */
public record AssignedVersion(Siblings siblings, Dot dot, Context superseded, long timestamp)
    implements NextVersion {}
