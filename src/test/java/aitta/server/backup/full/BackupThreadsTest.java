package aitta.server.backup.full;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackupThreadsTest {
  @Test
  void backupTaskFailsImmediatelyWhenAllThreadsAreBusy() {
    BackupThreads threads = new BackupThreads();
    CompletableFuture<String> hang = new CompletableFuture<>();
    List<CompletableFuture<String>> hanging =
        Stream.generate(() -> threads.submit(hang::join, why -> why).toCompletableFuture())
            .limit(BackupThreads.MAX_THREADS)
            .toList();
    assertThat(
            threads.submit(() -> "{}", why -> "failure: " + why).toCompletableFuture().getNow(""))
        .contains("failure", "check whether the backup storage is responding");
    hang.complete("{}");
    assertThat(hanging).allSatisfy(step -> assertThat(step.join()).isEqualTo("{}"));
  }
}
