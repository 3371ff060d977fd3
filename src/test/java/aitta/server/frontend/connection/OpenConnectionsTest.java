package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.ShareStatistics;
import aitta.core.fairness.Tenant;
import aitta.server.frontend.connection.OpenConnections.WhenFull;
import aitta.testing.TestLimits;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the choices of a port for 32 connections, which accepts two more. */
class OpenConnectionsTest {
  private static final InetSocketAddress ADDRESS = new InetSocketAddress("127.0.0.1", 1);
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Tenant GREEDY = new Tenant("greedy");
  private static final Tenant QUIET = new Tenant("quiet");

  private long now;
  private final ClientPort.Limits limits =
      new ClientPort.Limits(32, HOUR, HOUR, TestLimits.NODE, () -> now, () -> 0);
  private OpenConnections open =
      new OpenConnections(limits, WhenFull.DISMISS, new ShareStatistics());
  private final List<ClientConnection> all = new ArrayList<>();

  /** Accepts a connection, which then names its tenant. */
  private ClientConnection accept(Tenant tenant) {
    assertThat(open.room()).isPositive();
    ClientConnection client = new ClientConnection(ADDRESS, ADDRESS, limits);
    all.add(client);
    open.add(client);
    open.makeRoom();
    client.belongTo(tenant);
    return client;
  }

  private void fillWithBusy(Tenant tenant) {
    while (all.size() < limits.connections()) {
      accept(tenant).begun();
    }
  }

  private void pass(Duration time) {
    now += time.toNanos();
    open.makeRoom();
  }

  private List<Integer> dismissed() {
    return all.stream().filter(ClientConnection::isDismissed).map(all::indexOf).toList();
  }

  private List<Integer> closed() {
    return all.stream().filter(one -> one.closeRequested.isDone()).map(all::indexOf).toList();
  }

  @Test
  void busyConnectionOfTheGreedyTenantGoesBeforeAnIdleOneOfAQuietTenant() {
    accept(QUIET);
    fillWithBusy(GREEDY);
    pass(Duration.ofMinutes(1));
    accept(QUIET);
    assertThat(dismissed()).containsExactly(31);
    assertThat(closed()).isEmpty();
  }

  @Test
  void portForProbesClosesTheOldestConnectionOfTheGreedyTenantAtOnce() {
    open = new OpenConnections(limits, WhenFull.CLOSE_OLDEST, new ShareStatistics());
    accept(QUIET);
    fillWithBusy(GREEDY);
    accept(GREEDY);
    accept(QUIET);
    assertThat(closed()).containsExactly(1, 2);
  }

  @Test
  void idlestConnectionIsClosedInsteadOfAnActiveOne() {
    fillWithBusy(GREEDY);
    all.get(7).answered();
    pass(Duration.ofSeconds(1));
    all.get(3).answered();
    pass(Duration.ofSeconds(1));
    accept(QUIET);
    assertThat(closed()).containsExactly(7).isEqualTo(dismissed());
  }

  @Test
  void floodOfNewConnectionsLeavesTheEstablishedOnesAlone() {
    fillWithBusy(GREEDY);
    for (int i = 0; i < 100; i++) {
      accept(GREEDY).begun();
      assertThat(dismissed()).hasSize(i + 1).startsWith(31);
      open.remove(all.get(31 + i));
    }
  }

  @Test
  void newClientHasTimeToSendItsTokenDuringAFloodWithoutTokens() {
    fillWithBusy(Tenant.UNAUTHENTICATED);
    accept(Tenant.UNAUTHENTICATED);
    accept(Tenant.UNAUTHENTICATED);
    assertThat(dismissed()).containsExactly(0, 1);
  }

  @Test
  void slowUploadIsCutOffOnlyWhileItKeepsClientsOutAndARunningRequestNever() {
    fillWithBusy(GREEDY);
    all.get(31).expect(new CompletableFuture<>());
    all.forEach(client -> client.setReading(true));
    accept(QUIET);
    pass(OpenConnections.GRACE);
    assertThat(closed()).isEmpty();

    accept(QUIET);
    pass(OpenConnections.GRACE);
    assertThat(dismissed()).containsExactly(30, 31);
    assertThat(closed()).containsExactly(31);
  }

  @Test
  void stalledUploadMakesRoomSoonerThanAConnectionWhoseResponseMayBeOnItsWay() {
    fillWithBusy(GREEDY);
    all.get(31).expect(new CompletableFuture<>());
    all.forEach(client -> client.setReading(true));
    accept(QUIET);
    accept(QUIET);
    all.get(30).answered();
    assertThat(closed()).isEmpty();

    pass(OpenConnections.UPLOAD_GRACE);
    assertThat(dismissed()).containsExactly(30, 31);
    assertThat(closed()).containsExactly(31);
  }

  @Test
  void proxyConnectionIsSparedOnceItCarriesARequestOfAnotherTenant() {
    fillWithBusy(GREEDY);
    accept(QUIET);
    all.get(31).belongTo(QUIET);
    all.get(31).answered();
    pass(Duration.ofMinutes(1));
    assertThat(dismissed()).containsExactly(30);
    assertThat(closed()).isEmpty();
  }

  @Test
  void connectionStillClosesAfterItsNextResponseIfItsTenantChanges() {
    fillWithBusy(GREEDY);
    accept(QUIET);
    all.get(31).belongTo(Tenant.UNAUTHENTICATED);
    assertThat(all.stream().filter(ClientConnection::wasDismissed)).containsExactly(all.get(31));
  }
}
