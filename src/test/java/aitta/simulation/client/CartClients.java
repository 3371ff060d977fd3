package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.check.WriteLedger;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.scenario.CartScenarios;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * Clients that each add one item to a shopping cart: they read the cart, merge its siblings, and
 * write it back with the causal context. A new version contains all items of the versions that it
 * replaces, so no acknowledged item may ever be missing. See Dynamo (DeCandia et al., 2007),
 * section 4.4.
 */
final class CartClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Key CART = CartScenarios.CART;

  private record Acknowledged(String item, Outcome.WriteDone done, boolean isStrict) {}

  private final SimulatedCluster cluster;
  private final List<Siblings> shown = new ArrayList<>(List.of(Siblings.EMPTY));
  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private int items;

  CartClients(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  void act(SimulatedNode node, SplittableRandom random) {
    if (random.nextInt(3) == 0) { // Simulate a client that writes on the basis of an old read.
      write(node, shown.get(random.nextInt(shown.size())), random);
      return;
    }
    boolean isStrict = random.nextInt(3) == 0;
    List<Acknowledged> expected =
        acknowledged.stream().filter(one -> isStrict && one.isStrict()).toList();
    node.submit(
        new Request.Read(CART, levelOf(isStrict), isStrict, TIMEOUT),
        outcome -> {
          if (outcome instanceof Outcome.ReadDone done) {
            require(expected, done.siblings(), "a strict read");
            shown.add(done.siblings());
            write(node, done.siblings(), random);
          }
        });
  }

  private void write(SimulatedNode node, Siblings read, SplittableRandom random) {
    String item = "i" + items++;
    Set<String> cart = itemsOf(read);
    cart.add(item);
    boolean isStrict = random.nextInt(3) == 0;
    Request.Content content =
        new Request.Content(
            String.join(" ", cart).getBytes(StandardCharsets.US_ASCII), "text/plain", "", 0);
    Request.Supersedes seen = new Request.Supersedes.Exactly(cluster.contextOfRead(read));
    cluster.log(() -> "client of " + node.id + ": items " + cart + " after " + read.versions());
    node.submit(
        new Request.Write(CART, content, seen, null, levelOf(isStrict), isStrict, false, TIMEOUT),
        outcome -> {
          cluster.log(() -> "  item " + item + ": " + outcome.getClass().getSimpleName());
          if (outcome instanceof Outcome.WriteDone done) {
            acknowledged.add(new Acknowledged(item, done, isStrict));
          }
        });
  }

  private static ConsistencyLevel levelOf(boolean isStrict) {
    return isStrict ? ConsistencyLevel.QUORUM : ConsistencyLevel.ONE;
  }

  private static Set<String> itemsOf(Siblings cart) {
    Set<String> found = new TreeSet<>();
    for (Version version : cart.versions()) {
      found.addAll(List.of(new String(version.value(), StandardCharsets.US_ASCII).split(" ")));
    }
    return found;
  }

  void checkAtRest(Siblings held) {
    require(acknowledged, held, "the cart at rest");
  }

  private void require(List<Acknowledged> expected, Siblings cart, String subject) {
    Set<String> found = itemsOf(cart);
    for (Acknowledged one : expected) {
      cluster
          .audit()
          .require(
              Check.CART_ITEMS,
              found.contains(one.item())
                  || cluster
                      .audit()
                      .exempts(
                          Exemption.LOST_COPY,
                          cluster.lostDisks().copiesOf(CART, one.done().dot())
                              >= one.done().answered()),
              () -> subject + " lacks " + one.item() + ": " + WriteLedger.describe(cart));
    }
  }
}
