package aitta.contract;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.ProblemType;
import aitta.api.text.Json;
import aitta.cli.AittaCommand;
import aitta.cli.output.Console;
import aitta.client.AittaClient;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Checks that the multi-process tests use every HTTP endpoint, problem type, subcommand and client
 * method. It searches the source text of those tests for each name, so it shows only that nothing
 * was forgotten, not that the behavior is correct.
 */
class PublicApiCoverageTest {
  /** Search patterns for the API paths that the tests build with helpers or variables. */
  private static final Map<String, String> PATH_PATTERNS =
      Map.ofEntries(
          entry("/v1/buckets/{bucket}/keys/{key}", "Paths\\.key\\(|/keys/|key\\(|path"),
          entry("/v1/buckets/{bucket}/keys/{key}/map/{field}", "field\\(kind"),
          entry("/v1/buckets/{bucket}/keys/{key}/set/{field}", "field\\(kind"),
          entry("/v1/buckets/{bucket}/keys/{key}/ranking/{field}", "field\\(kind"),
          entry("/v1/buckets/{bucket}/keys/{key}/map", "object \\+ kind"),
          entry("/v1/buckets/{bucket}/keys/{key}/set", "object \\+ kind"),
          entry("/v1/buckets/{bucket}/keys/{key}/ranking", "object \\+ kind"),
          entry("/v1/buckets/{bucket}/changes", "feed"),
          entry("/v1/buckets/{bucket}/keys", "/keys[\"?]|keys"),
          entry("/v1/buckets/{bucket}", "Paths\\.bucket\\(|bucket"),
          entry("/v1/buckets/{bucket}/deletions/{id}", "place"),
          entry("/v1/buckets", "/v1/buckets[\"?]|mine"),
          entry("/v1/cluster", "/v1/cluster[\"?]"));

  /** Problem types that a test cannot provoke on a real node. Unit tests cover them instead. */
  private static final Set<ProblemType> UNPROVOKABLE_PROBLEMS =
      Set.of(
          ProblemType.INTERNAL_ERROR, // requires a bug; see ObjectRoutesTest
          ProblemType.OVERLOADED); // requires too much load; see OverloadTest

  /**
   * Subcommands whose arguments the tests assemble over several statements. Each is mapped to the
   * test class whose whole source is searched for its options.
   */
  private static final Map<String, String> ASSEMBLED_SUBCOMMANDS =
      Map.of(
          "token", "SecureClusterIT",
          "secret", "RealClusterIT",
          "load", "LoadIT",
          "node", "TestCluster",
          "export", "ListingCommandsIT",
          "import", "ListingCommandsIT");

  /** Options that every subcommand has. One use with any subcommand is enough. */
  private static final Set<String> COMMON_OPTIONS =
      Set.of("--url", "--token", "--ca", "--deadline", "--output");

  /**
   * Client methods that need no direct call in a test. Most are called by the client itself, or
   * belong to records that tests compare as a whole. The {@code restore} method is exempt because
   * only the {@code restore} subcommand can produce its input.
   */
  private static final Set<String> EXEMPT_METHODS =
      Set.of(
          "basis",
          "etags",
          "cursor",
          "order",
          "restore",
          "toString",
          "hashCode",
          "equals",
          "values",
          "valueOf");

  private static final List<Path> SOURCES = new ArrayList<>();
  private static final List<String> STATEMENTS = new ArrayList<>();

  @BeforeAll
  static void read() throws IOException {
    for (String folder :
        List.of(
            "test/java/aitta/cluster",
            "test/java/aitta/contract",
            "test/java/aitta/multijvm",
            "external-test/java/aitta/multijvm")) {
      try (Stream<Path> files = Files.walk(Path.of("src", folder))) {
        files
            .filter(Files::isRegularFile)
            .filter(file -> !file.endsWith(PublicApiCoverageTest.class.getSimpleName() + ".java"))
            .forEach(SOURCES::add);
      }
    }
    SOURCES.add(Path.of("src/test/java/aitta/cli/CommandLineIT.java"));
    SOURCES.add(Path.of("src/test/java/aitta/client/Examples.java"));
    SOURCES.add(Path.of("src/test/java/aitta/testing/TestClients.java"));
    for (Path source : SOURCES) {
      STATEMENTS.addAll(List.of(Files.readString(source).split(";\\s*\n")));
    }
  }

  private static List<String> statements(String regex) {
    Pattern pattern = Pattern.compile(regex);
    return STATEMENTS.stream().filter(one -> pattern.matcher(one).find()).toList();
  }

  private static boolean any(Collection<String> statements, String regex) {
    Pattern pattern = Pattern.compile(regex);
    return statements.stream().anyMatch(one -> pattern.matcher(one).find());
  }

