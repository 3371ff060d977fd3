package aitta.server.backup.storage;

import static aitta.server.backup.storage.BackupStorageContractTest.PART;
import static aitta.server.backup.storage.BackupStorageContractTest.random;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.backup.SavedNode;
import aitta.server.support.config.BackupLocation.Bucket;
import aitta.server.support.security.TestAuthority;
import aitta.testing.Background;
import aitta.testing.TestLimits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** Tests the bucket storage against a server that misbehaves in ways that a real store can. */
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BucketFailuresTest {

  private static final Duration SHORT = Duration.ofMillis(200);
  private static final AwsCredentialsProvider CREDENTIALS =
      () -> AwsSessionCredentials.create("hidden-id", "hidden-secret", "hidden-token");

  /** Responds to a request, whose head is given in lower case. */
  private interface Responder {
    void respond(String head, OutputStream out) throws IOException;
  }

  @TempDir Path scratch;
  private ServerSocket server;

  @BeforeEach
  void listen() throws IOException {
    server = new ServerSocket();
    server.setReceiveBufferSize(4096);
    server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  @AfterEach
  void close() throws IOException {
    server.close();
  }

  private BackupStorage storage(Duration timeout, AwsCredentialsProvider credentials) {
    URI endpoint = URI.create("http://127.0.0.1:" + server.getLocalPort());
    S3Connection connection =
        new S3Connection(timeout, new S3Connection.Target(endpoint, credentials));
    return new BucketStorage(new Bucket("barn", "a/"), connection, new OpenUploads(), scratch);
  }

  /** Serves one request per connection until the test ends. */
  private BackupStorage serve(Responder responder) {
    Thread thread =
        new Thread(() -> {
          while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
              BufferedReader in =
                  new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
              List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
              String text = String.join("\n", head).toLowerCase(Locale.ROOT);
              long body =
                  Long.parseLong(text.replaceFirst("(?s).*content-length: (\\d+).*|.*", "0$1"));
              assertThat(in.skip(body)).isEqualTo(body);
              responder.respond(text, socket.getOutputStream());
            } catch (IOException | UncheckedIOException e) {
              // The client has given up, or the test has ended.
            }
          }
        });
    thread.setDaemon(true);
    thread.start();
    return storage(TestLimits.WAIT, CREDENTIALS);
  }

  private static void writeHead(OutputStream out, int status, long length) throws IOException {
    String head = "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %d\r\n\r\n";
    out.write(head.formatted(status, length).getBytes(US_ASCII));
  }

  private static void refuse(OutputStream out, int status, String code, String message)
      throws IOException {
    String body = "<Error><Code>%s</Code><Message>%s</Message></Error>".formatted(code, message);
    writeHead(out, status, body.length());
    out.write(body.getBytes(US_ASCII));
  }

  @Test
  void oneTimeBackupOutlastsAnOutageOfTheStore(@TempDir Path home) throws IOException {
    AtomicInteger uploads = new AtomicInteger();
    BackupStorage storage =
        serve((head, out) -> {
          if (head.startsWith("get")) {
            byte[] empty = "<ListBucketResult/>".getBytes(US_ASCII);
            writeHead(out, 200, empty.length);
            out.write(empty);
          } else if (uploads.incrementAndGet() > 4) { // The first four attempts get no response.
            writeHead(out, 200, 0);
          }
        });
    try (SavedNode node = new SavedNode(home, storage, "n1", Clock.systemUTC())) {
      node.save("monday", "n1");
    }
    assertThat(uploads).hasValue(5);
  }

  @Test
  void refusalIsExplainedWithoutTheCredentialsThatTheStoreRepeats() {
    BackupStorage storage =
        serve((head, out) -> refuse(out, 403, "Denied", "hidden-id hidden-secret hidden-token"));

    assertThatThrownBy(storage::list)
        .isInstanceOf(StorageFailedException.class)
        .hasMessageContainingAll("s3://barn/a", "403", "Denied", "check the credentials")
        .hasMessageNotContaining("hidden")
        .hasNoCause();
  }

  @Test
  void credentialsThatAreInvalidInAHeaderOrMissingAreNotRepeated() {
    AwsCredentialsProvider invalid =
        () -> AwsSessionCredentials.create("hidden-id", "hidden-secret", "hid\nzzz");
    AwsCredentialsProvider missing =
        () -> {
          throw new IllegalStateException("line 3 is invalid: hid den");
        };

    assertThatThrownBy(storage(TestLimits.WAIT, invalid)::list).hasMessageNotContaining("zzz");
    assertThatThrownBy(storage(TestLimits.WAIT, missing)::list)
        .hasMessageContaining("AWS_ACCESS_KEY_ID")
        .hasMessageNotContaining("hid den");
  }

  @Test
  void malformedVariablesOfTheSdkAreNamedWithoutTheirValues() {
    assertThat(S3Connection.adviceOnVariables(Map.of("AWS_REGION", "eu", "OTHER", "'a'")))
        .isEmpty();
    assertThat(S3Connection.adviceOnVariables(Map.of("AWS_SECRET_ACCESS_KEY", "\"hidden\"")))
        .isEqualTo("; remove the quotes or whitespace around the value of AWS_SECRET_ACCESS_KEY");
    assertThat(S3Connection.adviceOnVariables(Map.of("AWS_ENDPOINT_URL", "http://store\r")))
        .endsWith("AWS_ENDPOINT_URL");
  }

  @Test
  void missingBucketIsNotMistakenForAMissingFile() {
    BackupStorage storage = serve((head, out) -> refuse(out, 404, "NoSuchBucket", "none"));

    assertThatThrownBy(() -> storage.tail("file", 16))
        .isInstanceOf(StorageFailedException.class)
        .hasMessageContaining("create the bucket");
  }

  @Test
  void downloadResumesWhereItsConnectionBroke() throws IOException {
    byte[] content = random(10_000);
    BackupStorage storage =
        serve((head, out) -> {
          int from = Integer.parseInt(head.replaceFirst("(?s).*bytes=(\\d+)-.*|.*", "0$1"));
          writeHead(out, from == 0 ? 200 : 206, content.length - from);
          out.write(content, from, Math.min(1_500, content.length - from));
        });

    try (InputStream file = storage.read("file")) {
      assertThat(file.readAllBytes()).isEqualTo(content);
    }
  }

  @Test
  void downloadFailsIfItCannotBeResumed() throws IOException {
    BackupStorage storage =
        serve((head, out) -> {
          writeHead(out, 200, 100); // The server ignores the range.
          out.write(new byte[50]);
        });

    try (InputStream file = storage.read("file")) {
      assertThatThrownBy(file::readAllBytes).isInstanceOf(StorageFailedException.class);
    }
  }

  @Test
  void requestToAStoreThatNeverRespondsFails() {
    assertThatThrownBy(storage(SHORT, CREDENTIALS)::list)
        .isInstanceOf(StorageFailedException.class)
        .hasMessageContainingAll("127.0.0.1:" + server.getLocalPort(), "check that the store");
  }

  /**
   * The part exceeds the socket buffers, so the write blocks, and no timeout of the JDK applies.
   */
  @Test
  void uploadToAStoreThatNeverReadsFails() throws IOException {
    try (BackupStorage.NewFile file = storage(SHORT, CREDENTIALS).create("file")) {
      file.write(random(PART));
      assertThatThrownBy(file::commit)
          .isInstanceOf(StorageFailedException.class)
          .hasMessageContaining("stopped in the middle");
    }
    assertThat(scratch).isEmptyDirectory();
  }

  @Test
  void tlsSocketCanBeClosedWhileAWriteIsBlocked(@TempDir Path keys) throws Exception {
    TestAuthority authority = new TestAuthority(keys, "barn");
    SSLContext tls = authority.client(authority.issue("store"));
    Socket plain = new Socket(server.getInetAddress(), server.getLocalPort());
    Socket client =
        new AbortableTlsSockets(tls.getSocketFactory()).createSocket(plain, "store", 1, true);
    CompletableFuture<Void> writer =
        Background.run(() -> {
          try {
            client.getOutputStream().write(new byte[32 << 20]);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
    try (SSLSocket store =
        (SSLSocket) tls.getSocketFactory().createSocket(server.accept(), null, true)) {
      assertThat(store.getInputStream().read()).isZero();

      client.close();

      assertThatThrownBy(writer::join).hasRootCauseInstanceOf(IOException.class);
    }
  }

  @Test
  void partsAreWithinTheLimitsOfS3AndHoldTerabytes() {
    assertThat(Upload.sizeOfPart(0)).isGreaterThanOrEqualTo(5L << 20);
    assertThat(Upload.sizeOfPart(Upload.MAX_PARTS - 1)).isLessThanOrEqualTo(5L << 30);
    assertThat(IntStream.range(0, Upload.MAX_PARTS).mapToLong(Upload::sizeOfPart).sum())
        .isGreaterThan(5L << 40);
    assertThat(IntStream.range(0, 1_000).mapToLong(Upload::sizeOfPart).sum())
        .as("the largest file in a store that allows only 1,000 parts")
        .isGreaterThan(499L << 30);
  }
}
