package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.StoredList;
import aitta.core.strong.row.Transaction;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.simulation.check.Check;
import aitta.simulation.check.RaftRows;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.StrongScenarios;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Producers that push jobs to a Redis list through any node, and workers that take them with BLPOP.
 * No job may be delivered twice. Each acknowledged job must be delivered or still be in the list,
 * unless it was taken for a worker that never received the response.
 */
public final class JobClients {
  /**
   * Identifies one blocking pop of a worker.
   *
   * @param number the sequence number of the pop among that worker's requests
   */
  public record PopId(long worker, long number) {
    public static PopId of(Request.Waiter waiter) {
      return new PopId(waiter.id(), waiter.number());
    }
  }

  /** A worker and the process to which it is connected. */
  private static final class Worker {
    final long id;
    final SimulatedNode node;
    final SimulatedProcess process;
    long popNumber;
    boolean isWaiting;
    boolean isGone;

    Worker(long id, SimulatedNode node) {
      this.id = id;
      this.node = node;
      this.process = node.process();
    }

    boolean isAlive() {
      return !isGone && node.process() == process;
    }

    @Override
    public String toString() {
      return "worker " + id + " of " + node.id;
    }
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int MAX_AT_A_NODE = 3;
  private static final int LAST_REQUESTS = 12;
  private static final int[] PIPELINE_LENGTHS = {1, 2, 3, 5, 40};
  private static final String NOTHING = "nothing";

  private final SimulatedCluster cluster;
  private final Key list;
  private final List<Worker> workers = new ArrayList<>();
  private final Set<String> acknowledged = new LinkedHashSet<>();
  private final Set<String> refused = new HashSet<>();
  private final Map<String, Worker> given = new HashMap<>();
  private final Set<PopId> answered = new HashSet<>(); // pops that returned a job or timed out
  private int pushed;
  private boolean hasStartedFinalRound;

  public JobClients(SimulatedCluster cluster, Key sameRangeKey) {
    this.cluster = cluster;
    this.list = StrongScenarios.jobs(sameRangeKey);
  }

  public void act(SimulatedNode node, SplittableRandom random) {
    if (!node.isUp()) {
      return;
    }
    List<Worker> here = workers.stream().filter(one -> one.node == node && one.isAlive()).toList();
    int choice = random.nextInt(10);
    if (choice < 5) {
      push(node, cluster.has(Option.PIPELINES) ? PIPELINE_LENGTHS[choice] : 1);
    } else if (choice < 9 || here.isEmpty()) {
      Worker free = here.stream().filter(one -> !one.isWaiting).findAny().orElse(null);
      if (free == null && here.size() < MAX_AT_A_NODE) {
        free = new Worker(workers.size() + 1, node);
        workers.add(free);
      }
      if (free != null) {
        await(free, random.nextInt(3) == 0 ? random.nextInt(1, 3_000) : 0);
      }
    } else {
      release(here.get(random.nextInt(here.size())), random.nextBoolean());
    }
  }

  private void release(Worker worker, boolean isGone) {
    worker.isGone = isGone;
    cluster.log(() -> worker + (isGone ? " disconnects" : " is unblocked"));
    worker.node.run(() -> worker.process.release(worker.id, isGone));
  }

  private void push(SimulatedNode node, int count) {
    List<String> jobs = Stream.generate(() -> "j" + ++pushed).limit(count).toList();
    List<List<String>> pushes = jobs.stream().map(job -> List.of("RPUSH", name(), job)).toList();
    SimulatedProcess process = node.process();
    cluster.log(() -> "client of " + node.id + " pushes " + String.join(" ", jobs));
    node.run(() -> process.submit(commands(null, pushes), outcome -> pushed(jobs, outcome)));
  }

  /**
   * Records which jobs were acknowledged and which were refused. Commands of a pipeline that got no
   * reply must never be executed, because their client would send them again.
   */
  private void pushed(List<String> jobs, Outcome outcome) {
    cluster.log(() -> "  " + String.join(" ", jobs) + ": " + outcome.getClass().getSimpleName());
    if (outcome instanceof Outcome.CommandsDone done) {
      int replies = new String(done.reply(), StandardCharsets.US_ASCII).split("\r\n").length;
      acknowledged.addAll(jobs.subList(0, replies));
      refused.addAll(jobs.subList(replies, jobs.size()));
    } else if (!(outcome instanceof Outcome.QuorumNotMet notMet)
        || notMet.effect() == Outcome.QuorumNotMet.Effect.NONE) {
      refused.addAll(jobs);
    }
  }

  /**
   * Sends a blocking pop for the worker.
   *
   * @param millis the timeout, or 0 to wait forever
   */
  private void await(Worker worker, long millis) {
    worker.isWaiting = true;
    long max = millis == 0 ? Request.Waiter.FOR_EVER : millis;
    Request.Waiter waiter = new Request.Waiter(worker.id, ++worker.popNumber, max);
    cluster.log(() -> worker + " waits" + (millis == 0 ? "" : " for " + millis + " ms"));
    worker.node.run(() ->
        worker.process.await(
            commands(waiter, List.of(List.of("BLPOP", name(), "" + millis / 1e3))),
            outcome -> taken(worker, PopId.of(waiter), outcome)));
  }

