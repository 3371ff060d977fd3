package aitta;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import aitta.cli.Rehearsal;
import aitta.cli.local.ClusterPlan;
import aitta.cli.transfer.Restorer;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Holds the layers: core below api, api below client and server, the command line on top. */
class LayersTest {
  private static JavaClasses tree;

  @BeforeAll
  static void readTheTree() {
    tree =
        new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("aitta");
  }

  @Test
  void coreKnowsTheJdkAlone() {
    classes()
        .that()
        .resideInAPackage("aitta.core..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "javax.crypto..", "aitta.core..")
        .check(tree);
  }

  @Test
  void apiKnowsCoreAndJacksonAlone() {
    classes()
        .that()
        .resideInAPackage("aitta.api..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "com.fasterxml.jackson..", "aitta.api..", "aitta.core..")
        .check(tree);
  }

  @Test
  void clientKnowsOnlyWhatItsJarHas() {
    classes()
        .that()
        .resideInAPackage("aitta.client..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "javax.net.ssl..",
            "com.fasterxml.jackson..",
            "aitta.client..",
            "aitta.api..",
            "aitta.core.model..")
        .check(tree);
  }

  @Test
  void onlyTheStartOfTheProcessKnowsTheCommandLine() {
    noClasses()
        .that()
        .resideOutsideOfPackage("aitta.cli..")
        .and()
        .doNotBelongToAnyOf(Main.class)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("aitta.cli..")
        .check(tree);
  }

  @Test
  void onlyVerbsThatNeedTheInsideOfANodeKnowTheServer() {
    noClasses()
        .that()
        .resideInAPackage("aitta.cli..")
        .and()
        .haveNameNotMatching("aitta\\.cli\\.(Node|Cluster|Token|Secret|Restore)Command.*")
        .and()
        .doNotBelongToAnyOf(ClusterPlan.class, Rehearsal.class, Restorer.class)
        .should()
        .dependOnClassesThat()
        .resideInAPackage("aitta.server..")
        .check(tree);
  }

  @Test
  void noFoldersDependOnEachOtherInACircle() {
    slices().matching("aitta.(**)").should().beFreeOfCycles().check(tree);
  }
}
