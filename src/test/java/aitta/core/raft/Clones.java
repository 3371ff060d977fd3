package aitta.core.raft;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Clones and hashes {@link RaftProtocol} instances for the model checker. Their fields hold only
 * immutable values, so a shallow copy is enough.
 */
final class Clones {
  private static final List<Field> FIELDS =
      Stream.of(RaftProtocol.class.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()))
          .peek(field -> field.setAccessible(true))
          .toList();
  private static final List<Field> COMPARED =
      FIELDS.stream()
          .filter(
              f ->
                  !List.of(
                          "random",
                          "stored",
                          "wakeAt",
                          "trials",
                          "termsWithoutCommit",
                          "disk",
                          "held",
                          "reaction")
                      .contains(f.getName()))
          .toList();

  private Clones() {}

  static RaftProtocol of(RaftProtocol log) {
    if (log == null) {
      return null;
    }
    try {
      RaftProtocol clone =
          new RaftProtocol(
              log.self, log.members, PersistentState.of(HardState.fresh()), log.stored, () -> 0);
      for (Field field : FIELDS) {
        field.set(clone, field.get(log));
      }
      return clone;
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  /**
   * Hashes all state that determines a replica's behaviour. The timer's deadline is left out,
   * because the model lets a timer fire at any time.
   */
  static int hash(RaftProtocol log) {
    if (log == null) {
      return 0;
    }
    try {
      int hash = log.wakeAt == RaftProtocol.NEVER ? 1 : 2;
      WriteProgress disk = log.disk; // The write number is left out of the hash below.
      hash =
          31 * hash
              + new WriteProgress(
                      0, disk.isBusy(), disk.state(), disk.submittedIndex(), disk.durableIndex())
                  .hashCode();
      for (Field field : COMPARED) {
        hash = 31 * hash + Objects.hashCode(field.get(log));
      }
      return hash;
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }
}
