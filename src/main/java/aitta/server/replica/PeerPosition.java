package aitta.server.replica;

/**
 * Latest known position of another owner's replica.
 *
 * @param incarnation of that replica
 * @param seqNr number of the last event that it reported to be on disk
 * @param incarnationCount how many incarnations of it this node had seen by then; orders positions
 *     of different incarnations, which are random numbers
 */
public record PeerPosition(long incarnation, long seqNr, long incarnationCount) {}
