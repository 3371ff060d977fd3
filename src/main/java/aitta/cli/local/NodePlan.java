package aitta.cli.local;

import java.net.URI;
import java.nio.file.Path;

/**
 * Settings of one node of a local cluster.
 *
 * @param peerPort of the Artery transport
 * @param data absolute
 * @param encrypted whether it speaks https
 */
public record NodePlan(String id, int peerPort, int httpPort, Path data, boolean encrypted) {
  static final String HOST = "127.0.0.1";

  /** Log file of the node; warnings and errors go to the console, too. */
  public Path logFile() {
    return data.resolve("node.log");
  }

  /** Script that starts the node again. */
  Path startScript() {
    return data.resolveSibling("start-" + id);
  }

  /** Base address for clients, without a slash at the end. */
  public URI http() {
    return URI.create((encrypted ? "https://" : "http://") + HOST + ":" + httpPort);
  }

  String peerAddress() {
    return HOST + ":" + peerPort;
  }
}
