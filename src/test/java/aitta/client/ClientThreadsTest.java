package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.error.NoAnswerException;
import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that the client and the program around it do not disturb each other. */
class ClientThreadsTest extends ScriptedClientTestBase {
  private final Semaphore blocker = new Semaphore(0);

  @AfterEach
  void unblock() {
    blocker.release(100_000);
  }

  @Test
  void callsRetriesAndCallbacksNeedNoCommonPool() {
    for (int i = 0; i < 256; i++) {
      ForkJoinPool.commonPool().execute(blocker::acquireUninterruptibly);
    }
    node.script(request -> node.requests().size() % 2 == 1 ? OVERLOADED : FOUND);
    AittaClient client = open(builder());

    assertThat(client.get(KEY).single()).contains(VALUE);
    assertThat(client.async().get(KEY).thenApply(ReadResult::single).toCompletableFuture().join())
        .contains(VALUE);
  }

  /** A thread belongs to the group of the thread that created it. */
  @Test
  void clientOwnsAFewNamedThreadsUntilItIsClosed() throws Exception {
    ThreadGroup group = new ThreadGroup("program");
    FutureTask<AittaClient> program =
        new FutureTask<>(() -> {
          AittaClient client = open(builder().maxInFlight(32));
          CompletableFuture.allOf(
                  Stream.generate(() -> client.async().get(KEY).toCompletableFuture())
                      .limit(500)
                      .toArray(CompletableFuture<?>[]::new))
              .join();
          return client;
        });
    Thread main = new Thread(group, program);
    main.start();
    main.join();

    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> group.equals(thread.getThreadGroup()))
        .hasSizeBetween(3, 13)
        .allMatch(thread -> thread.isDaemon() && thread.getName().startsWith("aitta-client-"));
    program.get().close();
    await().until(() -> group.activeCount() == 0);
  }

  @Test
  void closedClientsKeepNoFileDescriptors() {
    var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
    open(builder()).get(KEY);
    long before = system.getOpenFileDescriptorCount();

    for (int i = 0; i < 50; i++) {
      try (AittaClient client = open(builder())) {
        client.get(KEY);
      }
      open(builder()).close();
    }

    await().until(() -> system.getOpenFileDescriptorCount() < before + 25);
  }

  @Test
  void slowCallbackDelaysNoOtherCallback() {
    AittaClient client = open(builder());
    blockCallbacks(client, 1);
    assertThat(client.async().get(KEY).thenApply(ReadResult::single).toCompletableFuture().join())
        .contains(VALUE);
  }

  @Test
  void waitingCallersProceedEvenIfAllCallbackThreadsAreBlocked() {
    AittaClient client = open(builder());
    blockCallbacks(client, 8);

    assertThat(client.compareAndUpdate(KEY, values -> VALUE).context()).isEqualTo("c");
    assertThat(client.buckets().keys("b")).hasSize(1);
    assertThat(client.async().get(KEY).toCompletableFuture().join().single()).contains(VALUE);
  }

  private void blockCallbacks(AittaClient client, int count) {
    Semaphore responses = new Semaphore(0);
    node.script(request -> {
      responses.acquireUninterruptibly();
      return FOUND;
    });
    for (int i = 0; i < count; i++) {
      client.async().get(KEY).thenRun(blocker::acquireUninterruptibly);
    }
    responses.release(count);
    await().until(() -> blocker.getQueueLength() == count);
    node.script(ScriptedClientTestBase::serve);
  }

  @Test
  void callbackMayCallAndCloseItsClientEvenWithADirectExecutor() {
    AittaClient client = open(builder().executor(Runnable::run));
    node.script(request -> {
      blocker.acquireUninterruptibly();
      return FOUND;
    });
    CompletionStage<ReadResult> nested =
        client
            .async()
            .get(KEY)
            .thenApply(found -> {
              try (client) {
                return client.get(KEY);
              }
            });
    unblock();
    assertThat(nested.toCompletableFuture().join().single()).contains(VALUE);
  }

  @Test
  void callbacksUseTheContextClassLoaderOfTheThreadThatBuiltTheClient() {
    ClassLoader usual = Thread.currentThread().getContextClassLoader();
    ClassLoader application = new ClassLoader(usual) {};
    Thread.currentThread().setContextClassLoader(application);
    AittaClient client = open(builder());
    Thread.currentThread().setContextClassLoader(usual);
    node.script(request -> {
      blocker.acquireUninterruptibly();
      return FOUND;
    });

    CompletionStage<ClassLoader> used =
        client.async().get(KEY).thenApply(found -> Thread.currentThread().getContextClassLoader());
    unblock();

    assertThat(used.toCompletableFuture().join()).isSameAs(application);
  }

  @Test
  void failingListenerOrExecutorFailsNoCall() {
    AittaClient client =
        open(
            builder()
                .executor(task -> {
                  throw new RejectedExecutionException();
                })
                .listener(
                    new ClientListener() {
                      @Override
                      public void onCall(Call call) {
                        throw new NoClassDefFoundError("a bug in the listener");
                      }
                    }));
    assertThat(client.async().get(KEY).thenApply(ReadResult::single).toCompletableFuture().join())
        .contains(VALUE);
  }

  @Test
  void unlimitedTimeoutsHangNoCall() {
    Duration forever = ChronoUnit.FOREVER.getDuration();
    AittaClient client =
        open(builder().deadline(forever).connectTimeout(forever).networkAllowance(forever));
    ReadOptions longest = ReadOptions.DEFAULT.timeout(Duration.ofMillis(Long.MAX_VALUE));

    assertThat(client.get(KEY).single()).contains(VALUE);
    assertThat(client.get(KEY, longest).single()).contains(VALUE);
  }

  @Test
  void updateThatIsClosedAfterItsFirstWriteMayHaveTakenEffect() {
    String siblings = "{\"context\":\"c\",\"siblings\":[{\"value\":\"\"},{\"value\":\"AA==\"}]}";
    node.script(request ->
        request.method().equals("GET")
            ? FOUND
            : ScriptedNode.ScriptedResponse.json(300, siblings).with("Aitta-Context", "c"));
    AittaClient client = open(builder());

    assertThatThrownBy(() ->
            client.update(
                KEY,
                values -> {
                  if (values.size() > 1) {
                    client.close();
                  }
                  return VALUE;
                }))
        .isInstanceOfSatisfying(
            NoAnswerException.class, failure -> assertThat(failure.mayHaveTakenEffect()).isTrue());
  }

  @Test
  void closeCompletesTheCallsThatAreQueued() {
    AittaClient client = open(builder().maxInFlight(1));
    var writes =
        Stream.generate(() -> client.async().put(KEY, VALUE).toCompletableFuture())
            .limit(20)
            .toList();

    client.close();

    assertThat(node.requests()).hasSize(20);
    writes.forEach(CompletableFuture::join);
  }
}
