package aitta.server.frontend.http.bucket;

import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.ApiCall;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;

/** Feeds that are being sent, so that a withdrawn token can end its own. Safe for many threads. */
public final class OpenFeeds {
  private record Sent(ApiCall call, String bucket) {}

  private final AccessGuard guard;
  private final Map<SharedKillSwitch, Sent> open = new ConcurrentHashMap<>();
  private volatile Object tokens; // when they were last looked at

  public OpenFeeds(AccessGuard guard) {
    this.guard = guard;
  }

  /** Begins a feed; {@link #end} must follow. */
  SharedKillSwitch begin(ApiCall call, String bucket) {
    SharedKillSwitch cut = KillSwitches.shared("feed");
    Sent sent = new Sent(call, bucket);
    open.put(cut, sent);
    check(cut, sent); // its token may have been withdrawn while it was opened
    return cut;
  }

  void end(SharedKillSwitch cut) {
    open.remove(cut);
  }

  /** Cuts feeds whose tokens are not valid any more. To be called twice a second. */
  public void look() {
    Object now = guard.tokens();
    if (now == tokens) {
      return;
    }
    tokens = now;
    open.forEach(this::check);
  }

  private void check(SharedKillSwitch cut, Sent sent) {
    if (!guard.mayStillRead(sent.call(), sent.bucket())) {
      cut.abort(new KeyStream.CutException("the token of a feed is not valid any more"));
    }
  }
}
