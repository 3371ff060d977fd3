package aitta.multijvm;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.ShellBlock;
import aitta.api.text.Json;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import aitta.cluster.TestNetwork;
import aitta.multijvm.ReplayedImage.Container;
import aitta.multijvm.ReplayedImage.Mount;
import aitta.multijvm.ReplayedImage.Running;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * Renders the Compose file and the Kubernetes manifests with their own tools, and follows
 * containers.md with real nodes. The test takes the place of the orchestrator: it provides the
 * volumes, secrets and host names that the rendered files ask for.
 */
@AcceptanceTest
@Tag("external")
class ContainersIT {
  private static final String PEERS = ".aitta-peers.default.svc.cluster.local";

  @TempDir static Path imageFolder;
  private static ReplayedImage image;

  @TempDir Path folder;
  private TestNetwork network;
  private final List<Running> nodes = new ArrayList<>();

  @BeforeAll
  static void buildImage() throws Exception {
    Installed.requireProgram("curl", "curl");
    Installed.requireProgram("openssl", "openssl");
    Installed.requireRecentProgram("docker-compose");
    Installed.requireRecentProgram("kubectl");
    image = new ReplayedImage(imageFolder, ReplayedImage.ClassArchive.COPIED_FROM_BUILD);
  }

  @BeforeEach
  void openNetwork() {
    network = TestNetwork.open(6);
  }

  @AfterEach
  void stopNodes() throws InterruptedException {
    for (Running node : nodes) {
      node.process().destroyForcibly().waitFor();
    }
    network.close();
  }

  /** The stage {@code release} of {@code .ci/run} checks the same outside an image. */
  @Test
  @Tag("endurance")
  void imageBuildCreatesTheClassArchiveWithoutALocale() throws Exception {
    ReplayedImage complete = new ReplayedImage(folder, ReplayedImage.ClassArchive.CREATED_IN_IMAGE);
    assertThat(complete.file("/opt/aitta/aitta.jsa")).isNotEmptyFile();
  }

  @Test
  void composeClusterRestoresADeletedBucket() throws Exception {
    String rendered =
        shell("docker-compose -f docker/compose.yaml --profile '*' config --format json");
    JsonNode services = Json.MAPPER.readTree(rendered).path("services");
    assertThat(services.findValues("build")).hasSize(1);
    assertThat(services.at("/n1/ports").findValuesAsText("published"))
        .containsExactly("8080", "6379");
    List<String> names = List.of("n1", "n2", "n3", "n4", "n5");
    writeHosts(names);
    List<Container> containers = new ArrayList<>();
    for (String name : names) {
      containers.add(service(services.path(name), containers.size()));
      nodes.add(
          image.start(
              containers.get(nodes.size()), withTestLimits(image.command(List.of(), List.of()))));
    }
    for (int i = 0; i < names.size(); i++) {
      awaitHealthy(containers.get(i), nodes.get(i));
    }
    Container first = containers.get(0);
    assertThat(exec(first, "aitta status")).contains(names);
    try (Socket redis = new Socket(network.address(0), services.at("/n1/ports/1/target").asInt())) {
      redis.getOutputStream().write("*1\r\n$4\r\nPING\r\n".getBytes(US_ASCII));
      assertThat(redis.getInputStream().readNBytes(5)).asString(US_ASCII).isEqualTo("+PONG");
    }

    backUpAndDeleteCarts(first);
    JsonNode restore = services.path("restore");
    List<String> arguments = List.of("/backups/monday", "--bucket", "carts");
    image
        .start(
            service(restore, 5),
            image.command(texts(restore.path("entrypoint")), patient(arguments)))
        .succeed();
    assertThat(exec(first, "aitta get carts anna")).isEqualTo("rye");
  }

  @Test
  void composeFileForTestsStartsOneNode() throws Exception {
    TestingPageIT.extract(folder);
    String rendered = shell("docker-compose -f " + folder + "/compose.yaml config --format json");
    JsonNode service = Json.MAPPER.readTree(rendered).at("/services/aitta");
    writeHosts(List.of("aitta"));
    Container container = service(service, 0);
    nodes.add(image.start(container, withTestLimits(image.command(List.of(), List.of()))));
    awaitHealthy(container, nodes.get(0));

    String url = " --url=http://aitta:" + service.at("/ports/0/target");
    exec(container, "aitta put carts anna rye" + url);
    assertThat(exec(container, "aitta get carts anna" + url)).isEqualTo("rye");
  }

