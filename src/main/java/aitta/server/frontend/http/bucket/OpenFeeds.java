package aitta.server.frontend.http.bucket;

import aitta.server.store.feed.Feed;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;

/**
 * Tracks the open change feeds, so that they can be ended when the node stops. This class is
 * thread-safe.
 */
public final class OpenFeeds {
  private final Map<SharedKillSwitch, FeedFormat> open = new ConcurrentHashMap<>();

  /**
   * Registers a feed and returns the kill switch that aborts it. The caller must call {@link #end}
   * when the feed closes.
   */
  SharedKillSwitch begin(FeedFormat format) {
    SharedKillSwitch killSwitch = KillSwitches.shared("feed");
    open.put(killSwitch, format);
    return killSwitch;
  }

  void end(SharedKillSwitch killSwitch) {
    open.remove(killSwitch);
  }

  /**
   * Asks the readers of server-sent events to reconnect. A feed of JSON lines must not end
   * normally, because its reader would conclude that it has caught up.
   */
  public void endEventStreams() {
    open.forEach((killSwitch, format) -> {
      if (format == FeedFormat.EVENTS) {
        killSwitch.abort(new Feed.CutException("this node is stopping"));
      }
    });
  }
}
