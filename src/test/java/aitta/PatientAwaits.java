package aitta;

import aitta.testing.TestLimits;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Sets Awaitility's defaults for all tests. The timeout is long, because a busy machine or a slow
 * disk can stall a test, and a long timeout delays only failing tests. The poll interval is short,
 * because most conditions hold within milliseconds.
 */
public final class PatientAwaits implements BeforeAllCallback {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(TestLimits.WAIT);
    Awaitility.setDefaultPollInterval(POLL_INTERVAL);
  }
}
