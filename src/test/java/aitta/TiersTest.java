package aitta;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Checks that every test runs in exactly one tier. The tags {@code extended}, {@code external} and
 * {@code endurance} divide the tests without overlap, so what remains to check is that no test
 * escapes all tiers. This class reads the sources, because some of them compile only in the profile
 * {@code external}.
 */
class TiersTest {
  private static final Path EXTERNAL = Path.of("src", "external-test", "java");
  private static final Map<Path, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void read() throws IOException {
    for (Path root : List.of(Path.of("src", "test", "java"), EXTERNAL)) {
      try (Stream<Path> files = Files.walk(root)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          SOURCES.put(file, Files.readString(file));
        }
      }
    }
    SOURCES.keySet().removeIf(file -> file.endsWith("TiersTest.java"));
  }

  @Test
  void noTestCanBeSkipped() {
    assertThat(files((file, code) -> has(code, "\\bAssumptions\\b|TestAborted|@Disabled|@Enabled")))
        .isEmpty();
  }

  @Test
  void everyClassWithTestsHasANameThatMavenRuns() {
    assertThat(files((file, code) -> hasTests(code) && !has(file.toString(), "(Test|IT)\\.java$")))
        .isEmpty();
  }

  @Test
  void everyTagNamesATier() {
    assertThat(files((file, code) -> has(code, "@Tag\\((?!\"(extended|external|endurance)\"\\))")))
        .isEmpty();
  }

  @Test
  void classesThatUseOtherSoftwareHaveExternalTests() {
    String uses = "Installed\\.require|TestNetwork\\.open|PastedBlock\\.start|separate = true";
    assertThat(files((file, code) -> hasTests(code) && has(code, uses)))
        .isNotEmpty()
        .allMatch(file -> SOURCES.get(file).contains("@Tag(\"external\")"));
  }

  @Test
  void classesThatOnlyTheExternalProfileCompilesAreTaggedExternal() {
    assertThat(files((file, code) -> file.startsWith(EXTERNAL) && hasTests(code)))
        .isNotEmpty()
        .allMatch(file -> SOURCES.get(file).contains("\n@Tag(\"external\")"));
  }

  @Test
  void guaranteesStateTheTierOfEachTest() throws IOException {
    List<MatchResult> named =
        matches(
            Path.of("src/site/markdown/guarantees.md"), "`(\\w+)#(\\w+)`(?: \\((\\w+) tier\\))?");
    assertThat(named)
        .isNotEmpty()
        .allSatisfy(test ->
            assertThat(test.group(3))
                .as(test.group())
                .isEqualTo(tier(test.group(1), test.group(2))));
  }

  /** Returns the tier of a test method, as the profiles in pom.xml derive it from the tags. */
  private static String tier(String className, String method) {
    String declaration = "void " + method + "(";
    List<Path> found =
        files((file, code) -> file.endsWith(className + ".java") && code.contains(declaration));
    assertThat(found).as("classes that declare %s#%s", className, method).hasSize(1);
    String code = SOURCES.get(found.get(0));
    int start = code.indexOf(declaration);
    String annotations = code.substring(code.lastIndexOf("\n\n", start), start);
    int body = code.indexOf("class " + className);
    String tags = code.substring(0, body) + annotations;
    return Stream.of("endurance", "external", "extended")
        .filter(tag -> tags.contains("@Tag(\"" + tag + "\")"))
        .findFirst()
        .orElse("default");
  }

  private static List<Path> files(BiPredicate<Path, String> condition) {
    return SOURCES.keySet().stream()
        .filter(file -> condition.test(file, SOURCES.get(file)))
        .toList();
  }

  private static boolean hasTests(String code) {
    return has(code, "@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b");
  }

  private static boolean has(String text, String regex) {
    return Pattern.compile(regex).matcher(text).find();
  }

  private static List<MatchResult> matches(Path file, String regex) throws IOException {
    return Pattern.compile(regex).matcher(Files.readString(file)).results().toList();
  }
}
