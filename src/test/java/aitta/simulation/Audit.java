package aitta.simulation;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects the failed checks (findings) of one simulation run. It also counts how often each {@link
 * Check} was evaluated and how often each {@link Exemption} was applied.
 */
final class Audit {
  private static final int MAX_FINDINGS = 20;

  private final Consumer<Supplier<String>> trace;
  private final List<Finding> findings = new ArrayList<>();
  private final Map<Check, Long> evaluations = new EnumMap<>(Check.class);
  private final Map<Exemption, Long> exemptions = new EnumMap<>(Exemption.class);

  Audit(Consumer<Supplier<String>> trace) {
    this.trace = trace;
  }

  /**
   * Counts one evaluation of the check, and records a {@link Finding} (a failed check) if {@code
   * holds} is false.
   */
  void require(Check check, boolean holds, Supplier<String> message) {
    evaluations.merge(check, 1L, Long::sum);
    if (!holds && findings.size() < MAX_FINDINGS) {
      Finding finding = new Finding(check, message.get());
      findings.add(finding);
      trace.accept(() -> "FINDING: " + finding);
    }
  }

  void pass(Check check) {
    require(check, true, () -> "");
  }

  void fail(Check check, String message) {
    require(check, false, () -> message);
  }

  /**
   * Counts an exemption if it applies. Call this only after the check has failed, so that the count
   * shows how often the exemption was needed.
   *
   * @return {@code applies}
   */
  boolean exempts(Exemption exemption, boolean applies) {
    if (applies) {
      exemptions.merge(exemption, 1L, Long::sum);
      trace.accept(() -> "exemption: " + Names.of(exemption));
    }
    return applies;
  }

  boolean isClean() {
    return findings.isEmpty();
  }

  List<Finding> findings() {
    return findings;
  }

  Map<Check, Long> evaluations() {
    return evaluations;
  }

  Map<Exemption, Long> exemptions() {
    return exemptions;
  }
}