  @Test
  void kubernetesClusterRestoresADeletedBucketAndScalesUpAndDown() throws Exception {
    JsonNode set = only("StatefulSet", shell("kubectl kustomize docker/kubernetes-example"));
    JsonNode job = only("Job", shell("kubectl kustomize docker/kubernetes-example/restore"));
    assertThat(job.findValue("image")).isEqualTo(set.findValue("image"));
    createSecrets();
    JsonNode claim =
        only(
            "PersistentVolumeClaim",
            Files.readString(Path.of("docker/kubernetes-example/backups.yaml")));
    shell("install -d -g 10001 -m 2770 " + folder.resolve(claim.at("/metadata/name").asText()));
    writeHosts(
        List.of(
            "aitta-0" + PEERS + " aitta.default.svc",
            "aitta-1" + PEERS,
            "aitta-2" + PEERS,
            "aitta-3" + PEERS));
    List<Container> pods = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      pods.add(pod(set, "aitta-" + i, i));
    }
    nodes.add(image.start(pods.get(0), withTestLimits(command(set))));
    // The preStop hook must not wait for a cluster that has never formed.
    image.start(pods.get(0), texts(set.findValue("preStop").at("/exec/command"))).succeed();
    for (int i = 1; i < 3; i++) {
      nodes.add(image.start(pods.get(i), withTestLimits(command(set))));
    }
    for (int i = 0; i < 3; i++) {
      awaitHealthy(pods.get(i), nodes.get(i));
    }
    Container first = pods.get(0);
    assertThat(exec(first, "aitta status")).contains("aitta-0", "aitta-1", "aitta-2");

    backUpAndDeleteCarts(first);
    image.start(pod(job, "aitta-restore", 5), patient(command(job))).succeed();

    nodes.add(image.start(pods.get(3), withTestLimits(command(set))));
    awaitHealthy(pods.get(3), nodes.get(3));
    await().until(() -> exec(first, "aitta status").contains("aitta-3"));
    exec(first, "aitta leave aitta-3");
    nodes.get(3).succeed();
    // Kubernetes restarts the container until the operator decreases the number of replicas.
    nodes.add(image.start(pods.get(3), withTestLimits(command(set))));
    assertThat(nodes.get(4).succeed()).contains("does not rejoin");
    assertThat(exec(first, "aitta status")).doesNotContain("aitta-3");
    assertThat(exec(first, "aitta get carts anna")).isEqualTo("rye");

