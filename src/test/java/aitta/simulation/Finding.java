package aitta.simulation;

/** A check that has failed in a run. */
record Finding(Check check, String message) {
  @Override
  public String toString() {
    return Names.of(check) + " (" + Names.of(check.guarantees) + "): " + message;
  }
}
