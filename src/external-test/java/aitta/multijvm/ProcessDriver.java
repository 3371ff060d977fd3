package aitta.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;

import aitta.Installed;
import aitta.cluster.ChildProcesses;
import aitta.cluster.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Drives a client in another process. Each line of its input and output has the number of a
 * request, a space and a JSON document.
 */
final class ProcessDriver implements ClientDriver {
  private static final String DRIVERS = "src/external-test/resources/aitta/multijvm/";

  private final Process process;
  private final Writer input;
  private final List<CompletableFuture<Response>> responses = new ArrayList<>();

  static ProcessDriver python(Settings settings) throws IOException {
    Installed.requireFile(Path.of("/usr/lib/python3/dist-packages/urllib3"), "python3-urllib3");
    return new ProcessDriver(settings, "/usr/bin/python3", "driver.py");
  }

  static ProcessDriver javaScript(Settings settings) throws IOException {
    Installed.requireProgram("node", "npm");
    return new ProcessDriver(settings, "node", "driver.mjs");
  }

  private ProcessDriver(Settings settings, String program, String driver) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(program, DRIVERS + driver, "" + settings.deadline().toSeconds());
    builder
        .environment()
        .putAll(
            Map.of(
                "AITTA_URL", String.join(",", settings.urls()),
                "AITTA_TOKEN", settings.token(),
                "AITTA_TLS_CA", settings.authorities().toString(),
                "NODE_EXTRA_CA_CERTS", settings.authorities().toString(),
                "PYTHONPATH", "src/clients/python",
                "PYTHONDONTWRITEBYTECODE", "1"));
    process = ChildProcesses.start(builder.redirectError(ProcessBuilder.Redirect.INHERIT));
    input = process.outputWriter(UTF_8);
    Thread reading = new Thread(this::readResponses, driver);
    reading.setDaemon(true);
    reading.start();
  }

  @Override
  public CompletableFuture<Response> start(Request request) {
    CompletableFuture<Response> response = new CompletableFuture<>();
    synchronized (input) {
      try {
        input.write(register(response) + " " + Reply.JSON.writeValueAsString(request) + "\n");
        input.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return response;
  }

  private synchronized int register(CompletableFuture<Response> response) {
    responses.add(response);
    return responses.size() - 1;
  }

  private void readResponses() {
    IOException end = new IOException("the driver has exited; see its error output");
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        String[] parts = line.split(" ", 2);
        Response response = Reply.JSON.readValue(parts[1], Response.class);
        synchronized (this) {
          responses.get(Integer.parseInt(parts[0])).complete(response);
        }
      }
    } catch (IOException e) {
      end = e;
    }
    synchronized (this) {
      for (CompletableFuture<Response> response : responses) {
        response.completeExceptionally(end);
      }
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
  }
}
