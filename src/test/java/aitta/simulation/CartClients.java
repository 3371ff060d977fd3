package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.quorum.Request.Supersedes;
import aitta.core.version.ClientView;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Clients that each put one item into a cart: they read it, merge its siblings, and write it back
 * with the context or on the condition that it is unchanged. Whatever replaces a version has its
 * items, so no item that was acknowledged may ever be missing. DeCandia et al., 2007, section 4.4.
 *
 * <p>A cart is a number with a digit for each item: 101 has the items 0 and 2. So in some runs
 * additions take the place of writes with a context.
 */
final class CartClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final SimulatedCluster cluster;
  private final Key key;
  private final boolean adds;
  private final List<Siblings> shown = new ArrayList<>(List.of(Siblings.EMPTY));
  private final Set<Integer> acknowledged = new TreeSet<>();
  private final Set<Integer> atQuorum = new TreeSet<>(); // of owners
  private int items;

  CartClients(SimulatedCluster cluster, Key key) {
    this.cluster = cluster;
    this.key = key;
    this.adds = cluster.seed() % 3 == 0;
  }

  void act(SimulatedNode node, SplittableRandom random) {
    if (random.nextInt(3) == 0) { // it has read long ago
      write(node, shown.get(random.nextInt(shown.size())), random);
      return;
    }
    boolean isStrict = random.nextInt(3) == 0;
    Set<Integer> expected = isStrict ? Set.copyOf(atQuorum) : Set.of();
    ConsistencyLevel r = isStrict ? ConsistencyLevel.QUORUM : ConsistencyLevel.ONE;
    node.submit(
        new Request.Read(key, r, isStrict, TIMEOUT),
        outcome -> {
          if (outcome instanceof Outcome.ReadDone done) {
            require(expected, done.siblings(), "a strict read");
            shown.add(done.siblings());
            write(node, done.siblings(), random);
          }
        });
  }

  private void write(SimulatedNode node, Siblings read, SplittableRandom random) {
    if (!key.isPart() && random.nextInt(8) == 0) {
      touch(node, read);
      return;
    }
    int item = items++;
    Precondition condition = random.nextInt(5) < 3 ? unchanged(read) : null;
    Supersedes plain = adds ? Supersedes.OwnTotal.INSTANCE : new Supersedes.Exactly(read.seen());
    Set<Integer> cart = adds && condition == null ? new TreeSet<>() : itemsOf(read);
    cart.add(item);
    boolean isStrict = condition != null || random.nextInt(3) == 0;
    Supersedes supersedes = condition == null ? plain : Supersedes.AllKnown.INSTANCE;
    Request.Write write = request(contentOf(cart), supersedes, condition, isStrict);
    String how = condition != null ? " if it has " : adds ? " added to " : " after ";
    cluster.tell(() -> "client of " + node.id + ": items " + cart + how + read.versions());
    node.submit(
        write,
        outcome -> {
          cluster.tell(() -> "  item " + item + ": " + outcome.getClass().getSimpleName());
          if (outcome instanceof Outcome.WriteDone) {
            acknowledged.add(item);
            if (isStrict) {
              atQuorum.add(item);
            }
          }
        });
  }

  /** Gives the cart a time to live that outlasts the run. */
  private void touch(SimulatedNode node, Siblings read) {
    if (ClientView.of(read, false, 0) instanceof ClientView.One) {
      long until = node.clock.millis() + Duration.ofDays(30).toMillis();
      cluster.tell(() -> "client of " + node.id + ": touch " + read.versions());
      node.submit(
          request(
              Request.Content.present(until), Supersedes.AllKnown.INSTANCE, unchanged(read), true),
          outcome -> {});
    }
  }

  private Request.Write request(
      Request.Content content, Supersedes supersedes, Precondition condition, boolean isStrict) {
    ConsistencyLevel w = isStrict ? ConsistencyLevel.QUORUM : ConsistencyLevel.ONE;
    return new Request.Write(key, content, supersedes, condition, w, isStrict, false, TIMEOUT);
  }

  private static Precondition unchanged(Siblings read) {
    return read.versions().isEmpty()
        ? Precondition.NothingLive.INSTANCE
        : new Precondition.Matches(Set.of(ClientView.of(read, false, 0).currentEtag()));
  }

  private static Request.Content contentOf(Set<Integer> cart) {
    BigInteger number =
        cart.stream().map(BigInteger.TEN::pow).reduce(BigInteger.ZERO, BigInteger::add);
    return new Request.Content(
        number.toString().getBytes(StandardCharsets.US_ASCII), "text/plain", "", 0);
  }

  private Set<Integer> itemsOf(Siblings cart) {
    ClientView view = ClientView.of(cart, false, 0);
    Set<Integer> found = new TreeSet<>();
    for (Version version :
        view instanceof ClientView.One one ? List.of(one.version()) : cart.versions()) {
      byte[] digits = version.value();
      for (int item = 0; item < digits.length; item++) {
        byte digit = digits[digits.length - 1 - item];
        if (digit == '1') {
          found.add(item);
        } else if (digit != '0') {
          cluster.wrong("item " + item + " does not count once: " + WriteLedger.describe(cart));
        }
      }
    }
    return found;
  }

  void checkAtRest(Siblings held) {
    require(cluster.ledger().isDiskLost() ? atQuorum : acknowledged, held, "the cart at rest");
  }

  private void require(Set<Integer> expected, Siblings cart, String what) {
    Set<Integer> lost = new TreeSet<>(expected);
    lost.removeAll(itemsOf(cart));
    if (!lost.isEmpty()) {
      cluster.wrong(what + " lacks " + lost + ": " + WriteLedger.describe(cart));
    }
  }
}
