package aitta.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Keeps one test JVM from changing this machine's IP addresses while another one runs a browser.
 * When an address appears or disappears, Chromium aborts its queued requests, even to loopback. A
 * JVM can hold the lock only once at a time.
 */
public final class HostNetworkLock implements Closeable {
  private static final Path FILE = Path.of("target", "host-network.lock");

  private final FileChannel channel;

  private HostNetworkLock(boolean shared) {
    try {
      Files.createDirectories(FILE.getParent());
      channel = FileChannel.open(FILE, CREATE, READ, WRITE);
      channel.lock(0, Long.MAX_VALUE, shared);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until no address is being changed, and prevents changes until the lock is closed. */
  public static HostNetworkLock forBrowser() {
    return new HostNetworkLock(true);
  }

  /** Waits until no browser is running. */
  static HostNetworkLock forChange() {
    return new HostNetworkLock(false);
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
