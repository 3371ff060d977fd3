package aitta.server.eventual.antientropy;

/** Identifies one of the two replicas in an anti-entropy exchange. */
public enum ExchangeSide {
  /** The replica on the node that runs the exchange. */
  OWN,
  /** The replica on the other node. */
  PEER;

  ExchangeSide other() {
    return this == OWN ? PEER : OWN;
  }
}
