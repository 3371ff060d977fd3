package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.DelayingProxy;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.server.frontend.redis.RespClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs third-party Redis client libraries that are configured with a single address. A load
 * balancer at that address forwards each connection to a live node.
 */
@AcceptanceTest
@Tag("external")
class BalancedProgramsIT {
  private static final Path SCRIPTS = Path.of("src/external-test/resources/aitta/multijvm");

  private final String fresh = Paths.fresh("balanced");
  private final List<LineProcess> programs = new ArrayList<>();
  private DelayingProxy balancer;

  @AfterEach
  void closeAll() {
    programs.forEach(LineProcess::close);
    if (balancer != null) {
      balancer.close();
    }
  }

  /**
   * Starts a load balancer that forwards connections to the first node, or to another node while
   * the first is down.
   */
  private void startLoadBalancer(Faults faults) throws IOException {
    balancer =
        new DelayingProxy(
            "127.0.0.1",
            faults.cluster().nodes().stream()
                .map(node -> new InetSocketAddress(node.host(), node.redisPort()))
                .toList(),
            Duration.ZERO);
  }

  private LineProcess start(String language, String script) throws IOException {
    return start(List.of(language, SCRIPTS.resolve(script).toString(), fresh));
  }

  private LineProcess start(List<String> command) throws IOException {
    String url = "redis://127.0.0.1:" + balancer.port();
    LineProcess program =
        new LineProcess(Map.of("REDIS_URL", url, "PYTHONDONTWRITEBYTECODE", "1"), command);
    programs.add(program);
    return program;
  }

  /**
   * Waits until each program has printed {@code more} further lines that begin with {@code start}.
   */
  private void awaitMore(int more, String start) {
    List<Integer> targets =
        programs.stream().map(program -> program.lines(start).size() + more).toList();
    await("all programs to make progress")
        .pollInterval(Duration.ofMillis(50))
        .failFast("a program has exited", () -> !programs.stream().allMatch(LineProcess::isAlive))
        .until(() ->
            IntStream.range(0, targets.size())
                .allMatch(i -> programs.get(i).lines(start).size() >= targets.get(i)));
  }

  /**
   * Kills and restarts the node that the programs are connected to. The programs must make progress
   * in every phase.
   */
  private void killAndRestartNode(Faults faults, String progress) {
    awaitMore(20, progress);
    faults.node(0).kill();
    awaitMore(20, progress);
    faults.node(0).startAndAwaitReady();
    awaitMore(20, progress);
  }

