package aitta.cli.local;

import java.net.URI;
import java.nio.file.Path;

/**
 * The settings of one node of a local cluster.
 *
 * @param peerPort the port of Pekko's Artery transport, for traffic between nodes
 * @param data the absolute path of the data directory
 * @param encrypted whether the node serves HTTPS
 */
public record NodePlan(String id, int peerPort, int httpPort, Path data, boolean encrypted) {
  static final String HOST = "127.0.0.1";

  /** Returns the node's log file. Warnings and errors also go to the console. */
  public Path logFile() {
    return data.resolve("node.log");
  }

  /** Returns the path of the script that restarts the node. */
  Path startScript() {
    return data.resolveSibling("start-" + id);
  }

  /** Returns the base URL for clients, without a trailing slash. */
  public URI http() {
    return URI.create((encrypted ? "https://" : "http://") + HOST + ":" + httpPort);
  }

  String peerAddress() {
    return HOST + ":" + peerPort;
  }
}
