package aitta.core.version;

import java.util.HashSet;
import java.util.Set;

/**
 * A slow but simple reference model of {@link Siblings}, built from grow-only sets of dots.
 *
 * @param known every dot ever seen
 * @param removed the dots that a write has superseded
 * @param met the dots of all last-write-wins versions that this state has ever held
 */
record SiblingsModel(Set<Dot> known, Set<Dot> removed, Set<Dot> met) {
  static final SiblingsModel NONE = new SiblingsModel(Set.of(), Set.of(), Set.of());

  SiblingsModel join(SiblingsModel other) {
    return new SiblingsModel(
        union(known, other.known), union(removed, other.removed), union(met, other.met));
  }

  SiblingsModel write(Set<Dot> seen, Version version) {
    Set<Dot> written = Set.of(version.dot());
    return new SiblingsModel(
        union(union(known, seen), written),
        union(removed, seen),
        version.latest() ? union(met, written) : met);
  }

  /**
   * Returns the versions that no write has superseded and that have not lost to a newer
   * last-write-wins version.
   */
  Set<Dot> alive(VersionLedger ledger) {
    Set<Dot> alive = new HashSet<>(known);
    alive.removeAll(removed);
    alive.removeIf(dot -> met.stream().anyMatch(newer -> ledger.isBeaten(dot, newer)));
    return alive;
  }

  /** Returns the newest last-write-wins version ever seen, or null if there is none. */
  Dot newest(VersionLedger ledger) {
    return met.stream()
        .filter(dot -> met.stream().noneMatch(newer -> ledger.isBeaten(dot, newer)))
        .findAny()
        .orElse(null);
  }

  private static Set<Dot> union(Set<Dot> some, Set<Dot> more) {
    Set<Dot> both = new HashSet<>(some);
    both.addAll(more);
    return both;
  }
}
