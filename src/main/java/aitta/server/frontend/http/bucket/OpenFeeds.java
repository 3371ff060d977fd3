package aitta.server.frontend.http.bucket;

import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.store.feed.Feed;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the open change feeds, so that a feed can be aborted when its access token is revoked, or
 * ended when the node stops. This class is thread-safe.
 */
public final class OpenFeeds {
  private record OpenFeed(ApiCall call, String bucket, FeedFormat format) {}

  private final AccessGuard guard;
  private final Map<SharedKillSwitch, OpenFeed> open = new ConcurrentHashMap<>();
  private volatile @Nullable Object tokens; // the token table at the last check

  public OpenFeeds(AccessGuard guard) {
    this.guard = guard;
  }

  /**
   * Registers a feed and returns the kill switch that aborts it. The caller must call {@link #end}
   * when the feed closes.
   */
  SharedKillSwitch begin(ApiCall call, String bucket, FeedFormat format) {
    SharedKillSwitch killSwitch = KillSwitches.shared("feed");
    OpenFeed feed = new OpenFeed(call, bucket, format);
    open.put(killSwitch, feed);
    check(killSwitch, feed); // The token may have been revoked while the feed was being opened.
    return killSwitch;
  }

  void end(SharedKillSwitch killSwitch) {
    open.remove(killSwitch);
  }

  /**
   * Aborts the feeds whose access tokens no longer grant read access. The server calls this method
   * twice a second.
   */
  public void abortRevoked() {
    Object now = guard.tokens();
    if (now == tokens) {
      return;
    }
    tokens = now;
    open.forEach(this::check);
  }

  /**
   * Asks the readers of server-sent events to reconnect. A feed of JSON lines must not end
   * normally, because its reader would conclude that it has caught up.
   */
  public void endEventStreams() {
    open.forEach(
        (killSwitch, feed) -> {
          if (feed.format() == FeedFormat.EVENTS) {
            killSwitch.abort(new Feed.CutException("this node is stopping"));
          }
        });
  }

  private void check(SharedKillSwitch killSwitch, OpenFeed feed) {
    if (!guard.mayStillRead(feed.call(), feed.bucket())) {
      killSwitch.abort(
          new KeyStream.StreamAbortedException(
              "aborted a change feed because its access token was revoked"));
    }
  }
}
