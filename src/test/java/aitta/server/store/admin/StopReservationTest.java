package aitta.server.store.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.StopReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StopReservationTest {
  private static final List<String> IDS = List.of("a", "b", "c");

  private final StopReservation node = new StopReservation("b");

  private static StopReport report(boolean ok) {
    return new StopReport("b", ok, List.of(), List.of());
  }

  private CompletableFuture<StopReport> claim(CompletableFuture<StopReport> check) {
    return node.claim(() -> check).toCompletableFuture();
  }

  @Test
  void exactlyOneOfThreeConcurrentClaimsIsGrantedInAnyOrderOfMessages() {
    for (int seed = 0; seed < 2_000; seed++) {
      List<StopReservation> nodes = IDS.stream().map(StopReservation::new).toList();
      List<Runnable> steps = new ArrayList<>();
      List<CompletableFuture<StopReport>> results = new ArrayList<>();
      for (String id : IDS) {
        StopReservation own = nodes.get(IDS.indexOf(id));
        List<StopReservation> others = nodes.stream().filter(one -> !one.equals(own)).toList();
        steps.add(
            () -> results.add(own.claim(() -> survey(id, others, steps)).toCompletableFuture()));
      }
      Random random = new Random(seed);
      while (!steps.isEmpty()) {
        steps.remove(random.nextInt(steps.size())).run();
      }
      assertThat(results).as("seed %d", seed).filteredOn(result -> result.join().ok()).hasSize(1);
    }
  }

  /** Adds each request to the pending steps, and later the evaluation of the responses. */
  private static CompletableFuture<StopReport> survey(
      String claimant, List<StopReservation> others, List<Runnable> steps) {
    return others.stream()
        .map(other ->
            CompletableFuture.supplyAsync(() -> other.respondTo(claimant) == null, steps::add))
        .reduce((one, other) -> one.thenCombine(other, Boolean::logicalAnd))
        .orElseThrow()
        .thenApplyAsync(StopReservationTest::report, steps::add);
  }

  @Test
  void reservationOutlastsALaterRefusalUntilItIsCancelled() {
    assertThat(claim(CompletableFuture.completedFuture(report(true))).join().ok()).isTrue();
    assertThat(claim(CompletableFuture.completedFuture(report(false))).join().ok()).isFalse();
    assertThat(node.respondTo("a")).contains("aitta ok-to-stop b --cancel");
    node.cancel();
    assertThat(node.respondTo("")).isNull();
  }

  @Test
  void refusedOrFailedClaimLeavesNoReservation() {
    assertThat(claim(CompletableFuture.completedFuture(report(false)))).isCompleted();
    assertThat(claim(CompletableFuture.failedFuture(new IllegalStateException())))
        .isCompletedExceptionally();
    assertThat(node.respondTo("")).isNull();
  }

  @Test
  void checkWithoutAClaimAbortsNoClaim() {
    CompletableFuture<StopReport> check = new CompletableFuture<>();
    CompletableFuture<StopReport> result = claim(check);
    assertThat(node.respondTo("")).isNotNull();
    check.complete(report(true));
    assertThat(result.join().ok()).isTrue();
  }
}
