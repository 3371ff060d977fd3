package aitta.server.store.activity;

import java.time.Duration;

/** What one node records about the requests of its clients, on both ports. */
public record Activity(TrafficSampler traffic, SlowLog slow) {

  /**
   * Starts without any records.
   *
   * @param slowRequest the latency from which a request counts as slow
   */
  public static Activity of(String node, Duration slowRequest) {
    return new Activity(new TrafficSampler(System::nanoTime), new SlowLog(node, slowRequest));
  }
}
