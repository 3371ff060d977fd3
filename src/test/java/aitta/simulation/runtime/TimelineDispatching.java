package aitta.simulation.runtime;

import com.typesafe.config.Config;
import java.util.concurrent.ThreadFactory;
import org.apache.pekko.dispatch.DispatcherPrerequisites;
import org.apache.pekko.dispatch.ExecutorServiceConfigurator;
import org.apache.pekko.dispatch.ExecutorServiceFactory;

/**
 * Makes every dispatcher of an actor system run on its node's {@link NodeExecutor}. Created by
 * Pekko.
 */
public final class TimelineDispatching extends ExecutorServiceConfigurator {
  private final NodeExecutor lane;

  public TimelineDispatching(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    Config all = prerequisites.settings().config();
    lane = Timeline.of(all.getInt(Machine.TIMELINE)).lane(all.getString(Machine.NAME));
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    return () -> lane;
  }
}
