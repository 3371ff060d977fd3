package aitta.server.cluster.membership.view;

import java.util.function.Supplier;

/** Holds the latest {@link ClusterView}. This class is thread-safe. */
public final class ViewBoard implements Supplier<ClusterView> {
  private volatile ClusterView view;

  public ViewBoard(ClusterView first) {
    view = first;
  }

  public void publish(ClusterView next) {
    view = next;
  }

  @Override
  public ClusterView get() {
    return view;
  }
}
