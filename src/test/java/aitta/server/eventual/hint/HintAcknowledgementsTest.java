package aitta.server.eventual.hint;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HintAcknowledgementsTest {
  private static final HintId FIRST = new HintId(new NodeId("a"), Key.of("bucket", "key"));
  private static final HintId SECOND = new HintId(new NodeId("b"), Key.of("bucket", "key"));
  private final List<String> said = new ArrayList<>();
  private final HintAcknowledgements acknowledgements = new HintAcknowledgements();
  private final HintAcknowledgements.Acknowledgement acknowledgement =
      new HintAcknowledgements.Acknowledgement(() -> said.add("stored"), () -> said.add("failed"));

  @Test
  void acknowledgesAtOnceWithoutHintsToWaitFor() {
    acknowledgement.written();
    assertThat(said).containsExactly("stored");
  }

  @Test
  void acknowledgesWithTheLastHint() {
    acknowledgements.waitFor(FIRST, acknowledgement);
    acknowledgements.waitFor(SECOND, acknowledgement);
    acknowledgement.written();
    acknowledgements.writing(List.of(FIRST));
    acknowledgements.written();
    assertThat(said).isEmpty();
    acknowledgements.writing(List.of(SECOND));
    assertThat(said).isEmpty();
    acknowledgements.written();
    assertThat(said).containsExactly("stored");
  }

  @Test
  void waitsForHintsThatAreBeingWritten() {
    acknowledgements.waitForBatch(acknowledgement);
    acknowledgement.written();
    assertThat(said).isEmpty();
    acknowledgements.written();
    assertThat(said).containsExactly("stored");
  }

  @Test
  void failsOnceForManyHints() {
    acknowledgements.waitFor(FIRST, acknowledgement);
    acknowledgements.waitFor(SECOND, acknowledgement);
    acknowledgements.waitForBatch(acknowledgement);
    acknowledgement.written();
    acknowledgements.fail();
    assertThat(said).containsExactly("failed");
  }
}
