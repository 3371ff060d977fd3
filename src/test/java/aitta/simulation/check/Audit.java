package aitta.simulation.check;

import aitta.simulation.scenario.Names;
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
public final class Audit {
  private static final int MAX_FINDINGS = 20;

  private final Consumer<Supplier<String>> trace;
  private final List<Finding> findings = new ArrayList<>();
  private final Map<Check, Long> evaluations = new EnumMap<>(Check.class);
  private final Map<Exemption, Long> exemptions = new EnumMap<>(Exemption.class);

  public Audit(Consumer<Supplier<String>> trace) {
    this.trace = trace;
  }

  /**
   * Counts one evaluation of the check, and records a {@link Finding} (a failed check) if {@code
   * holds} is false.
   */
  public void require(Check check, boolean holds, Supplier<String> message) {
    evaluations.merge(check, 1L, Long::sum);
    if (!holds && findings.size() < MAX_FINDINGS) {
      Finding finding = new Finding(check, message.get());
      findings.add(finding);
      trace.accept(() -> "FINDING: " + finding);
    }
  }

  public void pass(Check check) {
    require(check, true, () -> "");
  }

  public void fail(Check check, String message) {
    require(check, false, () -> message);
  }

  /**
   * Counts an exemption if it applies. Call this only after the check has failed, so that the count
   * shows how often the exemption was needed.
   *
   * @return {@code applies}
   */
  public boolean exempts(Exemption exemption, boolean applies) {
    if (applies) {
      exemptions.merge(exemption, 1L, Long::sum);
      trace.accept(() -> "exemption: " + Names.of(exemption));
    }
    return applies;
  }

  public boolean isClean() {
    return findings.isEmpty();
  }

  public List<Finding> findings() {
    return findings;
  }

  public Map<Check, Long> evaluations() {
    return evaluations;
  }

  public Map<Exemption, Long> exemptions() {
    return exemptions;
  }
}
