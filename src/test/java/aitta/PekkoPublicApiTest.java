package aitta;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.testing.ScalaVisibility;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.properties.CanBeAnnotated;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.resolvers.SelectedClassResolverFromClasspath;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.net.URL;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.stream.impl.FanIn;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.PartialFunction;
import scala.runtime.BoxedUnit;

/**
 * Confines the use of Pekko's internals to one package. A class or member is internal if it is in a
 * package named {@code impl} or {@code internal}, is annotated as internal, or is declared {@code
 * private[...]} in Scala, which the Java compiler sees as public.
 */
@Tag("extended")
class PekkoPublicApiTest {
  private static final Pattern INTERNAL_PACKAGE = Pattern.compile("\\.(impl|internal)(\\.|$)");

  private final ScalaVisibility visibility = new ScalaVisibility();

  @Test
  void onlyOnePackageUsesInternals() {
    URL mainClasses = Main.class.getProtectionDomain().getCodeSource().getLocation();
    classes()
        .that()
        .resideOutsideOfPackage("aitta.server.support.internals")
        .should(
            new ArchCondition<>("use only the public API of Pekko") {
              @Override
              public void check(JavaClass type, ConditionEvents events) {
                internalUses(type)
                    .forEach(use -> events.add(SimpleConditionEvent.violated(type, use)));
              }
            })
        .check(withPekko(importer -> importer.importUrl(mainClasses)));
  }

  /**
   * A class that violates the rule once for each kind of internal API, and also uses some public
   * API.
   */
  static final class Offender extends AbstractActor {
    @Override
    public Receive createReceive() {
      return emptyBehavior();
    }

    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {}

    static boolean implementationPackage(Object message) {
      return message instanceof FanIn.OnError;
    }

    static boolean nestedInPrivateObject(Object message) {
      return message instanceof JournalProtocol.ReplayMessages;
    }

    static Object privateMember(ActorSystem system) {
      return Persistence.get(system).recoveryPermitter();
    }
  }

  @Test
  void ruleRecognizesEachKindOfInternalApi() {
    List<String> uses =
        internalUses(
            withPekko(importer -> importer.importClasses(Offender.class)).get(Offender.class));
    List<String> expected =
        List.of("aroundReceive", "FanIn$OnError", "ReplayMessages", "recoveryPermitter");
    assertThat(uses).hasSameSizeAs(expected);
    expected.forEach(name -> assertThat(uses).anyMatch(use -> use.contains(name)));
  }

  /**
   * Imports classes together with the Pekko classes that they reference, so that ArchUnit can
   * inspect Pekko's members and annotations.
   */
  private static JavaClasses withPekko(Function<ClassFileImporter, JavaClasses> importing) {
    return ArchConfiguration.withThreadLocalScope(configuration -> {
      configuration.setClassResolver(SelectedClassResolverFromClasspath.class);
      configuration.setClassResolverArguments("org.apache.pekko");
      return importing.apply(new ClassFileImporter());
    });
  }

  private List<String> internalUses(JavaClass type) {
    List<String> uses = new ArrayList<>();
    type.getDirectDependenciesFromSelf().stream()
        .filter(dependency -> isInternal(dependency.getTargetClass().getBaseComponentType()))
        .forEach(dependency -> uses.add(dependency.getDescription()));
    for (JavaAccess<?> access : type.getAccessesFromSelf()) {
      if (access.getTarget().resolveMember().filter(this::isInternal).isPresent()) {
        uses.add(access.getDescription());
      }
    }
    for (JavaMethod method : type.getMethods()) {
      if (overridesInternal(method)) {
        uses.add(method.getDescription() + " overrides an internal method");
      }
    }
    return uses;
  }

  private boolean overridesInternal(JavaMethod method) {
    return method.getOwner().getAllMethods().stream()
        .filter(other -> other.getName().equals(method.getName()))
        .filter(other -> other.getRawParameterTypes().equals(method.getRawParameterTypes()))
        .anyMatch(this::isInternal);
  }

  private boolean isInternal(JavaClass type) {
    return isOfPekko(type)
        && (INTERNAL_PACKAGE.matcher(type.getPackageName()).find()
            || isAnnotatedAsInternal(type)
            || visibility.isPrivate(type.getName())
            || type.getEnclosingClass()
                .filter(PekkoPublicApiTest::isAnnotatedAsInternal)
                .isPresent());
  }

  private boolean isInternal(JavaMember member) {
    return isOfPekko(member.getOwner())
        && (isAnnotatedAsInternal(member)
            || visibility.isPrivate(member.getOwner().getName(), member.getName()));
  }

  private static boolean isOfPekko(JavaClass type) {
    return type.getName().startsWith("org.apache.pekko.");
  }

  /**
   * Returns whether an element is annotated with {@code @InternalApi}. {@code @InternalStableApi}
   * does not count, because Pekko also puts it on hooks that users are meant to override, such as
   * {@code onPersistFailure}.
   */
  private static boolean isAnnotatedAsInternal(CanBeAnnotated element) {
    return element.isAnnotatedWith(InternalApi.class.getName());
  }
}
