package aitta.cluster;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Keeps the test JVMs from running two classes with large clusters at once. On two cores, the
 * heartbeats and background clients of a dozen nodes leave little CPU time for either test.
 */
public final class OneLargeCluster implements BeforeAllCallback, AfterAllCallback {
  private FileChannel file;

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    ClusterPool.suspendAll();
    file = FileChannel.open(Path.of("target", "large-cluster.lock"), CREATE, WRITE);
    file.lock();
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    file.close();
  }
}