    String rendered = shell("kubectl kustomize docker/kubernetes-example/mark-restored");
    JsonNode marker = only("Job", rendered.replace("data-aitta-0", "data-aitta-3"));
    assertThat(marker.findValue("image")).isEqualTo(set.findValue("image"));
    assertThat(image.start(pod(marker, "aitta-mark-restored", 5), command(marker)).succeed())
        .contains("node aitta-3 as restored");
  }

  @Test
  void composeFileForABucketReplacesTheSharedVolume() throws Exception {
    String rendered =
        shell(
            "AITTA_BACKUP_DIR=s3://barn/farm AWS_ACCESS_KEY_ID=id docker-compose"
                + " -f docker/compose.yaml -f docker/compose.s3.yaml --profile '*' config --format json");
    JsonNode services = Json.MAPPER.readTree(rendered).path("services");

    for (String name : List.of("n1", "n2", "n3", "n4", "n5", "restore")) {
      JsonNode service = services.path(name);
      assertThat(service.at("/environment/AITTA_BACKUP_DIR").asText()).isEqualTo("s3://barn/farm");
      assertThat(service.at("/environment/AWS_ACCESS_KEY_ID").asText()).isEqualTo("id");
      assertThat(service.path("volumes").findValuesAsText("source"))
          .isEqualTo(name.equals("restore") ? List.of() : List.of(name));
    }
    assertThat(services.at("/n2/environment/AITTA_NODE_ID").asText()).isEqualTo("n2");
  }

  @Test
  void kubernetesComponentsAddABucketARedisPortAndAMonitor() throws Exception {
    Path copy = folder.resolve("kubernetes-example");
    shell("cp -r docker/kubernetes docker/kubernetes-example " + folder);
    shell(
        "cd %s; sed -i 's/# - /- /' kustomization.yaml restore/kustomization.yaml".formatted(copy));
    String rendered = shell("kubectl kustomize " + copy);
    JsonNode set = only("StatefulSet", rendered);
    assertThat(only("PodMonitor", rendered).at("/spec/selector"))
        .isEqualTo(set.at("/spec/selector"));
    assertThat(only("NetworkPolicy", rendered).at("/spec/ingress/0").findValuesAsText("port"))
        .containsExactly("8080", "7626", "6379");
    JsonNode job = only("Job", shell("kubectl kustomize " + copy.resolve("restore")));

    for (JsonNode workload : List.of(set, job)) {
      JsonNode pod = workload.at("/spec/template/spec");
      assertThat(pod.findValuesAsText("name")).contains("tmp", "tls").doesNotContain("backups");
      assertThat(pod.at("/containers/0/envFrom/0/secretRef/name").asText()).isEqualTo("aitta-s3");
    }
    createSecrets();
    Files.writeString(
        Files.createDirectory(folder.resolve("aitta-s3")).resolve("AITTA_BACKUP_DIR"),
        "s3://barn/farm");
    assertThat(environment(set.at("/spec/template/spec"), "aitta-0"))
        .containsEntry("AITTA_BACKUP_DIR", "s3://barn/farm")
        .containsEntry("AITTA_REDIS_PORT", "6379")
        .containsEntry("AITTA_HOST", "aitta-0" + PEERS);
  }

  private static void backUpAndDeleteCarts(Container node) throws Exception {
    exec(node, "aitta put carts anna rye");
    exec(node, "aitta backup monday");
    exec(node, "aitta bucket delete-keys carts --all");
  }

  // Docker Compose

  private Container service(JsonNode service, int host) throws IOException {
    assertThat(service.path("image").asText()).isEqualTo("aitta");
    assertThat(service.path("pull_policy").asText()).isEqualTo("never");
    Map<String, String> environment = new HashMap<>();
    service
        .path("environment")
        .properties()
        .forEach(one -> environment.put(one.getKey(), one.getValue().asText()));
    List<Mount> mounts = new ArrayList<>(List.of(hosts(), limits()));
    shell("install -d -m 1777 " + folder.resolve("tmp-" + host));
    mounts.add(new Mount(folder.resolve("tmp-" + host), "/tmp", false));
    for (JsonNode volume : service.path("volumes")) {
      Path source = folder.resolve(volume.path("source").asText());
      String target = volume.path("target").asText();
      if (!Files.exists(source)) {
        // Docker initializes a new volume from the image's directory, including its owner.
        shell("cp -a " + image.file(target) + " " + source);
      }
      mounts.add(new Mount(source, target, volume.path("read_only").asBoolean()));
    }
    return new Container(network.runIn(host), image.user(), environment, mounts);
  }

  // Kubernetes

  /** Runs the documented commands. Each Kubernetes secret becomes a directory with its name. */
  private void createSecrets() throws IOException {
    String kubectl =
        """
        kubectl() {
          name=$4; shift 4; mkdir $name
          for option; do install -g 10001 -m 440 "${option#--from-file=}" $name; done
        }
        """;
    String aitta = "aitta() { '%s' \"$@\"; }\n".formatted(image.file("/opt/aitta/aitta"));
    String containers = Files.readString(Path.of("src/site/markdown/containers.md"));
    StringBuilder script = new StringBuilder("cd " + folder + "\n" + kubectl + aitta);
    script.append(containers.replaceFirst("(?s).*(names='.*?)```.*", "$1"));
    for (ShellBlock block : ShellBlock.of(Path.of("src/site/markdown/security.md"))) {
      if (block.commands().startsWith("openssl")) {
        script.append(block.commands());
      }
    }
    shell(script + containers.replaceFirst("(?s).*(aitta secret --file.*?)```.*", "$1"));
  }

  private Container pod(JsonNode workload, String name, int host) throws IOException {
    JsonNode pod = workload.at("/spec/template/spec");
    Map<String, Path> volumes = new HashMap<>();
    for (JsonNode volume : pod.path("volumes")) {
      String existing =
          volume
              .at("/secret/secretName")
              .asText(volume.at("/persistentVolumeClaim/claimName").asText());
      Path source = folder.resolve(existing);
      if (volume.has("emptyDir")) {
        source = folder.resolve(volume.path("name").asText() + "-" + name);
        shell("install -d -m 777 " + source);
      } else if (volume.has("secret") && !volume.path("secret").has("defaultMode")) {
        source = folder.resolve(existing + "-" + name);
        shell("cp -r %s %s; chmod 644 %2$s/*".formatted(folder.resolve(existing), source));
      }
      volumes.put(volume.path("name").asText(), source);
    }
    for (JsonNode claim : workload.at("/spec/volumeClaimTemplates")) {
      String volume = claim.at("/metadata/name").asText();
      volumes.put(volume, folder.resolve(volume + "-" + name));
      shell(
          "install -d -m 2775 -g "
              + pod.at("/securityContext/fsGroup")
              + " "
              + volumes.get(volume));
    }
    List<Mount> mounts = new ArrayList<>(List.of(hosts(), limits()));
    for (JsonNode mount : pod.at("/containers/0/volumeMounts")) {
      mounts.add(
          new Mount(
              volumes.get(mount.path("name").asText()),
              mount.path("mountPath").asText(),
              mount.path("readOnly").asBoolean()));
    }
    String user =
        pod.at("/securityContext/runAsUser") + ":" + pod.at("/securityContext/runAsGroup");
    return new Container(network.runIn(host), user, environment(pod, name), mounts);
  }

  private Map<String, String> environment(JsonNode pod, String name) throws IOException {
    Map<String, String> fields = Map.of("metadata.name", name, "metadata.namespace", "default");
    Map<String, String> environment = new HashMap<>();
    for (JsonNode variable : pod.at("/containers/0/env")) {
      String value = variable.path("value").asText();
      for (Map.Entry<String, String> earlier : environment.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      JsonNode secret = variable.at("/valueFrom/secretKeyRef");
      if (secret.isObject()) {
        value =
            Files.readString(
                folder.resolve(secret.path("name").asText()).resolve(secret.path("key").asText()));
      }
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      environment.put(variable.path("name").asText(), fields.getOrDefault(field, value));
    }
    return environment;
  }

  private static List<String> command(JsonNode workload) {
    JsonNode container = workload.at("/spec/template/spec/containers/0");
    return image.command(texts(container.path("command")), texts(container.path("args")));
  }

  private static JsonNode only(String kind, String manifests) {
    List<JsonNode> objects = new ArrayList<>();
    new Yaml().loadAll(manifests).forEach(one -> objects.add(Json.MAPPER.valueToTree(one)));
    objects.removeIf(object -> !object.path("kind").asText().equals(kind));
    assertThat(objects).as(kind).hasSize(1);
    return objects.get(0);
  }

  // Both orchestrators

  /** Writes the hosts file that stands in for DNS. Element i has the names of host i. */
  private void writeHosts(List<String> names) throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    for (int i = 0; i < names.size(); i++) {
      hosts.append(network.address(i)).append(' ').append(names.get(i)).append('\n');
    }
    Files.writeString(hosts().source(), hosts);
  }

  private Mount hosts() {
    return new Mount(folder.resolve("hosts"), "/etc/hosts", true);
  }

  private Mount limits() throws IOException {
    Path source = folder.resolve("limits");
    if (!Files.exists(source)) {
      Files.writeString(Files.createDirectory(source).resolve("node.conf"), TestLimits.NODE_CONFIG);
      shell("chmod -R a+rX " + source);
    }
    return new Mount(source, "/limits", true);
  }

  private static List<String> withTestLimits(List<String> node) {
    return Stream.concat(node.stream(), Stream.of("--config", "/limits/node.conf")).toList();
  }

  private static List<String> patient(List<String> subcommand) {
    return Stream.concat(subcommand.stream(), TestClients.OPTIONS.stream()).toList();
  }

  private static void awaitHealthy(Container container, Running node) {
    await()
        .pollInterval(Duration.ofSeconds(1))
        .failFast(
            () -> assertThat(node.process().isAlive()).as(Files.readString(node.log())).isTrue())
        .untilAsserted(() ->
            assertThat(image.start(container, image.healthCheck()).process().waitFor())
                .as(Files.readString(node.log()))
                .isZero());
  }

  /** Runs a subcommand in a container and returns its output. */
  private static String exec(Container container, String command) throws Exception {
    return image.start(container, patient(List.of(command.split(" ")))).succeed();
  }

  private static String shell(String script) throws IOException {
    Path output = Files.createTempFile(imageFolder, "shell", ".log");
    ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script);
    try {
      builder.redirectErrorStream(true).redirectOutput(output.toFile());
      return new Running(ChildProcesses.start(builder), output).succeed();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("the test was interrupted while it ran " + script, e);
    }
  }

  private static List<String> texts(JsonNode array) {
    return array.valueStream().map(JsonNode::asText).toList();
  }
}