  private void taken(Worker worker, PopId pop, Outcome outcome) {
    String job = outcome instanceof Outcome.CommandsDone done ? jobIn(done) : null;
    cluster.log(() -> "  " + worker + ": " + (job == null ? outcome : job));
    cluster
        .audit()
        .require(
            Check.ONE_RESPONSE,
            worker.isWaiting && pop.number() == worker.popNumber,
            () -> worker + " received two responses");
    worker.isWaiting = false;
    if (job == null || worker.isGone) {
      return; // outcome unknown: a job may have been taken for this worker
    }
    answered.add(pop);
    if (!job.equals(NOTHING)) {
      Worker other = given.put(job, worker);
      cluster
          .audit()
          .require(
              Check.JOB_DELIVERY,
              other == null && !refused.contains(job),
              () ->
                  job
                      + " was delivered twice, or despite a refused push, to "
                      + worker
                      + (other == null ? "" : " and " + other));
      await(worker, 0);
    }
  }

  private String name() {
    return new String(list.name(), StandardCharsets.US_ASCII);
  }

  private Request.RunCommands commands(Request.Waiter waiter, List<List<String>> pipeline) {
    List<List<byte[]>> all =
        pipeline.stream()
            .map(words ->
                words.stream().map(word -> word.getBytes(StandardCharsets.US_ASCII)).toList())
            .toList();
    byte[] commands = CommandRequests.of(false, all).encode();
    return new Request.RunCommands(list, commands, false, TIMEOUT, waiter);
  }

  /** Returns the job in a BLPOP reply, or {@link #NOTHING} if the pop timed out. */
  public static String jobIn(Outcome.CommandsDone done) {
    String[] lines = new String(done.reply(), StandardCharsets.US_ASCII).split("\r\n");
    return lines.length == 5 ? lines[4] : NOTHING;
  }

  /**
   * Describes the outstanding work on the job list, or returns null if there is none. The first
   * time that nothing is outstanding, this method starts a final round of jobs.
   */
  public String whatIsUnsettled() {
    if (workers.isEmpty() && pushed == 0) {
      return null;
    }
    Set<String> left = left();
    Worker idle =
        workers.stream().filter(one -> one.isAlive() && one.isWaiting).findAny().orElse(null);
    boolean isStuck = idle != null && !left.isEmpty();
    String waits = idle + " is blocked although the list contains " + left;
    if (hasStartedFinalRound) {
      cluster.audit().require(Check.JOB_WAKEUP, !isStuck, () -> waits);
    }
    if (isStuck) {
      return waits;
    }
    if (!hasStartedFinalRound) {
      hasStartedFinalRound = true;
      startFinalRound();
      return "the final round of jobs has just started";
    }
    checkThatNoneIsLost(left);
    return null;
  }

  /**
   * Starts a final, fault-free round in which clients push and pop at random nodes at about the
   * same time.
   */
  private void startFinalRound() {
    SplittableRandom random = new SplittableRandom(cluster.seed());
    List<SimulatedNode> up = cluster.nodes().stream().filter(SimulatedNode::isUp).toList();
    for (int i = 0; i < LAST_REQUESTS; i++) {
      SimulatedNode node = up.get(random.nextInt(up.size()));
      SplittableRandom ownRandom = random.split();
      cluster.timeline().after(random.nextLong(50_000_000), () -> act(node, ownRandom));
    }
  }

  private Set<String> left() {
    SimulatedNode owner = cluster.ownersOf(StrongScenarios.rangeOf(list)).get(0);
    RaftRows rows = new RaftRows(owner.process().state().disk(), StrongScenarios.rangeOf(list));
    StoredList jobs = new ObjectStore(new Transaction(rows, 1L << 40, 0)).list(list);
    Set<String> left = new LinkedHashSet<>();
    for (long i = 0; i < jobs.count(); i++) {
      String job = new String(jobs.get(i), StandardCharsets.US_ASCII);
      cluster
          .audit()
          .require(
              Check.JOB_DELIVERY,
              left.add(job) && !refused.contains(job),
              () -> job + " is in the list twice, or its push was refused");
    }
    return left;
  }

  private void checkThatNoneIsLost(Set<String> left) {
    Map<String, Set<PopId>> taken = cluster.strongExecutor().taken();
    for (String job : acknowledged) {
      boolean isGiven = given.containsKey(job);
      Set<PopId> pops = taken.getOrDefault(job, Set.of());
      boolean allPopsCompleted = pops.stream().allMatch(answered::contains);
      cluster
          .audit()
          .require(
              Check.JOB_DELIVERY,
              isGiven != left.contains(job) || !isGiven && !allPopsCompleted,
              () ->
                  job
                      + (isGiven
                          ? " was delivered but is still in the list"
                          : " is lost; it was popped by " + pops));
    }
  }
}
