package aitta.server.cluster.membership;

import aitta.server.cluster.membership.directory.ConfigCompatibility;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import org.apache.pekko.cluster.Valid;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Rejects a joining node whose {@link ConfigCompatibility} differs from the cluster's. Pekko calls
 * this check during a join. Membership probes usually detect the mismatch earlier; this check
 * covers the case that a probe was lost.
 */
public final class ConfigCheck extends JoinConfigCompatChecker {
  @Override
  public Seq<String> requiredKeys() {
    return toScala(ConfigCompatibility.PATHS);
  }

  @Override
  public ConfigValidation check(Config joining, Config here) {
    try {
      List<String> refusals =
          ConfigCompatibility.of(here).refusals(ConfigCompatibility.of(joining));
      return refusals.isEmpty() ? Valid.getInstance() : new Invalid(toScala(refusals));
    } catch (ConfigException e) {
      return new Invalid(
          toScala(
              List.of(
                  "the joining node did not send Aitta's compatibility settings: "
                      + e.getMessage())));
    }
  }

  private static Seq<String> toScala(List<String> list) {
    return CollectionConverters.asScala(list).toSeq();
  }
}
