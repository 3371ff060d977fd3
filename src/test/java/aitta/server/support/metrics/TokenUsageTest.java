package aitta.server.support.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.Tenant;
import aitta.server.support.metrics.TokenUsage.Protocol;
import aitta.server.support.security.BadCredentialsException;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Principal;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokenText;
import aitta.server.support.security.TokensFile;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TokenUsageTest {
  private TokenTable tokens;
  private final TokenUsage usage = new TokenUsage(() -> tokens);

  @Test
  void seriesExistExactlyForTheNamesOfValidTokens() throws Exception {
    Principal bank = new Principal("bank", List.of());
    keepTokens("shop", "bank");
    usage.of(bank, Protocol.HTTP).answered(0, null);
    usage.of(null, Protocol.HTTP).answered(0, RefusalCause.UNAUTHORIZED);
    assertThat(totals("bank", "shop")).containsExactly(1.0, 0.0);

    keepTokens("shop");
    usage.of(bank, Protocol.HTTP).answered(0, null);
    assertThat(usage.collect().stream().flatMap(metric -> metric.getDataPoints().stream()))
        .hasSize(Protocol.values().length * (3 + RefusalCause.values().length))
        .allMatch(point -> point.getLabels().get("token").equals("shop"));

    keepTokens("shop", "bank");
    assertThat(totals("bank")).containsExactly(0.0);
  }

  @Test
  void nodeWithoutTokensHasNoSeries() {
    TokenUsage.NONE.of(Principal.ANYONE, Protocol.REDIS).answered(1, null);

    assertThat(TokenUsage.NONE.collect()).allMatch(metric -> metric.getDataPoints().isEmpty());
  }

  @Test
  void admissionRefusalsAreCountedByTokenNameButNeverByAddress() throws Exception {
    keepTokens("shop");
    usage.notAdmitted(new Tenant("shop"), AdmissionRefusal.TIMEOUT);
    usage.notAdmitted(new Tenant("revoked"), AdmissionRefusal.TIMEOUT);
    usage.notAdmitted(Tenant.UNAUTHENTICATED, AdmissionRefusal.PAUSE);
    assertThat(countedRefusals(usage))
        .containsExactlyInAnyOrder(
            Labels.of("cause", "timeout", "token", "shop"), Labels.of("cause", "pause"));

    TokenUsage open = new TokenUsage(null);
    open.notAdmitted(new Tenant("192.0.2.1"), AdmissionRefusal.CLOSED);
    assertThat(countedRefusals(open)).containsExactly(Labels.of("cause", "closed"));
  }

  private static Stream<Labels> countedRefusals(TokenUsage usage) {
    return usage.collectAdmissionRefusals().getDataPoints().stream()
        .filter(point -> point.getValue() > 0)
        .map(point -> point.getLabels());
  }

  private Stream<Double> totals(String... names) {
    return Stream.of(names)
        .map(name ->
            usage.collect().stream()
                .flatMap(metric -> ((CounterSnapshot) metric).getDataPoints().stream())
                .filter(point -> point.getLabels().get("token").equals(name))
                .mapToDouble(point -> point.getValue())
                .sum());
  }

  private void keepTokens(String... names) throws BadCredentialsException {
    tokens =
        TokensFile.parse(
            Stream.of(names)
                .map(name ->
                    TokensFile.line(name, TokenText.hash(name), List.of(Grant.parse("reader"))))
                .collect(Collectors.joining("\n")));
  }
}
