package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Inspects what individual nodes store, without merging versions or triggering read repair. */
public final class NodeContents {
  private NodeContents() {}

  /** The versions of one key on one owner, as ETags. A tombstone is shown as {@code <deleted>}. */
  public record Copy(String owner, List<String> versions) {}

  /** Returns the versions of a key on each owner. Fails the test if an owner does not respond. */
  public static List<Copy> of(TestNode observer, String path) {
    JsonNode report = observer.client().get(path + "?explain=true").expect(200).json();
    List<Copy> replicas = new ArrayList<>();
    for (JsonNode replica : report.path("replicas")) {
      if (replica.path("role").asText().equals("owner")) {
        assertThat(replica.path("answered").asBoolean()).as("%s of %s", replica, path).isTrue();
        List<String> versions = new ArrayList<>();
        for (JsonNode version : replica.path("versions")) {
          boolean deleted = version.path("deleted").asBoolean();
          versions.add(deleted ? "<deleted>" : '"' + version.path("etag").asText() + '"');
        }
        replicas.add(new Copy(replica.path("node").asText(), versions));
      }
    }
    return replicas;
  }

  /** Returns the ids of a key's owners in preference-list order. */
  public static List<String> owners(TestNode observer, String bucket, String key) {
    String path = "/v1/cluster/locate?bucket=" + bucket + "&key=" + key;
    List<String> owners = new ArrayList<>();
    observer
        .client()
        .get(path)
        .expect(200)
        .json()
        .path("owners")
        .forEach(owner -> owners.add(owner.asText()));
    return owners;
  }

  /**
   * Returns how many hints the node {@code holder} has delivered to {@code target} since {@code
   * holder} started.
   */
  public static long hintsDelivered(TestNode holder, String target) {
    return hints(holder, "aitta_hint_delivered_total", target);
  }

  /** Returns how many undelivered hints the node {@code holder} stores for {@code target}. */
  public static long hintsHeld(TestNode holder, String target) {
    return hints(holder, "aitta_hint_held", target);
  }

  private static long hints(TestNode holder, String metric, String target) {
    return metric(holder, metric + "\\{target=\"" + target + "\"\\}");
  }

  /** Returns how many keys of eventual buckets the node stores. */
  public static long eventualKeys(TestNode holder) {
    return metric(holder, "aitta_replica_keys");
  }

  public static long metric(TestNode holder, String series) {
    return Pattern.compile("(?m)^" + series + " ([0-9.eE+-]+)$")
        .matcher(holder.client().get("/metrics").expect(200).text())
        .results()
        .mapToLong(found -> (long) Double.parseDouble(found.group(1)))
        .findFirst()
        .orElse(0); // A metric is absent until its first event.
  }
}
