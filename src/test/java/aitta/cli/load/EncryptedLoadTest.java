package aitta.cli.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.support.security.TestAuthority;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the load generator against nodes that serve HTTPS. */
class EncryptedLoadTest {
  private static final int OPERATIONS = 20;

  private final List<String> progress = new ArrayList<>();

  private LoadPlan plan(FakeStore store, Path authorities, int valueBytes) {
    return TestPlans.of(
        store.url(),
        "--keys 4 --value-size %d --operations %d".formatted(valueBytes, OPERATIONS),
        "--ca=" + authorities);
  }

  @Test
  void loadGeneratorWritesAndVerifiesValuesThatSpanManyTlsRecords(@TempDir Path folder)
      throws Exception {
    TestAuthority farm = new TestAuthority(folder, "farm");
    try (FakeStore store = new FakeStore(farm.client(farm.issue("node")))) {
      for (int bytes : new int[] {64, 300_000}) {
        LoadReport report =
            new LoadRun(plan(store, farm.authorities(), bytes), progress::add).run().report();
        assertThat(report.operations()).isEqualTo(OPERATIONS);
        assertThat(report.failures()).isEmpty();
        assertThat(report.isRight()).isTrue();
      }
    }
  }

  @Test
  void sendsNoRequestToANodeWithAnUntrustedCertificate(@TempDir Path folder) throws Exception {
    TestAuthority farm = new TestAuthority(folder, "farm");
    TestAuthority stranger = new TestAuthority(folder, "stranger");
    try (FakeStore store = new FakeStore(stranger.client(stranger.issue("node")))) {
      assertThatThrownBy(
              () -> new LoadRun(plan(store, farm.authorities(), 64), progress::add).run())
          .isInstanceOf(IOException.class)
          .hasMessageContaining("certification path");
      assertThat(store.requests).hasValue(0);
    }
    assertThatThrownBy(
            () -> {
              try (FakeStore store = new FakeStore(farm.client(farm.issue("other")))) {
                new LoadRun(plan(store, folder.resolve("none.pem"), 64), progress::add);
              }
            })
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("none.pem");
  }
}
