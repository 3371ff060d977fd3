package aitta.simulation.check;

import aitta.simulation.scenario.Names;

/** A check that has failed in a run. */
public record Finding(Check check, String message) {
  @Override
  public String toString() {
    return Names.of(check) + " (" + Names.of(check.guarantees) + "): " + message;
  }
}
