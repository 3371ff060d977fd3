package aitta.cli;

import aitta.cli.option.ExitCodes;
import aitta.cli.output.Console;
import aitta.server.node.NodeProcess;
import aitta.server.node.Parts;
import aitta.server.support.config.Settings;
import aitta.server.support.security.Credentials;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The training run for {@code aitta class-archive}. It runs two nodes and a few subcommands in one
 * process, so that the JVM can record which classes they load and profile their hot code.
 */
public final class TrainingRun {
  private static final int NODES = 2;

  /**
   * How long the load generator runs. By then the JIT has compiled nearly all of the request path.
   */
  private static final String LOAD_DURATION = "25s";

  /**
   * The maximum number of attempts at the first write, which fails until the nodes have started.
   */
  private static final int ATTEMPTS = 240;

  private static final long PAUSE_MILLIS = 500;

  private TrainingRun() {}

  /**
   * Performs the training run and exits.
   *
   * @param arguments a directory for the nodes' data, optionally followed by {@code load} to add a
   *     longer load phase
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path folder = Path.of(arguments[0]);
    List<Integer> ports = freePorts(3 * NODES);
    for (int node = 0; node < NODES; node++) {
      Map<String, String> environment = new HashMap<>();
      environment.put("AITTA_NODE_ID", "n" + node);
      environment.put("AITTA_PORT", Integer.toString(ports.get(node)));
      environment.put("AITTA_HTTP_PORT", Integer.toString(ports.get(NODES + node)));
      environment.put("AITTA_REDIS_PORT", Integer.toString(ports.get(2 * NODES + node)));
      environment.put("AITTA_SEEDS", "127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1));
      environment.put("AITTA_INITIAL_NODES", Integer.toString(NODES));
      environment.put("AITTA_RANGES", "16");
      environment.put("AITTA_DATA_DIR", folder.resolve("n" + node).toString());
      environment.put("AITTA_LOG_FILE", folder.resolve("log").toString());
      Settings settings = Settings.load(Optional.empty(), environment);
      settings.log().systemProperties().forEach(System::setProperty);
      new Thread(() -> NodeProcess.run(settings, Parts.all(Credentials.NONE))).start();
    }
    String url = "http://127.0.0.1:" + ports.get(NODES);
    for (int i = 0; i < ATTEMPTS; i++) {
      if (run("put", "barn", "rye", "12", "--url", url) == ExitCodes.OK) {
        // A subcommand loads its classes even if it then times out on a busy machine.
        run("get", "barn", "rye", "--url", url);
        run("status", "--url", url);
        String redis = "redis://127.0.0.1:" + ports.get(2 * NODES);
        run("load", "--url", redis, "--warmup", "0s", "--duration", "1s", "--quiet");
        if (arguments.length > 1) {
          run("load", "--url", url, "--connections", "32", "--duration", LOAD_DURATION, "--quiet");
        }
        System.exit(ExitCodes.OK);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
    System.exit(ExitCodes.FAILED);
  }

  /**
   * Runs a subcommand in this process. It bypasses {@link ProcessArguments}, because {@code words}
   * are not the arguments of this process.
   */
  private static int run(String... words) {
    return AittaCommand.commandLine(Console.ofProcess(), words).execute(words);
  }

  private static List<Integer> freePorts(int count) throws IOException {
    List<ServerSocket> open = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      open.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    }
    List<Integer> ports = open.stream().map(ServerSocket::getLocalPort).toList();
    for (ServerSocket socket : open) {
      socket.close();
    }
    return ports;
  }
}
