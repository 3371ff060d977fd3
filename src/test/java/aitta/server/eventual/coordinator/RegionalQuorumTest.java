package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.addSibling;
import static aitta.server.eventual.coordinator.FakeReplicas.latest;
import static aitta.server.eventual.coordinator.FakeReplicas.put;
import static aitta.server.eventual.coordinator.FakeReplicas.putAt;
import static aitta.server.eventual.coordinator.FakeReplicas.read;
import static aitta.server.eventual.coordinator.FakeReplicas.valuesOf;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The region eu has the owners a, b and c and the node g. The region us has d, e, f and the node h.
 */
class RegionalQuorumTest {
  private static final Duration FALLBACK_AFTER = Duration.ofSeconds(1);
  private static final Duration BEFORE_FALLBACK = FALLBACK_AFTER.dividedBy(2);

  private final FakeReplicas cluster = new FakeReplicas(8, 6, 1, 1000, FALLBACK_AFTER);

  @BeforeEach
  void assignRegions() {
    each("abcg").forEach(id -> cluster.node(id).region = "eu");
    each("defh").forEach(id -> cluster.node(id).region = "us");
  }

  @AfterEach
  void assertOneOutcomePerRequestAndNoLeaks() {
    try (cluster) {
      cluster.settle();
      cluster.assertEveryRequestWasAnsweredOnce();
    }
  }

  private static List<String> each(String ids) {
    return List.of(ids.split(""));
  }

  private void holdMessagesTo(String ids) {
    cluster.network.holdWhere((to, envelope) -> ids.contains(to.value()));
  }

  /** Submits a request, and lets less virtual time pass than an owner needs to become overdue. */
  private CompletableFuture<Outcome> start(String at, Request request) {
    CompletableFuture<Outcome> outcome = cluster.node(at).submit(request);
    cluster.pass(BEFORE_FALLBACK);
    return outcome;
  }

  private void write(String at, Request.Write write) {
    assertThat(cluster.node(at).ask(write)).isInstanceOf(Outcome.WriteDone.class);
  }

