package aitta.server.eventual.replica;

import aitta.core.version.AssignedVersion;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Write that waits for its version in a test. */
public record NewVersion(
    BooleanSupplier wanted,
    CompletableFuture<WaitingWrite.Assignment> assigned,
    CompletableFuture<PeerMessage.Reply> stored)
    implements WaitingWrite {
  public NewVersion(BooleanSupplier wanted) {
    this(wanted, new CompletableFuture<>(), new CompletableFuture<>());
  }

  @Override
  public boolean isWanted() {
    return wanted.getAsBoolean();
  }

  @Override
  public void assigned(WaitingWrite.Assignment reply) {
    assigned.complete(reply);
  }

  @Override
  public void stored(PeerMessage.Reply reply) {
    stored.complete(reply);
  }

  public AssignedVersion outcome() {
    WaitingWrite.Assignment reply = assigned.orTimeout(30, TimeUnit.SECONDS).join();
    return (AssignedVersion) ((WaitingWrite.Assigned) reply).outcome();
  }

  public long writer() {
    return outcome().dot().writer();
  }
}
