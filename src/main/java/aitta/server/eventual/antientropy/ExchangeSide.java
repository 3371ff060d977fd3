package aitta.server.eventual.antientropy;

/** Side of an exchange. */
public enum ExchangeSide {
  /** Replica of the node that runs the exchange. */
  OWN,
  /** Replica of the other node. */
  PEER;

  ExchangeSide other() {
    return this == OWN ? PEER : OWN;
  }
}
