package aitta.server.support.memory;

import java.util.List;

/**
 * The accounts of one node. Work that holds a permit of one account may wait only for accounts that
 * are listed after it.
 *
 * @param requests what clients have sent, until their requests are answered
 * @param replies what clients will receive, until their sockets have taken it
 * @param execution what the leaders of ranges allocate to run requests
 * @param sending what other nodes have not acknowledged yet
 * @param storing what is on its way to or from the local disk
 * @param lingering the values of acknowledged writes that still wait for a slow owner
 * @param feeds the changes that the readers of change feeds have not taken yet
 */
public record Accounts(
    Account requests,
    Account replies,
    Account execution,
    Account sending,
    Account storing,
    Account lingering,
    Account feeds) {

  /** The capacities of the accounts, in bytes. */
  public record Shares(
      long requests,
      long replies,
      long execution,
      long sending,
      long storing,
      long lingering,
      long feeds) {
    public long total() {
      return requests + replies + execution + sending + storing + lingering + feeds;
    }
  }

  /**
   * Creates empty accounts. Those for sending and storing neither lend nor borrow, so that clients
   * cannot stop replication, and dead peers cannot take the clients' memory. The others together
   * grant at most the sum of their capacities.
   */
  public static Accounts of(Shares shares) {
    Pool pool = new Pool(shares.total() - shares.sending() - shares.storing());
    return new Accounts(
        pool.open("requests", shares.requests()),
        pool.open("replies", shares.replies()),
        pool.open("execution", shares.execution()),
        new Account("sending", shares.sending()),
        new Account("storing", shares.storing()),
        pool.open("lingering", shares.lingering()),
        pool.open("feeds", shares.feeds()));
  }

  public List<Account> all() {
    return List.of(requests, replies, execution, sending, storing, lingering, feeds);
  }
}
