package aitta.simulation.runtime;

import java.util.ArrayList;
import java.util.List;

/** The machines and the timeline, which are reused by consecutive runs. Not thread-safe. */
public final class World implements AutoCloseable {

  private final Timeline timeline = new Timeline();
  private final List<Machine> machines = new ArrayList<>();

  public Timeline timeline() {
    return timeline;
  }

  /** Returns a machine, and creates it at its first use. Call this only before a run begins. */
  public Machine machine(int index) {
    while (machines.size() <= index) {
      machines.add(new Machine("n" + (machines.size() + 1), timeline));
    }
    return machines.get(index);
  }

  @Override
  public void close() {
    machines.forEach(Machine::terminate);
    timeline.close();
  }
}
