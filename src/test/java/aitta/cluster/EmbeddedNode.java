package aitta.cluster;

import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.node.NodeLoop;
import aitta.server.node.Parts;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Credentials;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * A complete node that runs in a thread of the test JVM, with real sockets and a real disk. It
 * extends {@link Process} so that {@link TestNode} controls both kinds of node alike. It has no
 * process id, so it cannot be paused, and it always stops gracefully.
 */
final class EmbeddedNode extends Process {
  /** The log of all embedded nodes of this JVM. */
  static final Path LOG =
      Path.of("target", "cluster-logs", "embedded-" + FreeTestPorts.FORK + ".log").toAbsolutePath();

  private static final Logger ROOT = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);

  static {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(ROOT.getLoggerContext());
    encoder.setPattern("%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n");
    encoder.start();
    FileAppender<ILoggingEvent> file = new FileAppender<>();
    file.setContext(ROOT.getLoggerContext());
    file.setFile(LOG.toString());
    file.setAppend(false);
    file.setEncoder(encoder);
    file.start();
    ROOT.detachAndStopAllAppenders();
    ROOT.addAppender(file);
  }

  private final NodeLoop loop;
  private final Thread thread;
  private volatile int exitCode = 1;

  /** Starts a node as {@code aitta node --config} would. */
  EmbeddedNode(Path config, Map<String, String> environment) throws IOException {
    Settings settings = Settings.load(Optional.of(config), environment);
    DataDirectory directory =
        DataDirectory.open(
            settings.node().dataDir(), settings.node().id(), settings.cluster().name());
    loop =
        new NodeLoop(
            settings,
            directory,
            Parts.all(Credentials.NONE),
            JoinTimeouts.of(settings.cluster().joinTimeout()));
    thread = new Thread(() -> run(directory), "node-" + settings.node().id());
    thread.setDaemon(true);
    thread.start();
  }

  private void run(DataDirectory directory) {
    try (directory) {
      ExitReason.Exit exit = loop.run();
      ROOT.warn("The thread {} has ended: {}", thread.getName(), exit.reason());
      exitCode = exit.code();
    } catch (IOException | RuntimeException e) {
      ROOT.error("The thread {} has failed", thread.getName(), e);
    }
  }

  @Override
  public void destroy() {
    loop.stop("the test stopped it");
  }

  @Override
  public int waitFor() throws InterruptedException {
    thread.join();
    return exitCode;
  }

  @Override
  public int exitValue() {
    if (thread.isAlive()) {
      throw new IllegalThreadStateException("the node is still running");
    }
    return exitCode;
  }

  @Override
  public OutputStream getOutputStream() {
    return OutputStream.nullOutputStream();
  }

  @Override
  public InputStream getInputStream() {
    return InputStream.nullInputStream();
  }

  @Override
  public InputStream getErrorStream() {
    return InputStream.nullInputStream();
  }
}
