package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.Bucket;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Meter;
import aitta.core.version.ClientView;
import aitta.core.version.Siblings;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.simulation.client.JobClients;
import aitta.simulation.client.StrongRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Executes requests at the leader with the production executors, and appends each write to a
 * history object in the same transaction. Each response includes that history, so linearizability
 * can be checked without searching for a valid order.
 */
public final class RecordingExecutor implements RequestExecutor {
  private final Key history;
  private final List<StrongRequest> requests = new ArrayList<>();
  private final RedisCommandExecutor commands;
  private final List<String> answers = new ArrayList<>();
  // The ids of responses to writes that used more space although the disk was full.
  private final Set<String> withoutRoom = new HashSet<>();
  private final Map<String, Set<JobClients.PopId>> taken = new HashMap<>();

  public RecordingExecutor(Key history, long seed) {
    this.history = history;
    this.commands =
        new RedisCommandExecutor(
            new SplittableRandom(seed),
            (text, keys, arguments, host, meter) -> {
              throw new IllegalStateException("no client has a script");
            });
  }

  /**
   * Returns, for each job, the blocking pops that took it, including pops whose Raft entry was
   * never committed.
   */
  public Map<String, Set<JobClients.PopId>> taken() {
    return taken;
  }

  /**
   * Registers a request, and returns a message that refers to the request by its number. Requests
   * must be numbered consecutively from 1.
   *
   * @param isHttp whether a write is sent as an HTTP request instead of a Redis command
   */
  public Request register(StrongRequest request, boolean isHttp) {
    requests.add(request);
    byte[] number = String.valueOf(request.number()).getBytes(StandardCharsets.US_ASCII);
    if (isHttp && !request.kind().isRead()) {
      return new Request.Write(
          history,
          new Request.Content(number, "text/plain", "", 0),
          Request.Supersedes.AllKnown.INSTANCE,
          null,
          ConsistencyLevel.QUORUM,
          true,
          false,
          request.request().timeout());
    }
    return new Request.RunCommands(
        history, number, request.kind().isRead(), request.request().timeout());
  }

  public int count() {
    return requests.size();
  }

  public StrongRequest request(int number) {
    return requests.get(number - 1);
  }

  /**
   * Returns the request that a message refers to, or null if the message was not created by {@link
   * #register}.
   */
  public StrongRequest requestIn(Request message) {
    if (message instanceof Request.Write write && write.key().equals(history)) {
      return request(
          Integer.parseInt(new String(write.content().value(), StandardCharsets.US_ASCII)));
    }
    return message instanceof Request.RunCommands run && run.key().equals(history)
        ? request(Integer.parseInt(new String(run.commands(), StandardCharsets.US_ASCII)))
        : null;
  }

  @Override
  public Outcome run(Request request, ObjectStore objects, int n) {
    if (request instanceof Request.Read) { // only a probe for whether this node is the leader
      return new ObjectRequestExecutor(objects, n).run(request);
    }
    StrongRequest asked = requestIn(request);
    if (asked == null) {
      return runJob((Request.RunCommands) request, objects);
    }
    Outcome outcome = new ObjectRequestExecutor(objects, n).run(asked.request());
    String writes = historyIn(objects);
    boolean isDone = outcome instanceof Outcome.WriteDone || outcome instanceof Outcome.BatchDone;
    if (isDone && !asked.kind().isRead()) {
      writes += new StrongHistory.Write(asked.number(), objects.time());
      objects.changeValue(history, writes.getBytes(StandardCharsets.US_ASCII));
    }
    String etag = ClientView.of(shown(outcome), true, 0).currentEtag();
    String answer =
        String.join(
            "|",
            writes,
            StrongHistory.format(objects.time()),
            StrongRequest.describe(outcome),
            "" + etag);
    // Return only the index of the response text, because leaders cache only short responses.
    answers.add(answer);
    byte[] place = String.valueOf(answers.size()).getBytes(StandardCharsets.US_ASCII);
    return new Outcome.CommandsDone(place);
  }

  /**
   * Wraps an executor to record the requests that increase the bucket's size while the disk is
   * full.
   */
  public RequestExecutor watch(
      RequestExecutor executor, BooleanSupplier isFull, Consumer<Meter> afterExecution) {
    return new RequestExecutor() {
      @Override
      public Outcome run(Request request, ObjectStore objects, int n) {
        Outcome outcome = runWatched(request, objects, n);
        afterExecution.accept(objects.meter());
        return outcome;
      }

      private Outcome runWatched(Request request, ObjectStore objects, int n) {
        if (!isFull.getAsBoolean() || !request.key().equals(history)) {
          return executor.run(request, objects, n);
        }
        Bucket bucket = objects.bucket(history.bucket());
        long before = bucket.size().bytes();
        Outcome outcome = executor.run(request, objects, n);
        if (bucket.size().bytes() > before && outcome instanceof Outcome.CommandsDone done) {
          withoutRoom.add(new String(done.reply(), StandardCharsets.US_ASCII));
        }
        return outcome;
      }

      @Override
      public List<Request> split(Request request) {
        return request instanceof Request.RunCommands && requestIn(request) == null
            ? RedisCommandExecutor.split(request)
            : List.of(request);
      }
    };
  }

  /**
   * Whether this response belongs to a request that increased the bucket's size while the leader's
   * disk was full.
   */
  public boolean hadNoRoom(Outcome.CommandsDone done) {
    return withoutRoom.contains(new String(done.reply(), StandardCharsets.US_ASCII));
  }

  /**
   * Returns the full text of a response. The text has four fields, separated by {@code |}: the
   * order of all writes so far, the Raft log's time, the result, and the ETag.
   */
  public String textOf(Outcome.CommandsDone done) {
    String place = new String(done.reply(), StandardCharsets.US_ASCII);
    return answers.get(Integer.parseInt(place) - 1);
  }

  private Outcome runJob(Request.RunCommands request, ObjectStore objects) {
    Outcome outcome = commands.run(request, objects);
    if (request.waiter() != null && outcome instanceof Outcome.CommandsDone done) {
      String job = JobClients.jobIn(done);
      taken.computeIfAbsent(job, any -> new HashSet<>()).add(JobClients.PopId.of(request.waiter()));
    }
    return outcome;
  }

  public Key historyKey() {
    return history;
  }

  public String historyIn(ObjectStore objects) {
    byte[] writes = objects.value(history);
    return writes == null ? "" : new String(writes, StandardCharsets.US_ASCII);
  }

  private static Siblings shown(Outcome outcome) {
    if (outcome instanceof Outcome.ReadDone read) {
      return read.siblings();
    } else if (outcome instanceof Outcome.WriteDone done) {
      return done.siblings();
    } else if (outcome instanceof Outcome.BatchDone all) {
      return shown(all.outcomes().get(0));
    }
    return outcome instanceof Outcome.PreconditionFailed failed ? failed.current() : Siblings.EMPTY;
  }
}
