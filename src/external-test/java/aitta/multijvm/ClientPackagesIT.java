package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Build;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the Python and JavaScript packages as far as that needs no node. */
@Tag("external")
class ClientPackagesIT {
  private static final Path CLIENTS = Path.of("src/clients").toAbsolutePath();

  @TempDir static Path folder;

  @BeforeAll
  static void install() throws Exception {
    ClientPackages.install(CLIENTS, folder);
  }

  @Test
  void installedPackagesHaveTheVersionAndTheLicenceOfTheProject() throws Exception {
    String versions =
        """
        python3 -c 'from importlib.metadata import version; print(version("aitta"))'
        node --print 'require("./node_modules/aitta/package.json").version'
        """;
    String version = Build.CURRENT.version();
    assertThat(ClientPackages.run(folder, versions).lines()).containsExactly(version, version);
    assertThat(folder.resolve("node_modules/aitta/LICENSE"))
        .hasSameTextualContentAs(Path.of("LICENSE"));
    assertThat(CLIENTS.resolve("python/LICENSE")).hasSameTextualContentAs(Path.of("LICENSE"));
  }

  @Test
  void unitTestsOfThePythonPackagePass() throws Exception {
    assertThat(
            ClientPackages.run(
                folder, "python3 -m unittest discover '%s/python/tests' 2>&1".formatted(CLIENTS)))
        .containsPattern("Ran [1-9]");
  }

  @Test
  void unitTestsOfTheJavaScriptPackagePass() throws Exception {
    assertThat(ClientPackages.run(folder, "npm test --prefix '%s/javascript'".formatted(CLIENTS)))
        .containsPattern("pass [1-9]");
  }

  @Test
  void typeDeclarationsFitTheSampleInStrictMode() throws Exception {
    ClientPackages.addTypeScript(folder);
    Files.copy(CLIENTS.resolve("javascript/test/sample.ts"), folder.resolve("sample.mts"));

    ClientPackages.run(
        folder, "npx tsc --strict --noEmit --target es2022 --module nodenext sample.mts");
  }
}
