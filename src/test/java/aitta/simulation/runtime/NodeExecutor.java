package aitta.simulation.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An executor that replaces the threads of one node and passes all tasks to the {@link Timeline}.
 * While frozen, it queues the tasks instead, which simulates a suspended process or a long garbage
 * collection pause.
 */
public final class NodeExecutor extends AbstractExecutorService {
  private final Consumer<Runnable> ready;
  private final List<Runnable> held = new ArrayList<>();
  private boolean frozen;

  NodeExecutor(Consumer<Runnable> ready) {
    this.ready = ready;
  }

  @Override
  public void execute(Runnable command) {
    if (frozen) {
      held.add(command);
    } else {
      ready.accept(command);
    }
  }

  public void freeze() {
    frozen = true;
  }

  public void thaw() {
    frozen = false;
    List<Runnable> all = List.copyOf(held);
    held.clear();
    all.forEach(ready);
  }

  public boolean isFrozen() {
    return frozen;
  }

  @Override
  public void shutdown() {
    // There is no thread to stop.
  }

  @Override
  public List<Runnable> shutdownNow() {
    return List.of();
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public boolean isTerminated() {
    return false;
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return true;
  }
}
