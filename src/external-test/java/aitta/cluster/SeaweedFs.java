package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;

/** Runs SeaweedFS with its S3 gateway and one bucket. A restart keeps its ports and its data. */
public final class SeaweedFs implements AutoCloseable {
  public static final String BUCKET = "barn";
  public static final String KEY_ID = "id-of-the-key";
  public static final String SECRET = "secret-of-the-key";
  public static final AwsCredentialsProvider CREDENTIALS =
      () -> AwsBasicCredentials.create(KEY_ID, SECRET);

  private static final List<String> SERVERS = List.of("master", "volume", "filer", "s3");

  private final Path home;
  private final Map<String, Integer> ports = new TreeMap<>(); // By the name of the option.
  private final S3Client client;
  private Process process;

  /** Starts the store, which keeps its files in the directory {@code home}. */
  public SeaweedFs(Path home) throws IOException {
    Installed.requireRecentProgram("weed");
    this.home = home;
    for (String server : SERVERS) {
      ports.put(server + ".port", FreeTestPorts.free());
      ports.put(server + ".port.grpc", FreeTestPorts.free());
    }
    Files.writeString(
        home.resolve("s3.json"),
        """
        {"identities": [{"name": "aitta", "actions": ["Admin", "Read", "Write", "List"],
          "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
        """
            .formatted(KEY_ID, SECRET));
    client =
        S3Client.builder()
            .endpointOverride(endpoint())
            .region(Region.US_EAST_1)
            .forcePathStyle(true)
            .credentialsProvider(CREDENTIALS)
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .build();
    try {
      start();
    } catch (IOException | RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  public URI endpoint() {
    return URI.create("http://127.0.0.1:" + ports.get("s3.port"));
  }

  /** Returns the variables with which a node or the command line reaches this store. */
  public Map<String, String> environment() {
    return Map.of(
        "AWS_ENDPOINT_URL",
        endpoint().toString(),
        "AWS_REGION",
        "us-east-1",
        "AWS_ACCESS_KEY_ID",
        KEY_ID,
        "AWS_SECRET_ACCESS_KEY",
        SECRET);
  }

  /** Starts the store, and waits until it accepts writes. */
  public void start() throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "weed",
                "server",
                "-dir=.",
                "-ip=127.0.0.1",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=256",
                "-volume.max=50",
                "-volume.minFreeSpace=10MiB",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.config=s3.json",
                "-s3.localSocket=s3.sock",
                "-s3.port.iceberg=0"));
    ports.forEach((option, port) -> command.add("-" + option + "=" + port));
    Path log = home.resolve("weed.log");
    process =
        ChildProcesses.start(
            new ProcessBuilder(command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile()));
    await("SeaweedFS to accept writes")
        .pollInterval(Duration.ofMillis(250))
        .ignoreExceptionsInstanceOf(SdkException.class)
        .failFast(() -> assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
        .untilAsserted(() -> {
          if (client.listBuckets().buckets().isEmpty()) {
            client.createBucket(create -> create.bucket(BUCKET));
          }
          client.putObject(
              put -> put.bucket(BUCKET).key("ready"), RequestBody.fromBytes(new byte[4096]));
        });
  }

  /** Sends SIGKILL to the store, and waits for it to exit. */
  public void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }

  public S3Client client() {
    return client;
  }

  /** Returns the keys of the multipart uploads that are neither complete nor aborted. */
  public List<String> openUploads(String prefix) {
    return client
        .listMultipartUploads(list -> list.bucket(BUCKET).prefix(prefix))
        .uploads()
        .stream()
        .map(MultipartUpload::key)
        .toList();
  }

  @Override
  public void close() throws IOException {
    kill();
    client.close();
    for (String server : SERVERS) { // SeaweedFS has no option for the location of these sockets.
      int port = ports.get(server + ".port.grpc");
      Files.deleteIfExists(Path.of("/tmp/seaweedfs-%s-grpc-%d.sock".formatted(server, port)));
    }
  }
}
