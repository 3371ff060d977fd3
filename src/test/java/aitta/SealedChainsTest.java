package aitta;

import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Invariant;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks what the compiler of Java 17 does not: a method that ends a chain of {@code instanceof}
 * with {@link Invariant#unexpectedType} tests for every permitted subtype of the sealed type.
 */
class SealedChainsTest {
  /**
   * The chains that receive only the types that an earlier step has left. A type that is missing
   * from one of them fails the first test that uses the type.
   */
  private static final Set<String> PARTIAL =
      Set.of(
          "ClientRequests.handle", // follows ActiveRaftReplica.handle
          "CoordinatorActor.begin", // follows Request.needsStrongBucket
          "HintedHandoff.read", // follows PeerRequests.answer
          "ObjectRequestExecutor.run", // does not execute Redis commands
          "PeerFormat.writeForwarded", // follows PeerFormat.isCompact
          "PeerFormat.writeReply", // follows ColdFormat.has
          "PeerFormat.writeRequest", // follows ColdFormat.has
          "ReplicaGuardian.onPeerRequest", // follows PeerRequests.answer
          "ReplicaGuardian.read", // follows ReplicaGuardian.onPeerRequest
          "Retry.hasWaitedEnough", // follows CoordinatorActor.begin
          "ServiceRequests.answer", // follows PeerRequests.answer
          "State.apply", // RaftReplica.State applies committed entries separately
          "WriteOutcomes.ofRejected"); // is not called for an assigned version

  @Test
  void chainsTestForEveryPermittedSubtype() {
    Set<JavaCodeUnit> chains =
        new ClassFileImporter()
                .importUrl(Main.class.getProtectionDomain().getCodeSource().getLocation())
                .get(Invariant.class)
                .getMethod("unexpectedType", Class.class, Object.class)
                .getCallsOfSelf()
                .stream()
                .map(JavaMethodCall::getOrigin)
                .collect(toSet());
    assertThat(chains.stream().map(SealedChainsTest::nameOf)).containsAll(PARTIAL);

    List<String> gaps = new ArrayList<>();
    for (JavaCodeUnit chain : chains) {
      if (!PARTIAL.contains(nameOf(chain))) {
        sealedTypesOf(chain).stream()
            .flatMap(type -> untestedCases(type, chain))
            .forEach(missing -> gaps.add(nameOf(chain) + " does not test for " + missing));
      }
    }
    assertThat(gaps).isEmpty();
  }

  private static String nameOf(JavaCodeUnit method) {
    return method.getOwner().getSimpleName() + "." + method.getName();
  }

  private static List<Class<?>> sealedTypesOf(JavaCodeUnit chain) {
    List<Class<?>> types =
        chain.getReferencedClassObjects().stream()
            .<Class<?>>map(literal -> literal.getValue().reflect())
            .filter(Class::isSealed)
            .toList();
    assertThat(types).as("literals of sealed types in %s", nameOf(chain)).isNotEmpty();
    return types;
  }

  /** A test for a type covers its subtypes. An enum is also covered by naming all its constants. */
  private static Stream<String> untestedCases(Class<?> type, JavaCodeUnit chain) {
    if (type.isEnum()) {
      return Stream.of(type.getEnumConstants())
          .map(constant -> type.getName() + "." + ((Enum<?>) constant).name())
          .filter(constant -> !readsField(chain, constant));
    }
    if (!type.isSealed()) {
      return Stream.of(type.getName());
    }
    return Stream.of(type.getPermittedSubclasses())
        .filter(subtype -> !testsFor(chain, subtype))
        .flatMap(subtype -> untestedCases(subtype, chain));
  }

  private static boolean testsFor(JavaCodeUnit chain, Class<?> type) {
    return chain.getInstanceofChecks().stream()
        .anyMatch(check -> check.getRawType().isEquivalentTo(type));
  }

  private static boolean readsField(JavaCodeUnit chain, String field) {
    return chain.getFieldAccesses().stream()
        .anyMatch(access -> access.getTarget().getFullName().equals(field));
  }
}
