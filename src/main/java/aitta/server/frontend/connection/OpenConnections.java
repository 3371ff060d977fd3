package aitta.server.frontend.connection;

import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Shares;
import aitta.core.fairness.Tenant;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one port, and the choice of those that close when there are too many. This
 * class is not thread-safe.
 *
 * <p>The port cannot see whose clients wait in the accept queue, so it keeps accepting when it is
 * full. It makes room by closing an idle connection if it can, and otherwise by <em>dismissing</em>
 * an active one, which closes after its current response.
 */
final class OpenConnections {
  /** How a full port makes room for a new client. */
  enum WhenFull {
    /** Loses no request, so new clients may have to wait. */
    DISMISS,
    /**
     * Closes the oldest connection of the tenant with the most at once, whatever it is doing. No
     * client can then keep another out, but requests must be safe to repeat.
     */
    CLOSE_OLDEST
  }

  /**
   * The minimum idle time before a connection may be closed without notice. Active clients also
   * pause between requests, and their next request may be on its way.
   */
  private static final Duration LEAST_IDLE = Duration.ofSeconds(1);

  /**
   * How long a dismissed connection may keep new clients out with a stream or a slow transfer. A
   * request that has arrived always gets its response, so that the outcome of a write is known.
   */
  static final Duration GRACE = Duration.ofSeconds(2);

  /**
   * The same for an unfinished upload, which has had no effect and whose tenant is known. A client
   * can start any number of those at no cost, so they get only the time that a prompt body needs.
   */
  static final Duration UPLOAD_GRACE = Duration.ofMillis(100);

  /**
   * Dismissed connections may exceed the limit by one in this many, up to the length of the accept
   * queue. If they left one at a time, each client in the accept queue could wait for a whole
   * {@link #GRACE}.
   */
  private static final int SPARE_DIVISOR = 16;

  private final ClientPort.Limits limits;
  private final WhenFull whenFull;
  private final Shares<ClientConnection> shares;
  // The connections that count in the shares, oldest first, with the tenant for which they count.
  private final Map<ClientConnection, Tenant> staying = new LinkedHashMap<>();
  // The connections that were closed or dismissed to make room, with the time of that decision.
  private final Map<ClientConnection, Long> leaving = new LinkedHashMap<>();

  OpenConnections(ClientPort.Limits limits, WhenFull whenFull, ShareStatistics statistics) {
    this.limits = limits;
    this.whenFull = whenFull;
    this.shares = new Shares<>(limits.connections(), statistics);
  }

  void add(ClientConnection client) {
    Tenant tenant = client.tenant();
    staying.put(client, tenant);
    shares.add(tenant, client, 1);
  }

  void remove(ClientConnection client) {
    staying.remove(client);
    leaving.remove(client);
    shares.release(client);
  }

  boolean isEmpty() {
    return staying.isEmpty() && leaving.isEmpty();
  }

  void forEach(Consumer<ClientConnection> action) {
    staying.keySet().forEach(action);
    leaving.keySet().forEach(action);
  }

  /** Returns how many more connections the port may accept now. */
  int room() {
    int spare = Math.max(1, Math.min(ClientPort.BACKLOG, limits.connections() / SPARE_DIVISOR));
    return limits.connections() + spare - staying.size() - leaving.size();
  }

  /** Closes or dismisses the connections that exceed the limit. */
  void makeRoom() {
    long seenUntil = limits.nanos().getAsLong() - limits.unseenNanos().getAsLong();
    reviewLeaving(seenUntil);
    if (shares.isOverdrawn()) {
      updateTenants();
    }
    while (shares.isOverdrawn()) {
      ClientConnection toClose =
          whenFull == WhenFull.CLOSE_OLDEST ? shares.nextToGiveWay(any -> true) : idlest(seenUntil);
      ClientConnection client = toClose == null ? activeToDismiss() : toClose;
      client.dismiss(Objects.requireNonNull(staying.remove(client)));
      shares.displace(client);
      leaving.put(client, seenUntil);
      if (toClose != null) {
        toClose.closeIfDismissed();
      }
    }
  }

  private void reviewLeaving(long seenUntil) {
    for (ClientConnection client : List.copyOf(leaving.keySet())) {
      long waited = seenUntil - Objects.requireNonNull(leaving.get(client));
      if (!client.isDismissed()) { // It now serves another tenant.
        leaving.remove(client);
        add(client);
      } else if (client.idleNanos(seenUntil) >= LEAST_IDLE.toNanos()
          || (room() <= 0 && hasUsedItsGrace(client, waited))) {
        client.closeIfDismissed();
      }
    }
  }

  private static boolean hasUsedItsGrace(ClientConnection client, long waitedNanos) {
    Duration grace = client.isAwaitingBody() ? UPLOAD_GRACE : GRACE;
    return waitedNanos >= grace.toNanos() && !client.isBeingServed();
  }

  /** Behind a proxy, tenants change with most requests, so they are read only when needed. */
  private void updateTenants() {
    for (Map.Entry<ClientConnection, Tenant> counted : staying.entrySet()) {
      Tenant tenant = counted.getKey().tenant();
      if (!tenant.equals(counted.getValue())) {
        counted.setValue(tenant);
        shares.add(tenant, counted.getKey(), 1);
      }
    }
  }

  /** Returns the longest idle connection of the tenants that have their fair share, or null. */
  private @Nullable ClientConnection idlest(long seenUntil) {
    ClientConnection idlest = null;
    long longest = LEAST_IDLE.toNanos();
    for (Map.Entry<ClientConnection, Tenant> counted : staying.entrySet()) {
      long idle = counted.getKey().idleNanos(seenUntil);
      if (idle >= longest && !shares.isBelowFairShare(counted.getValue())) {
        longest = idle;
        idlest = counted.getKey();
      }
    }
    return idlest;
  }

  /**
   * Returns the newest connection of the tenant with the most, so that its established connections
   * are left alone. Of the connections without a token it returns the oldest, because the newest
   * has had no time to send one.
   */
  private ClientConnection activeToDismiss() {
    ClientConnection chosen = Objects.requireNonNull(shares.nextToGiveWay(any -> true));
    Tenant tenant = Objects.requireNonNull(staying.get(chosen));
    if (!tenant.equals(Tenant.UNAUTHENTICATED)) {
      for (Map.Entry<ClientConnection, Tenant> counted : staying.entrySet()) {
        chosen = counted.getValue().equals(tenant) ? counted.getKey() : chosen;
      }
    }
    return chosen;
  }
}
