package aitta.core.raft;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Clones and compares {@link RaftProtocol} instances for the model checker. Their fields hold only
 * immutable values, so a shallow copy is enough.
 */
final class Clones {
  private static final List<Field> FIELDS =
      Stream.of(RaftProtocol.class.getDeclaredFields())
          .filter(field -> !Modifier.isStatic(field.getModifiers()))
          .peek(field -> field.setAccessible(true))
          .toList();

  private static final Map<String, Field> BY_NAME =
      FIELDS.stream().collect(Collectors.toMap(Field::getName, field -> field));

  /** Collaborators, and fields that only determine when the timer fires. */
  private static final Set<String> IGNORED =
      Set.of("random", "stored", "wakeAt", "trials", "termsWithoutCommit");

  private Clones() {}

  /** Returns a clone whose timer, if it is set, is not due until the model fires it. */
  static RaftProtocol of(RaftProtocol log) {
    if (log == null) {
      return null;
    }
    try {
      RaftProtocol clone =
          new RaftProtocol(log.self(), log.members(), SavedStates.FRESH, log.stored(), () -> 0);
      for (Field field : FIELDS) {
        field.set(clone, field.get(log));
      }
      overwrite(clone, "wakeAt", log.wakeAt() == RaftProtocol.NEVER ? RaftProtocol.NEVER : 1);
      return clone;
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  /** Assigns a private field, for a change that no transition of the protocol makes. */
  static void overwrite(RaftProtocol log, String name, Object value) {
    try {
      BY_NAME.get(name).set(log, value);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns a value that is equal for two replicas only if they react alike to all inputs. */
  static List<Object> stateOf(RaftProtocol log) {
    if (log == null) {
      return List.of();
    }
    try {
      List<Object> state = new ArrayList<>(List.of(log.wakeAt() == RaftProtocol.NEVER));
      for (Field field : FIELDS) {
        if (!IGNORED.contains(field.getName())) {
          state.add(withRelativeWriteNumbers(field.get(log), log.disk().number()));
        }
      }
      return state;
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  private static Object withRelativeWriteNumbers(Object value, long latest) {
    if (value instanceof WriteProgress disk) {
      return new WriteProgress(
          0, disk.isBusy(), disk.state(), disk.submittedIndex(), disk.durableIndex());
    }
    if (value instanceof DeferredResponses held) {
      List<Effects.OutgoingMessage> first = new ArrayList<>();
      List<Effects.OutgoingMessage> later = new ArrayList<>();
      held.release(latest, first).release(Long.MAX_VALUE, later);
      return List.of(Set.copyOf(first), Set.copyOf(later));
    }
    return value;
  }
}