  @Test
  @FaultyCluster(nodes = 3)
  void countersLocksAndRateLimitsStayCorrectAcrossANodeFailure(Faults faults) throws Exception {
    Installed.requireFile(
        Path.of("/usr/lib/python3/dist-packages/django_redis"), "python3-django-redis");
    Installed.requireNpmPackage("rate-limit-redis");
    startLoadBalancer(faults);
    LineProcess counters = start("/usr/bin/python3", "counters.py");
    LineProcess locked = start("/usr/bin/python3", "locked.py");
    LineProcess limits = start("node", "limits.mjs");
    killAndRestartNode(faults, "");

    await("both rate limits to be reached, and the per-second limit to reset")
        .until(() ->
            !limits.lines("/hour 429").isEmpty()
                && !limits.lines("/second 429").isEmpty()
                && limits.lines("/second 200").size() > 20);
    limits.end();
    assertThat(limits.lines("/hour 200")).hasSizeBetween(1, 100);
    int together = counted(faults, counters, fresh);
    assertThat(together).isEqualTo(counted(faults, counters, fresh + "-too"));
    counted(faults, locked, ":1:" + fresh + "-locked");
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void railsCacheCounterKeepsEveryAcknowledgedIncrement(Faults faults) throws Exception {
    Installed.requireProgram("ruby", "ruby");
    assertThatCode(() -> ChildProcesses.run(List.of("ruby", "-ractive_support", "-e", "0")))
        .as("loading ActiveSupport; on Debian, run `apt-get install ruby-activesupport`")
        .doesNotThrowAnyException();
    startLoadBalancer(faults);
    LineProcess cached = start("ruby", "cached.rb");
    killAndRestartNode(faults, "added");
    counted(faults, cached, fresh);
  }

  /**
   * Stops the program and returns the value of its counter, which must be between the numbers of
   * acknowledged and attempted increments.
   */
  private static int counted(Faults faults, LineProcess adding, String key) throws Exception {
    int tried = Integer.parseInt(adding.end().replace("tried ", ""));
    try (RespClient client = faults.node(1).redis()) {
      int counted = Integer.parseInt(client.ask("GET", key).replace("\"", ""));
      assertThat(counted).as(key).isBetween(adding.lines("added").size(), tried);
      return counted;
    }
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void springLockIsMutuallyExclusiveAndWakesWaiters(Faults faults, @TempDir Path folder)
      throws Exception {
    countUnderALock(LockedCounter.Library.SPRING, faults, folder);
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void redissonLockIsMutuallyExclusiveAndWakesWaiters(Faults faults, @TempDir Path folder)
      throws Exception {
    countUnderALock(LockedCounter.Library.REDISSON, faults, folder);
  }

  private void countUnderALock(LockedCounter.Library library, Faults faults, Path folder)
      throws Exception {
    startLoadBalancer(faults);
    for (int i = 0; i < 2; i++) {
      programs.add(
          LockedCounter.start(
              library, "127.0.0.1", balancer.port(), folder, Duration.ofSeconds(10)));
    }
    killAndRestartNode(faults, LockedCounter.FREE);
    List<Integer> before = programs.stream().map(one -> LockedCounter.waits(one).size()).toList();
    awaitMore(30, LockedCounter.FREE);
    int counted = 0;
    for (LineProcess program : programs) {
      program.end();
      List<Long> waits = LockedCounter.waits(program);
      assertThat(waits.stream().skip(before.get(programs.indexOf(program))))
          .allMatch(millis -> millis < 1000);
      counted += waits.size();
    }
    assertThat(folder.resolve("count")).hasContent("" + counted);
    assertThat(folder.resolve("inside")).doesNotExist();
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void socketIoChatDeliversAllMessagesAfterItsNodeRestarts(Faults faults) throws Exception {
    Installed.requireNpmPackage("socket.io");
    startLoadBalancer(faults);
    start("node", "chat.mjs");
    start("node", "chat.mjs");
    awaitAll("first");
    faults.node(0).kill();
    awaitAll("without");
    faults.node(0).startAndAwaitReady();
    awaitAll("again");
    List<String> said = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      said.add("text " + i);
      programs.get(i % 2).say("text " + i);
    }
    awaitAll("last");
    for (LineProcess server : programs) {
      assertThat(server.lines("text")).containsExactlyInAnyOrderElementsOf(said);
    }
  }

  @ParameterizedTest
  @EnumSource
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void jobsCompleteAfterTheWorkersNodeIsKilled(JobProgram program, Faults faults) throws Exception {
    program.requireInstalled();
    startLoadBalancer(faults);
    LineProcess sender = start(program.sender());
    LineProcess worker = start(program.worker());
    awaitJobs(JobProgram.JOBS / 4);
    faults.node(0).kill();
    if (program.isToBeRestarted()) {
      worker.close();
      start(program.worker());
    }
    awaitJobs(JobProgram.JOBS / 2);
    int early = sender.lines("sent").size();
    faults.node(0).startAndAwaitReady();
    sender.end();
    List<String> sent = sender.lines("sent");
    await("all jobs to complete, except those lost with a broken connection")
        .until(() ->
            lost(sent.subList(early, sent.size())).isEmpty()
                && lost(sent).size() <= program.mostLost());
    System.out.println(program + " has lost " + lost(sent));
  }

  private void awaitJobs(int count) {
    await(count + " jobs to be done").until(() -> done().size() >= count);
  }

  private Set<String> done() {
    return programs.stream()
        .flatMap(program -> program.lines("done").stream())
        .collect(Collectors.toSet());
  }

  private List<String> lost(List<String> sent) {
    Set<String> done = done();
    return sent.stream().filter(job -> !done.contains(job.replace("sent", "done"))).toList();
  }

  /** Makes each chat server send a message repeatedly until every server has received it. */
  private void awaitAll(String text) {
    for (LineProcess from : programs) {
      String own = text + programs.indexOf(from);
      await(own + " to reach every server")
          .until(() -> {
            from.say(own);
            return programs.stream().noneMatch(server -> server.lines(own).isEmpty());
          });
    }
  }
}
