package aitta.server.eventual.replica;

import aitta.core.version.AssignedVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Collects the responses to an {@code AssignVersion} command in a test. */
public record NewVersion(
    long deadlineNanos,
    CompletableFuture<VersionRequester.Assignment> assigned,
    CompletableFuture<PeerMessage.PeerResponse> stored) {
  /** A deadline that no test reaches. */
  public static final long NEVER = Long.MAX_VALUE / 2;

  public NewVersion(long deadlineNanos) {
    this(deadlineNanos, new CompletableFuture<>(), new CompletableFuture<>());
  }

  /**
   * Returns the requester to put into the command. Its responses complete this record's futures.
   */
  public VersionRequester requester() {
    return new VersionRequester(0, deadlineNanos, DirectRef.of(this::receive));
  }

  private void receive(VersionRequester.Response response) {
    if (response instanceof VersionRequester.Stored onDisk) {
      stored.complete(onDisk.reply());
    } else {
      assigned.complete((VersionRequester.Assignment) response);
    }
  }

  public AssignedVersion outcome() {
    VersionRequester.Assignment reply =
        assigned.orTimeout(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
    return (AssignedVersion) ((VersionRequester.Assigned) reply).outcome();
  }

  public long writer() {
    return outcome().dot().writer();
  }
}