  private Set<String> hint(String holder, String target) {
    return valuesOf(cluster.node(holder).hints.heldFor(new NodeId(target), KEY));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "c", "g"})
  void defaultRequestsWaitForNoOtherRegion(String at) {
    holdMessagesTo("defh");
    assertThat(start(at, read(ConsistencyLevel.QUORUM, false)).getNow(null))
        .isInstanceOf(Outcome.ReadDone.class);
    assertThat(cluster.network.heldCount()).isZero();
    for (Request.Write write :
        List.of(put("1"), addSibling("2"), put(null), latest(null), latest("3"))) {
      assertThat(start(at, write).getNow(null)).isInstanceOf(Outcome.WriteDone.class);
    }
    cluster.network.release();
    cluster.settle();
    assertThat(cluster.readAt("d")).containsExactly("3");
  }

  @Test
  void strictRequestsNeedAMajorityOfAllOwners() {
    each("ef").forEach(cluster::takeAway);
    write("a", putAt("v", ConsistencyLevel.QUORUM, true));
    cluster.takeAway("d");
    for (Request strict :
        List.of(putAt("w", ConsistencyLevel.QUORUM, true), read(ConsistencyLevel.QUORUM, true))) {
      assertThat(cluster.node("a").ask(strict)).isInstanceOf(Outcome.QuorumNotMet.class);
    }
  }

  @Test
  void quickRemoteOwnersDoNotCompleteAWriteThatALocalReadWouldMiss() {
    holdMessagesTo("bc");
    CompletableFuture<Outcome> write = start("a", addSibling("v"));
    assertThat(valuesOf(cluster.node("d").replica.stored(KEY))).containsExactly("v");
    assertThat(write).isNotDone();
    cluster.network.release();
    assertThat(cluster.get(write)).isInstanceOf(Outcome.WriteDone.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2}) // With w=1, the write reads the context first.
  void overwriteReplacesAVersionThatOnlyTheOtherLocalOwnersHave(int w) {
    holdMessagesTo("adefgh");
    write("b", put("old"));
    cluster.settle();
    cluster.network.lose();
    holdMessagesTo("bc");
    CompletableFuture<Outcome> write = start("a", putAt("new", new ConsistencyLevel(w), false));
    cluster.network.release();
    assertThat(cluster.get(write)).isInstanceOf(Outcome.WriteDone.class);
    cluster.settle();
    assertThat(cluster.readAt("b")).containsExactly("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"d", "h"})
  void writeInARegionWithOneOwnerStillNeedsTwoDisks(String at) {
    each("ef").forEach(id -> cluster.node(id).region = "eu");
    holdMessagesTo("abcefg");
    CompletableFuture<Outcome> write = start(at, addSibling("v"));
    assertThat(write).isNotDone();
    cluster.network.release();
    assertThat(((Outcome.WriteDone) cluster.get(write)).answered()).isEqualTo(2);
  }

  @Test
  void lastResponsiveNodeOfARegionServesThroughTheOtherRegion() {
    write("d", putAt("old", ConsistencyLevel.ALL, false));
    holdMessagesTo("bcgh");
    assertThat(cluster.readAt("a")).containsExactly("old");
    write("a", put("new"));
    assertThat(cluster.readAt("a")).containsExactly("new");
  }

  @Test
  void regionWithEmptyDisksWaitsForADistantRegionInsteadOfReportingTheKeyAbsent() {
    write("d", putAt("v", ConsistencyLevel.ALL, false));
    each("abc").forEach(id -> cluster.node(id).replica.wipe());
    holdMessagesTo("defh");
    CompletableFuture<Outcome> read = start("a", read(ConsistencyLevel.QUORUM, false));
    cluster.network.release();
    assertThat(valuesOf(((Outcome.ReadDone) cluster.get(read)).siblings())).containsExactly("v");
  }

  @Test
  void hintsForAnotherRegionStayOnTheCoordinatorWhileItHasSpace() {
    each("defh").forEach(cluster::takeAway);
    write("a", put("kept"));
    cluster.node("a").hasSpaceForOptionalHints = false;
    each("bc").forEach(cluster::takeAway);
    write("a", put("skipped"));
    cluster.settle();
    assertThat(hint("g", "b")).containsExactly("skipped");
    for (String remote : each("def")) {
      assertThat(hint("a", remote)).containsExactly("kept");
      assertThat(hint("g", remote)).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "g"})
  void sealedOrFallbackCoordinatorKeepsHintsForAnotherRegionOnlyWhileItHasSpace(String at) {
    cluster.node("h").region = "eu";
    cluster.node("a").sealed = true;
    each("abcdef".replace(at, "")).forEach(cluster::takeAway);
    write(at, put("kept"));
    cluster.node(at).hasSpaceForOptionalHints = false;
    write(at, put("skipped"));
    cluster.settle();
    assertThat(hint(at, "b")).containsExactly("skipped");
    for (String remote : each("def")) {
      assertThat(hint(at, remote)).containsExactly("kept");
      assertThat(hint("h", remote)).isEmpty();
    }
  }

  @Test
  void fallbackNodeCountsForARemoteOwnerIfTheRegionHasFewerThanWOwners() {
    each("defh").forEach(cluster::takeAway);
    write("a", putAt("v", new ConsistencyLevel(4), false));
    assertThat(hint("g", "d")).containsExactly("v");
  }

  @Test
  void readWaitsForSlowLocalOwnersBeforeItHedgesToAnotherRegion() {
    holdMessagesTo("adefgh");
    write("b", put("v"));
    cluster.settle();
    cluster.network.lose();
    holdMessagesTo("bc");
    CompletableFuture<Outcome> read = start("a", read(ConsistencyLevel.QUORUM, false));
    cluster.network.release();
    assertThat(valuesOf(((Outcome.ReadDone) cluster.get(read)).siblings())).containsExactly("v");
  }
}
