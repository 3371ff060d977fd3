package aitta.server.eventual.antientropy;

import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.Holes;

/**
 * Copies all keys of the peer's replica into the local replica, in large pieces and in the order of
 * their rows. No keys are compared. The next piece is fetched while the previous one is stored.
 *
 * <p>The pieces are not a snapshot, and the copy proves nothing. The local replica merges them like
 * any repair, and the comparison that follows finds whatever the copy has missed.
 */
final class RangeCopy {
  private static final int MAX_HELD_PIECES = 2;

  private final ExchangeRequests requests;
  private final int range;
  private final ReplicaStatus own;
  private final boolean salvages;
  private final Runnable done;
  private byte[] after = new byte[0];
  private long nextBytes = 1; // The value 0 means that no key is left.
  private boolean isFetching;
  private int storing;

  /**
   * Creates a copy, which starts with {@link #resume}.
   *
   * @param own status of this node's replica, which accompanies the pieces
   * @param salvages see {@link ExchangeRound#salvaging}
   * @param done called when all pieces are stored, or when the peer cannot supply more of them
   */
  RangeCopy(
      ExchangeRequests requests, int range, ReplicaStatus own, boolean salvages, Runnable done) {
    this.requests = requests;
    this.range = range;
    this.own = own;
    this.salvages = salvages;
    this.done = done;
  }

  void resume() {
    if (nextBytes == 0 && storing == 0) {
      done.run();
    } else if (nextBytes > 0 && !isFetching && storing < MAX_HELD_PIECES) {
      isFetching = true;
      byte[] from = after;
      long bytes = nextBytes;
      requests.requestAny(
          ExchangeSide.PEER,
          id -> new RangeMessage.FetchPiece(id, range, from, bytes),
          this::fetched);
    }
  }

  private void fetched(PeerMessage.PeerResponse reply) {
    isFetching = false;
    if (reply instanceof RangeMessage.Piece piece
        && (salvages || piece.collections() == own.collections())) {
      store(piece);
    } else if (reply instanceof RangeMessage.Piece) {
      // A piece from another round of tombstone garbage collection could resurrect deleted keys.
      nextBytes = 0;
    } else {
      requests.fail(ExchangeSide.PEER, reply);
      return;
    }
    resume();
  }

  private void store(RangeMessage.Piece piece) {
    nextBytes = piece.nextBytes();
    int keys = piece.siblings().size();
    if (keys > 0) {
      after = RowNames.of(piece.siblings().get(keys - 1).key());
      Holes rows = salvages ? own.unreliableRows() : Holes.ALL;
      var wanted =
          piece.siblings().stream().filter(one -> rows.contains(RowNames.of(one.key()))).toList();
      storing++;
      requests.store(
          ExchangeSide.OWN,
          id -> new RangeMessage.StoreSiblings(id, range, own, wanted),
          () -> {
            storing--;
            requests.keysRepaired.add(wanted.size());
            resume();
          });
    }
  }
}
