package aitta.cli;

import aitta.cli.local.NodePlan;
import aitta.cli.local.ParentWatch;
import aitta.cli.local.StartRequest;
import aitta.cli.option.ExitCodes;
import aitta.core.model.ExplainedFailure;
import aitta.server.node.NodeProcess;
import aitta.server.node.Parts;
import aitta.server.support.config.LogSettings;
import aitta.server.support.config.SecuritySettings;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Credentials;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code aitta node}: runs one node in this process until it is stopped. */
@Command(
    name = "node",
    description = {
      "Start one node.",
      "Environment variables (AITTA_NODE_ID, AITTA_PORT, AITTA_HTTP_PORT, AITTA_SEEDS,"
          + " ...) override the settings in FILE, which override the defaults."
          + " conf/aitta.conf documents all settings."
    })
final class NodeCommand implements Callable<Integer> {
  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Settings that differ from the defaults, in HOCON.")
  private @Nullable Path config;

  // Makes the node exit when its parent process does. Only `aitta cluster` passes this flag.
  @Option(names = "--die-with-parent", hidden = true)
  private boolean diesWithParent;

  // Restarts a node of a local cluster. Only the scripts that `aitta cluster` writes pass this
  // flag.
  @Option(names = "--again", hidden = true)
  private boolean again;

  private boolean isJson;

  @Override
  public Integer call() throws IOException, InterruptedException {
    // Until the settings are loaded, only the environment can ask for JSON.
    isJson = "json".equalsIgnoreCase(System.getenv().getOrDefault("AITTA_LOG_FORMAT", "").strip());
    try {
      return run();
    } catch (IOException | RuntimeException e) {
      if (!isJson) {
        throw e;
      }
      System.setProperty("aitta.log.format", "json");
      log()
          .atError()
          .setCause(e instanceof ExplainedFailure || e instanceof IOException ? null : e)
          .log("The node is exiting: {}", ExplainedFailure.explain(e));
      return e instanceof ExplainedFailure explained && explained.isWrongUse()
          ? ExitCodes.USAGE
          : ExitCodes.FAILED;
    }
  }

  /**
   * This is not a constant, because Logback reads its settings when the first logger is created.
   */
  private static Logger log() {
    return LoggerFactory.getLogger(NodeCommand.class);
  }

  private int run() throws IOException, InterruptedException {
    shortenDnsCaching();
    if (diesWithParent) {
      ParentWatch.start(System.in);
    }
    Settings settings = Settings.load(Optional.ofNullable(config), System.getenv());
    isJson = settings.log().format() == LogSettings.Format.JSON;
    settings.log().systemProperties().forEach(System::setProperty);
    if (again) {
      Path authorities =
          settings.security().tls().map(SecuritySettings.Tls::authorities).orElse(null);
      NodePlan node =
          new NodePlan(
              settings.node().id().value(),
              settings.cluster().port(),
              settings.http().port(),
              settings.node().dataDir(),
              authorities != null);
      StartRequest request = new StartRequest(node);
      Integer done = request.sendToCluster(authorities, System.out);
      if (done != null) {
        return done;
      }
      request.printWhenReady(authorities, System.out);
    }
    if (hasUnsafeLocale(System.getenv())) {
      log()
          .warn(
              "In this locale, the node may fail to free disk space or to recognize disk"
                  + " errors; start it with the script `aitta`, or set LC_ALL=C.UTF-8");
    }
    if ("".equals(System.getenv("AITTA_ZONE"))) { // Kubernetes does this for a missing label.
      log()
          .warn(
              "AITTA_ZONE is empty, so this node is in the zone '{}'; set the variable to spread replicas over zones, or remove it",
              settings.node().zone());
    }
    try (Credentials credentials = Credentials.open(settings.security())) {
      return NodeProcess.run(settings, Parts.all(credentials));
    }
  }

  /**
   * Lets the node find a peer whose container has been replaced, and has a new IP address. By
   * default, the JVM and Pekko each cache an address for 30 s, and a failed lookup for 10 s. Both
   * read these properties once, before their first lookup. An operator's own setting takes
   * precedence.
   */
  private static void shortenDnsCaching() {
    if (Security.getProperty("networkaddress.cache.ttl") == null
        && System.getProperty("sun.net.inetaddr.ttl") == null) {
      Security.setProperty("networkaddress.cache.ttl", "1");
      Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }
  }

  /**
   * Returns whether native code may use a decimal comma or translate errors. The launcher rules
   * that out, but {@code java -jar} does not, and Java cannot change the locale of its process.
   */
  static boolean hasUnsafeLocale(Map<String, String> environment) {
    return Stream.of("LC_NUMERIC", "LC_MESSAGES")
        .flatMap(category ->
            Stream.of("LC_ALL", category, "LANG")
                .map(name -> environment.getOrDefault(name, ""))
                .filter(locale -> !locale.isEmpty())
                .limit(1))
        .anyMatch(locale -> !locale.matches("(C|POSIX|en_US)(\\..*)?"));
  }
}
