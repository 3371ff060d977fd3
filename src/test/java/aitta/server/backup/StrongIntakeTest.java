package aitta.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.RequestJudge;
import aitta.core.strong.SavedObjects;
import aitta.core.version.ContextTransplant;
import aitta.core.version.Siblings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StrongIntakeTest {
  private static final Key KEY = Key.of("locks", "door");
  private static final long END = 2_000_000;

  private final DecidedRows rows = new DecidedRows();
  private final List<Request.Write> written = new ArrayList<>();
  private final StrongIntake intake = new StrongIntake(bucket -> true, this::write);

  private CompletableFuture<Outcome> write(Request request) {
    written.add((Request.Write) request);
    return CompletableFuture.completedFuture(
        rows.decide(objects -> new RequestJudge(objects, 3).run(request)));
  }

  @Test
  void objectsOfTwoClustersAreSiblingsInAnEventualBucket() {
    rows.run(objects -> objects.setValue(KEY, new byte[] {1}, "text/plain", "", END));
    Siblings first = ContextTransplant.from(new byte[] {1}).of(SavedObjects.find(rows, KEY));
    rows.run(objects -> objects.setValue(KEY, new byte[] {2}, "text/plain", "", END));
    Siblings second = ContextTransplant.from(new byte[] {2}).of(SavedObjects.find(rows, KEY));
    assertThat(first.join(second).versions()).hasSize(2);
  }

  @Test
  void objectThatGoesIntoAnEventualBucketInsteadEndsThereByTheClock() {
    rows.run(objects -> objects.setValue(KEY, new byte[] {1}, "text/plain", "", END));
    Siblings stored = SavedObjects.find(rows, KEY);
    assertThat(stored.hasLive(END - 1)).isTrue();
    assertThat(stored.hasLive(END)).isFalse();
  }

  /** Written, it would delete what the cluster has under its key. */
  @Test
  void objectKeepsItsEndAndIsLeftOutAfterIt() {
    rows.run(objects -> objects.setValue(KEY, new byte[] {1}, "text/plain", "", END));
    Siblings saved = SavedObjects.find(rows, KEY);
    List<RestoreBatch.Entry> entries = List.of(new RestoreBatch.Entry(KEY, saved));
    intake.write(entries, END);
    assertThat(written).isEmpty();
    intake.write(entries, END - 1);
    assertThat(written).extracting(write -> write.content().expiresAtMillis()).containsExactly(END);
  }
}
