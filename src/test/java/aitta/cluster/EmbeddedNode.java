package aitta.cluster;

import aitta.server.node.NodeThread;
import aitta.server.support.config.Settings;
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

  private final NodeThread node;

  /** Starts a node as {@code aitta node --config} would. */
  EmbeddedNode(Path config, Map<String, String> environment) throws IOException {
    node = new NodeThread(Settings.load(Optional.of(config), environment));
  }

  @Override
  public void destroy() {
    node.loop().stop("the test stopped it");
  }

  @Override
  public int waitFor() {
    return node.exit().join().code();
  }

  @Override
  public int exitValue() {
    if (!node.exit().isDone()) {
      throw new IllegalThreadStateException("the node is still running");
    }
    return waitFor();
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
