package aitta.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The base class of the tests that feed arbitrary bytes to a parser. An input must be accepted or
 * refused in the documented way. Any other exception, an error in the log, a stack overflow, an
 * exhausted heap or a hang is a finding.
 *
 * <p>The ordinary tiers run the seeds and the saved findings, without Jazzer. The profile {@code
 * fuzz} then starts Jazzer in a JVM of its own, because Jazzer instruments the classes that it
 * loads and searches only one target per JVM.
 */
@Isolated // An error that any thread of the JVM logs is a finding.
public abstract class FuzzTest {
  private static final Path FINDINGS = Path.of("src/test/resources/aitta/fuzz");
  private static final String SANITIZERS = "com.code_intelligence.jazzer.sanitizers.";

  /** The code whose coverage guides the search. A node's background work would only add noise. */
  private static final String INSTRUMENTED =
      Stream.of(
              "api",
              "cli.transfer",
              "core.codec",
              "core.feed",
              "core.model",
              "core.strong",
              "core.version",
              "server.frontend",
              "server.backup",
              "server.store.feed")
          .map(name -> "aitta." + name + ".**")
          .collect(Collectors.joining(":"));

  /** The test that Jazzer runs in this JVM. */
  private static FuzzTest searched;

  /** Returns valid inputs from which the search starts, with one character per byte. */
  protected abstract List<String> seeds() throws Exception;

  /**
   * Runs one input, and returns whether the input was accepted. Every seed must be accepted, which
   * proves that the test gets past the checksums.
   */
  protected abstract boolean run(byte[] input) throws Exception;

  /** Returns words that the search inserts into its inputs. */
  protected List<String> words() {
    return List.of();
  }

  /** Prepares what all inputs share. The directory is empty. */
  protected void open(Path directory) throws Exception {}

  /** Releases what {@link #open} has acquired. */
  protected void close() throws Exception {}

  /**
   * Returns how long one search may run. The classes named {@code *FuzzTest} share the total time
   * equally. The result is zero outside the profile {@code fuzz}.
   */
  public static Duration searchTime() throws IOException {
    double minutes = Double.parseDouble(System.getProperty("aitta.fuzz.minutes", "0"));
    try (Stream<Path> files = Files.walk(Path.of("src/test/java"))) {
      long searches = files.filter(file -> file.toString().matches(".*\\wFuzzTest.java")).count();
      return Duration.ofSeconds((long) Math.ceil(60 * minutes / searches));
    }
  }

  @Test
  void everyInputIsAcceptedOrRefusedAsDocumented(@TempDir Path directory) throws Exception {
    Path findings = FINDINGS.resolve(getClass().getSimpleName());
    List<String> seeds;
    open(Files.createDirectory(directory.resolve("saved")));
    try {
      seeds = seeds();
      for (String seed : seeds) {
        assertThat(check(bytes(seed))).as("the seed is accepted: %s", seed).isTrue();
      }
      for (Path finding : files(findings)) {
        try {
          check(Files.readAllBytes(finding));
        } catch (Exception | AssertionError e) {
          throw new AssertionError("the saved input " + finding + " fails", e);
        }
      }
    } finally {
      close();
    }
    if (!searchTime().isZero()) {
      search(seeds, findings, Files.createDirectory(directory.resolve("search")));
    }
  }

  private boolean check(byte[] input) throws Exception {
    try (ErrorLog errors = new ErrorLog()) {
      boolean isAccepted = run(input);
      errors.assertEmpty();
      return isAccepted;
    }
  }

  private void search(List<String> seeds, Path findings, Path directory) throws Exception {
    // The corpus stays in the build directory, so that the next search continues from it.
    Path work = Path.of("target", "fuzz", getClass().getSimpleName());
    Path corpus = Files.createDirectories(work.resolve("corpus"));
    for (int i = 0; i < seeds.size(); i++) {
      Files.write(corpus.resolve("seed-" + i), bytes(seeds.get(i)));
    }
    Path log = work.resolve("jazzer.log");
    Path artifacts = Files.createDirectory(directory.resolve("artifacts"));
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "-Xmx512m", // The small heap exposes allocations that trust a length in the input.
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + directory,
            "-Daitta.fork=" + Integer.getInteger("aitta.fork", 0),
            "-cp",
            System.getProperty("java.class.path"),
            "com.code_intelligence.jazzer.Jazzer",
            "--target_class=" + FuzzTest.class.getName(),
            "--target_args=" + getClass().getName(),
            "--instrumentation_includes=" + INSTRUMENTED,
            "--custom_hook_includes=" + INSTRUMENTED,
            "--keep_going=10",
            "--disabled_hooks=" + SANITIZERS + "ServerSideRequestForgery", // Tests use sockets.
            "--reproducer_path=" + directory,
            "-artifact_prefix=" + artifacts + "/",
            "-dict=" + dictionary(work),
            "-max_total_time=" + searchTime().toSeconds(),
            "-max_len=20000",
            "-len_control=20",
            "-timeout=100",
            "-report_slow_units=100",
            "-print_final_stats=1",
            corpus.toString());
    Process jazzer =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      jazzer.waitFor(searchTime().plusMinutes(10).toSeconds(), TimeUnit.SECONDS);
    } finally {
      jazzer.destroyForcibly().waitFor();
    }
    for (Path input : files(artifacts)) {
      Path saved = Files.createDirectories(findings).resolve(input.getFileName());
      Files.copy(input, saved, StandardCopyOption.REPLACE_EXISTING);
    }
    try (Stream<String> lines = Files.lines(log, ISO_8859_1)) {
      lines
          .filter(line -> line.matches("(Done \\d+ runs|== Java Exception).*"))
          .forEach(line -> System.out.println(getClass().getSimpleName() + ": " + line));
    }
    assertThat(files(artifacts)).as("findings, now saved in %s; see %s", findings, log).isEmpty();
    assertThat(jazzer.exitValue()).as("the exit code of Jazzer; see %s", log).isZero();
  }

  private Path dictionary(Path work) throws IOException {
    List<String> all = new ArrayList<>(words());
    for (long limit : new long[] {Integer.MAX_VALUE, 0xffffffffL, 1L << 53, Long.MAX_VALUE}) {
      all.addAll(List.of("" + limit, Long.toUnsignedString(limit + 1), "" + (-limit - 1)));
    }
    all.addAll(List.of("-1", Long.toUnsignedString(-1), "1e999999999", "\u00ff".repeat(8)));
    HexFormat escapes = HexFormat.of().withPrefix("\\x");
    return Files.write(
        work.resolve("dictionary"),
        all.stream().map(word -> '"' + escapes.formatHex(bytes(word)) + '"').toList());
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> files = Files.exists(directory) ? Files.list(directory) : Stream.empty()) {
      return files.sorted().toList();
    }
  }

  /** Jazzer calls this method once, with the name of the test class. */
  public static void fuzzerInitialize(String[] arguments) throws Exception {
    var constructor = Class.forName(arguments[0]).getDeclaredConstructor();
    constructor.setAccessible(true);
    searched = (FuzzTest) constructor.newInstance();
    searched.open(Files.createTempDirectory("fuzz"));
  }

  /** Jazzer calls this method for each input. */
  public static void fuzzerTestOneInput(byte[] input) throws Exception {
    searched.check(input);
  }

  /** Converts text with one character per byte to those bytes. */
  public static byte[] bytes(String text) {
    return text.getBytes(ISO_8859_1);
  }

  /** Converts bytes to text with one character per byte. */
  public static String text(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
