package aitta.server.frontend.redis.execution;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.channel.Channels;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The state machine of strong buckets on a node that speaks Redis. It executes Redis commands
 * itself, leaves other requests to {@link ObjectRequestExecutor}, and publishes the notices of
 * both.
 */
public record CombinedExecutor(RedisCommandExecutor commands, Channels channels)
    implements RequestExecutor {
  @Override
  public Outcome run(Request request, ObjectStore objects, int n) {
    return request instanceof Request.RunCommands run
        ? commands.runBriefly(run, objects)
        : new ObjectRequestExecutor(objects, n).run(request);
  }

  @Override
  public List<Request> split(Request request) {
    return RedisCommandExecutor.split(request);
  }

  @Override
  public WorkerExecution runOnWorker(
      Request request,
      ObjectStore objects,
      Function<Supplier<Outcome>, Outcome> around,
      Consumer<Outcome> done) {
    return commands.runAside((Request.RunCommands) request, objects, around, done);
  }

  @Override
  public void publish(List<Notice> notices, Runnable then) {
    channels.tell(notices, then);
  }
}
