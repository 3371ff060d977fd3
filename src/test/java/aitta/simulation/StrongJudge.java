package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.Bucket;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.version.ClientView;
import aitta.core.version.Siblings;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Runs requests at the leader as production does, and notes each write in one more object, together
 * with what it changes. Answers tell that history, so that they can be judged without a search.
 */
final class StrongJudge implements RequestExecutor {
  private final Key history;
  private final List<StrongRequest> requests = new ArrayList<>();
  private final RedisCommandExecutor commands;
  private final List<String> answers = new ArrayList<>();
  private final Set<String> withoutRoom = new HashSet<>(); // answers to what a full disk refuses
  private final Map<String, Set<JobClients.Turn>> taken = new HashMap<>();

  StrongJudge(Key history, long seed) {
    this.history = history;
    this.commands =
        new RedisCommandExecutor(
            new SplittableRandom(seed),
            (text, keys, arguments, host, check) -> {
              throw new IllegalStateException("no client has a script");
            },
            LONGEST);
  }

  /** Turns of workers for which a job was taken, by job, also where that was undone. */
  Map<String, Set<JobClients.Turn>> taken() {
    return taken;
  }

  /** Makes the message for a request, whose number is the next one. */
  Request asked(StrongRequest request) {
    requests.add(request);
    byte[] number = String.valueOf(request.number()).getBytes(StandardCharsets.US_ASCII);
    return new Request.RunCommands(
        history, number, request.kind().isRead(), request.request().timeout());
  }

  int count() {
    return requests.size();
  }

  StrongRequest request(int number) {
    return requests.get(number - 1);
  }

  /** The request for which a message was made; null if it is not from {@link #asked}. */
  StrongRequest requestIn(Request message) {
    return message instanceof Request.RunCommands run && run.key().equals(history)
        ? request(Integer.parseInt(new String(run.commands(), StandardCharsets.US_ASCII)))
        : null;
  }

  @Override
  public Outcome run(Request request, ObjectStore objects, int n) {
    if (request instanceof Request.Read) { // who reads changes asks whether this node leads
      return new ObjectRequestExecutor(objects, n).run(request);
    }
    StrongRequest asked = requestIn(request);
    if (asked == null) {
      return runJob((Request.RunCommands) request, objects);
    }
    Outcome outcome = new ObjectRequestExecutor(objects, n).run(asked.request());
    String writes = historyIn(objects);
    boolean isDone = outcome instanceof Outcome.WriteDone || outcome instanceof Outcome.AllDone;
    if (isDone && !asked.kind().isRead()) {
      writes += new StrongHistory.Write(asked.number(), objects.millis());
      objects.changeValue(history, writes.getBytes(StandardCharsets.US_ASCII));
    }
    String etag = ClientView.of(shown(outcome), true, objects.millis()).currentEtag();
    String answer =
        String.join("|", writes, "" + objects.millis(), StrongRequest.describe(outcome), "" + etag);
    answers.add(answer); // it may be long, and leaders keep short ones only
    byte[] place = String.valueOf(answers.size()).getBytes(StandardCharsets.US_ASCII);
    return new Outcome.CommandsDone(place);
  }

  /** Returns a judge that notes the requests which make the bucket grow while a disk is full. */
  RequestExecutor watch(RequestExecutor judge, BooleanSupplier isFull) {
    return new RequestExecutor() {
      @Override
      public Outcome run(Request request, ObjectStore objects, int n) {
        if (!isFull.getAsBoolean() || !request.key().equals(history)) {
          return judge.run(request, objects, n);
        }
        Bucket bucket = objects.bucket(history.bucket());
        long before = bucket.size().bytes();
        Outcome outcome = judge.run(request, objects, n);
        if (bucket.size().bytes() > before && outcome instanceof Outcome.CommandsDone done) {
          withoutRoom.add(new String(done.reply(), StandardCharsets.US_ASCII));
        }
        return outcome;
      }

      @Override
      public List<Request> split(Request request) {
        return requestIn(request) == null ? RedisCommandExecutor.split(request) : List.of(request);
      }
    };
  }

  /** Whether an answer is that to a request for which its leader had no room. */
  boolean hadNoRoom(Outcome.CommandsDone done) {
    return withoutRoom.contains(new String(done.reply(), StandardCharsets.US_ASCII));
  }

  /** What a leader has answered, with parts between bars. */
  String textOf(Outcome.CommandsDone done) {
    String place = new String(done.reply(), StandardCharsets.US_ASCII);
    return answers.get(Integer.parseInt(place) - 1);
  }

  private Outcome runJob(Request.RunCommands request, ObjectStore objects) {
    Outcome outcome = commands.run(request, objects);
    if (request.waiter() != null && outcome instanceof Outcome.CommandsDone done) {
      String job = JobClients.jobIn(done);
      taken.computeIfAbsent(job, any -> new HashSet<>()).add(JobClients.Turn.of(request.waiter()));
    }
    return outcome;
  }

  String historyIn(ObjectStore objects) {
    byte[] writes = objects.value(history);
    return writes == null ? "" : new String(writes, StandardCharsets.US_ASCII);
  }

  private static Siblings shown(Outcome outcome) {
    if (outcome instanceof Outcome.ReadDone read) {
      return read.siblings();
    } else if (outcome instanceof Outcome.WriteDone done) {
      return done.siblings();
    } else if (outcome instanceof Outcome.AllDone all) {
      return shown(all.outcomes().get(0));
    }
    return outcome instanceof Outcome.PreconditionFailed failed ? failed.current() : Siblings.EMPTY;
  }
}
