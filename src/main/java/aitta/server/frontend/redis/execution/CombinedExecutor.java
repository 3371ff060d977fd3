package aitta.server.frontend.redis.execution;

import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Meter;
import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.channel.Channels;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft state machine of strong buckets, with support for Redis commands. It passes Redis
 * commands to {@link RedisCommandExecutor} and all other requests to {@link ObjectRequestExecutor}.
 * It also publishes the Pub/Sub messages and keyspace notifications that either executor produces.
 */
public record CombinedExecutor(RedisCommandExecutor commands, Channels channels)
    implements RequestExecutor {
  @Override
  public Outcome run(Request request, ObjectStore objects, int n) {
    return request instanceof Request.RunCommands run
        ? commands.run(run, objects)
        : new ObjectRequestExecutor(objects, n).run(request);
  }

  @Override
  public List<Request> split(Request request) {
    return RedisCommandExecutor.split(request);
  }

  @Override
  public @Nullable Outcome respondDuring(Request running, Meter meter, Request other) {
    return RedisCommandExecutor.respondDuring(running, meter, other);
  }

  @Override
  public void publish(List<Notice> notices, Runnable then) {
    channels.tell(notices, then);
  }
}
