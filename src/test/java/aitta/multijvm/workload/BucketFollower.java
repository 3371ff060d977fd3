package aitta.multijvm.workload;

import aitta.cluster.Paths;
import aitta.cluster.TestNode;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A client that maintains a local copy of a bucket's ETags by reading the bucket's change feed. If
 * its node fails, the client resumes from its last cursor on the next node.
 */
public final class BucketFollower {
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private final List<TestNode> nodes;
  private final String path;
  private final Map<String, String> etags = new TreeMap<>(); // by key
  private String cursor = "0";
  private int node;
  private int lines;
  private int feedRequests; // number of feed requests sent

  /**
   * Creates a follower that starts at the beginning of the feed.
   *
   * @param first index of the node to connect to first
   */
  public BucketFollower(List<TestNode> nodes, String bucket, int first) {
    this.nodes = nodes;
    this.path = Paths.bucket(bucket) + "/changes?since=";
    this.node = first;
  }

  /**
   * Reads one feed response. Returns true if the response ended normally, and false if the
   * connection failed or the cursor had expired.
   */
  public boolean follow(String wait) {
    TestNode target = nodes.get(node % nodes.size());
    feedRequests++;
    try {
      HttpURLConnection connection =
          (HttpURLConnection)
              URI.create(target.url() + path + cursor + "&wait=" + wait).toURL().openConnection();
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      if (connection.getResponseCode() == 410) {
        etags.clear();
        cursor = "0";
        return false;
      }
      try (BufferedReader feed =
          new BufferedReader(
              new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
        for (String line = feed.readLine(); line != null; line = feed.readLine()) {
          applyLine(line);
        }
      }
      return true;
    } catch (IOException failure) {
      node++;
      return false;
    }
  }

  private void applyLine(String line) throws IOException {
    if (line.isEmpty()) {
      return;
    }
    JsonNode change = JSON.readTree(line);
    lines++;
    if (change.has("cursor")) {
      cursor = change.path("cursor").asText();
    } else if (change.has("deleted")) {
      etags.remove(change.path("key").asText());
    } else {
      etags.put(change.path("key").asText(), change.path("etag").asText());
    }
  }

  /** Returns the latest known ETag of each key. */
  public Map<String, String> etags() {
    return etags;
  }

  @Override
  public String toString() {
    return lines + " lines in " + feedRequests + " feeds";
  }
}
