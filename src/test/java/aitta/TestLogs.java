package aitta;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.slf4j.LoggerFactory;

/**
 * Sends everything that a test class prints or logs to a file in {@code target/test-logs}, and
 * shows a test's part of that file if the test fails. Many tests provoke errors on purpose, and
 * their logs would make a successful run look broken.
 *
 * <p>JUnit applies this extension to all tests. Each JVM runs one class at a time. Methods that run
 * concurrently see each other's output.
 */
public final class TestLogs
    implements BeforeAllCallback,
        BeforeEachCallback,
        InvocationInterceptor,
        AfterEachCallback,
        AfterAllCallback {
  private static final Namespace START = Namespace.create(TestLogs.class);
  private static final PrintStream CONSOLE = System.out;

  /** Of a longer output, the console gets the start, which has the seed, and the end. */
  private static final int HEAD_BYTES = 2 << 10;

  private static final int TAIL_BYTES = 62 << 10;

  private volatile Path file;
  private PrintStream output;

  /** The file stays in use until the next class starts, because threads can outlive their test. */
  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    Path folder = Files.createDirectories(Path.of("target", "test-logs"));
    file = folder.resolve(context.getRequiredTestClass().getName() + ".log");
    PrintStream previous = output;
    output = new PrintStream(new FileOutputStream(file.toFile()), true, UTF_8);
    System.setOut(output);
    System.setErr(output);
    // While another thread initializes SLF4J, a test would get a substitute logger.
    LoggerFactory.getILoggerFactory();
    if (previous != null) {
      previous.close();
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    context.getStore(START).put(Long.class, Files.size(file));
  }

  @Override
  public void interceptDynamicTest(
      Invocation<Void> test, DynamicTestInvocationContext invocation, ExtensionContext context)
      throws Throwable {
    long start = Files.size(file);
    try {
      test.proceed();
    } catch (Throwable failure) {
      show(context, start);
      throw failure;
    }
  }

  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    if (context.getExecutionException().isPresent()) {
      show(context, context.getStore(START).getOrDefault(Long.class, Long.class, 0L));
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (context.getExecutionException().isPresent()) {
      show(context, 0);
    }
  }

  private void show(ExtensionContext failed, long start) throws IOException {
    long end = Files.size(file);
    String text =
        end - start <= HEAD_BYTES + TAIL_BYTES
            ? read(start, end)
            : read(start, start + HEAD_BYTES) + "\n[...]\n" + read(end - TAIL_BYTES, end);
    if (!text.isEmpty()) {
      CONSOLE.printf("--- %s failed; its output in %s:%n%s%n", failed.getDisplayName(), file, text);
    }
  }

  private String read(long start, long end) throws IOException {
    try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "r")) {
      byte[] bytes = new byte[(int) (end - start)];
      log.seek(start);
      log.readFully(bytes);
      return new String(bytes, UTF_8);
    }
  }
}
