package aitta.server.strong.routing;

import aitta.api.Json;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Route;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.request.ExplainedReplica;
import aitta.server.strong.table.RaftTables;
import aitta.server.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reads what each owner's table has of an object in a strong bucket. One that is behind the leader
 * shows an older version, which no client is ever told.
 */
public final class StrongExplanation {
  private static final String TOPIC = "held-object";

  /** JSON document of a question. */
  private record Asked(int range, String bucket, byte[] name) {}

  /** JSON document of an answer. */
  private record Held(byte[] siblings, boolean isWhole) {}

  private final ControlPlane control;

  /**
   * @param blocking runs reads of the disk
   */
  public StrongExplanation(ControlPlane control, RaftTables tables, Executor blocking) {
    this.control = control;
    control.on(
        TOPIC,
        document ->
            CompletableFuture.supplyAsync(
                () -> answer(tables, Json.parse(document, Asked.class)), blocking));
  }

  private static String answer(RaftTables tables, Asked asked) {
    Siblings held = tables.find(asked.range(), new Key(asked.bucket(), asked.name()));
    return Json.text(new Held(SiblingsFormat.encode(held), tables.isWhole(asked.range())));
  }

  /** Asks all owners. Completes within the time; who did not answer has no siblings. */
  public CompletableFuture<List<ExplainedReplica>> of(Route route, Key key, int timeoutMillis) {
    String asked = Json.text(new Asked(route.range(), key.bucket(), key.name()));
    List<CompletableFuture<ExplainedReplica>> answers = new ArrayList<>();
    for (NodeId owner : route.owners()) {
      CompletionStage<String> said =
          route.reachable().contains(owner)
              ? control.ask(owner, TOPIC, asked, timeoutMillis)
              : CompletableFuture.completedStage(null);
      answers.add(said.thenApply(document -> replica(owner, document)).toCompletableFuture());
    }
    return Stages.all(answers);
  }

  private static ExplainedReplica replica(NodeId owner, String document) {
    if (document == null) {
      return new ExplainedReplica(owner, true, null, true);
    }
    Held held = Json.parse(document, Held.class);
    return new ExplainedReplica(
        owner, true, SiblingsFormat.decode(held.siblings()), held.isWhole());
  }
}
