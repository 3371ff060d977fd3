package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.support.concurrent.Daemons;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class SubmissionQueueTest {
  private final SubmissionQueue queue = new SubmissionQueue(Path.of("journal"), 10, 100);
  private final Submission deferrable = new Submission.Write(List.of(), false, true, null);
  private final Submission urgent = new Submission.Write(List.of(), false, false, null);

  @Test
  void deferrableWriteSharesTheGroupOfTheNextWrite() throws Exception {
    queue.put(urgent);
    queue.takeNow();
    Submission probe = new Submission.Probe(null);
    queue.put(deferrable);
    queue.put(probe);
    FutureTask<List<Submission>> group = new FutureTask<>(() -> queue.takeAll(0, Long.MAX_VALUE));
    Thread writer = Daemons.named("writer").newThread(group);
    writer.start();
    await().until(() -> group.isDone() || writer.getState() == Thread.State.TIMED_WAITING);

    queue.put(urgent);

    await().until(group::isDone);
    assertThat(group.get()).containsExactly(deferrable, probe, urgent);
  }

  @Test
  void deferrableWriteDoesNotWaitForever() throws InterruptedException {
    queue.put(deferrable);
    assertThat(queue.takeAll(Long.MAX_VALUE, 1)).containsExactly(deferrable);
  }
}
