package aitta.server.frontend.redis;

import aitta.Installed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs Debian's Redis server on a free loopback port, and empties it before
 * each test. Tests that use it need the tag {@code external}.
 */
public final class RealRedis implements BeforeEachCallback, AfterAllCallback {
  /**
   * This binary of the redis-tools package is the server: Debian's {@code redis-server} is a link
   * to it. The package redis-server is avoided because installing it starts a service on port 6379,
   * which Aitta also uses.
   */
  private static final Path BINARY = Path.of("/usr/bin/redis-check-rdb");

  private Path link;
  private Process server;
  private int port;

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    if (link == null) {
      Installed.requireFile(BINARY, "redis-tools");
      link = Files.createTempDirectory("redis").resolve("redis-server");
      Files.createSymbolicLink(link, BINARY);
    }
    try (RespClient client = connect()) {
      client.ask("FLUSHALL");
    }
  }

  /** Connects to the server. If the server is not running or has crashed, it is started first. */
  public RespClient connect() {
    if (server == null || !server.isAlive()) {
      start();
    }
    return Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(() -> new RespClient("127.0.0.1", port), Objects::nonNull);
  }

  private void start() {
    try {
      try (ServerSocket free = new ServerSocket(0)) {
        port = free.getLocalPort();
      }
      String options =
          " --bind 127.0.0.1 --sanitize-dump-payload yes --crash-log-enabled no --port " + port;
      server =
          new ProcessBuilder((link + options + " --save ").split(" ", -1))
              .directory(link.getParent().toFile())
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Kills the server. The next call of {@link #connect} starts an empty one. */
  public void stop() {
    server.destroyForcibly().onExit().join();
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    if (server != null) {
      stop();
      Files.delete(link);
      Files.delete(link.getParent());
    }
  }
}