  @Test
  void everyEndpointParameterAndHeaderIsUsedByATest() throws IOException {
    TreeSet<String> unused = new TreeSet<>();
    JsonNode document;
    try (InputStream in = AittaClient.class.getResourceAsStream("/aitta/http/openapi.json")) {
      document = Json.MAPPER.readTree(in);
    }
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      List<String> about =
          statements(PATH_PATTERNS.getOrDefault(path.getKey(), tail(path.getKey())));
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        String method = operation.getKey();
        if (method.equals("head")) {
          continue; // HEAD shares the handler of GET on every route.
        }
        String call = "\\." + method + "(Json)?\\(|\"" + method.toUpperCase(Locale.ROOT) + "[ \"]";
        if (!any(about, call)) {
          unused.add(method + " " + path.getKey());
        }
        for (JsonNode given : operation.getValue().path("parameters")) {
          JsonNode parameter = resolved(document, given);
          String name = parameter.path("name").asText();
          if (!isUsed(parameter.path("in").asText(), name, about)) {
            unused.add(method + " " + path.getKey() + " " + name);
          }
        }
      }
    }
    document
        .findValues("headers")
        .forEach(headers ->
            headers
                .fieldNames()
                .forEachRemaining(name -> {
                  if (!any(STATEMENTS, "(?i)" + name)) {
                    unused.add(name);
                  }
                }));
    assertThat(unused).isEmpty();
  }

  private static boolean isUsed(String in, String name, List<String> about) {
    if (in.equals("query")) {
      return any(about, "[?&\"]" + name + "=");
    }
    return !in.equals("header") || any(STATEMENTS, "(?i)" + name);
  }

  private static String tail(String path) {
    int last = path.lastIndexOf('}');
    boolean ends = last == path.length() - 1;
    String literal = ends ? path.substring(0, path.indexOf('{')) : path.substring(last + 1);
    return Pattern.quote(literal);
  }

  private static JsonNode resolved(JsonNode document, JsonNode node) {
    return node.has("$ref") ? document.at(node.path("$ref").asText().substring(1)) : node;
  }

  @Test
  void everyProblemTypeIsExpectedByATest() {
    List<ProblemType> unused = new ArrayList<>();
    for (ProblemType type : ProblemType.values()) {
      String name = type.uri().substring("/problems/".length());
      if (!UNPROVOKABLE_PROBLEMS.contains(type) && !any(STATEMENTS, "[\"/]" + name + "\"")) {
        unused.add(type);
      }
    }
    assertThat(unused).isEmpty();
  }

  @Test
  void everySubcommandAndOptionIsUsedByATest() throws IOException {
    TreeSet<String> unused = new TreeSet<>();
    collectUnusedSubcommands(AittaCommand.commandLine(Console.ofProcess()), "", unused);
    for (String flag : COMMON_OPTIONS) {
      if (!any(STATEMENTS, flag + "\\b|-o json")) {
        unused.add(flag);
      }
    }
    assertThat(unused).isEmpty();
  }

  private static void collectUnusedSubcommands(CommandLine parent, String words, Set<String> unused)
      throws IOException {
    for (CommandLine subcommand : parent.getSubcommands().values()) {
      String name = (words + " " + subcommand.getCommandName()).strip();
      List<String> about =
          ASSEMBLED_SUBCOMMANDS.containsKey(name)
              ? List.of(source(ASSEMBLED_SUBCOMMANDS.get(name)))
              : statements("\"" + name + "[ \"]");
      if (about.isEmpty()) {
        unused.add(name);
      }
      for (OptionSpec option : subcommand.getCommandSpec().options()) {
        boolean used =
            option.hidden() // Hidden options are internal to a node and its launcher.
                || option.usageHelp()
                || option.versionHelp()
                || Arrays.stream(option.names()).anyMatch(COMMON_OPTIONS::contains)
                || Arrays.stream(option.names()).anyMatch(one -> any(about, "[ \"]" + one + "\\b"));
        if (!used) {
          unused.add(name + " " + option.longestName());
        }
      }
      collectUnusedSubcommands(subcommand, name, unused);
    }
  }

  private static String source(String name) throws IOException {
    return Files.readString(
        SOURCES.stream().filter(file -> file.endsWith(name + ".java")).findAny().orElseThrow());
  }

  @Test
  void everyPublicClientMethodIsCalledByATest() throws Exception {
    TreeSet<String> unused = new TreeSet<>();
    for (Class<?> type : clientTypes()) {
      for (Method method : type.getDeclaredMethods()) {
        boolean isCalled =
            !Modifier.isPublic(method.getModifiers())
                || method.isSynthetic()
                || EXEMPT_METHODS.contains(method.getName())
                || any(STATEMENTS, "(?:[.:]|@Override\\s+public void )" + method.getName() + "\\b");
        if (!isCalled) {
          unused.add(type.getSimpleName() + "." + method.getName());
        }
      }
    }
    assertThat(unused).isEmpty();
  }

  private static List<Class<?>> clientTypes()
      throws IOException, URISyntaxException, ClassNotFoundException {
    Path classes =
        Path.of(AittaClient.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    List<Class<?>> types = new ArrayList<>();
    try (Stream<Path> files = Files.list(classes.resolve("aitta/client"))) {
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (name.matches("[A-Za-z$]+\\.class")) {
          Class<?> type = Class.forName("aitta.client." + name.substring(0, name.length() - 6));
          if (Modifier.isPublic(type.getModifiers())) {
            types.add(type);
          }
        }
      }
    }
    assertThat(types).contains(AittaClient.class).hasSizeGreaterThan(20);
    return types;
  }
}
