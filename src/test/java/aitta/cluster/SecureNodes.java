package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.server.support.security.TestAuthority;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** A test cluster that requires tokens and TLS, with helpers for connecting to its nodes. */
public final class SecureNodes implements AutoCloseable {
  public final TestCluster cluster;
  public final TestAuthority authority;
  public final Path tokens;
  public final Path certificate;
  public final Path key;
  private final SSLContext trusting;

  public SecureNodes(TestCluster unstarted, Path folder, Path tokens) {
    this.tokens = tokens;
    authority = new TestAuthority(folder, "farm");
    TestAuthority.Issued first = authority.issue("first");
    certificate = folder.resolve("node-cert.pem");
    key = folder.resolve("node-key.pem");
    installCertificate(first);
    trusting = authority.client(null);

    securityEnvironment().forEach(unstarted::with);
    cluster = unstarted.prepare();
    try {
      cluster.nodes().forEach(TestNode::start);
      cluster.nodes().forEach(this::awaitReady);
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  /** Returns the environment variables that turn on token authentication and TLS. */
  public Map<String, String> securityEnvironment() {
    return Map.of(
        "AITTA_TOKENS_FILE", tokens.toString(),
        "AITTA_TLS_CERT", certificate.toString(),
        "AITTA_TLS_KEY", key.toString(),
        "AITTA_TLS_CA", authority.authorities().toString());
  }

  /**
   * Copies a certificate and then its key to the paths that the nodes watch. The change is not
   * atomic.
   */
  public void installCertificate(TestAuthority.Issued issued) {
    try {
      Files.copy(issued.certificate(), certificate, StandardCopyOption.REPLACE_EXISTING);
      Files.copy(issued.key(), key, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void awaitReady(TestNode node) {
    await(node.id() + " to be ready, see " + node.log())
        .pollInterval(Duration.ofMillis(100))
        .failFast(() -> cluster.nodes().forEach(TestNode::checkIsStarting))
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> ask(node, "GET /health/ready", null).startsWith("HTTP/1.1 200"));
  }

  public String url(int index) {
    return cluster.node(index).url().replace("http:", "https:");
  }

  public AittaClient client(String token) {
    return TestClients.builder()
        .node(url(0))
        .node(url(1))
        .token(token)
        .trust(authority.authorities())
        .build();
  }

  /**
   * Runs an {@code aitta} subcommand in this process, checks its exit code, and returns its output.
   */
  public String run(int expected, String token, String line) {
    CommandLineRun aitta = new CommandLineRun(url(0), url(2));
    String all = line + " --ca " + authority.authorities() + " --token " + token;
    int code = aitta.run(all.split(" "));
    assertThat(code).as(line + ": " + aitta.err()).isEqualTo(expected);
    return aitta.out();
  }

  public int httpPort(TestNode node) {
    return URI.create(node.url()).getPort();
  }

  public int peerPort(TestNode node) {
    return Integer.parseInt(node.peerAddress().split(":")[1]);
  }

  /** Opens a TLS connection to any port of the node. */
  public SSLSocket connect(TestNode node, int port, SSLContext context) throws IOException {
    SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(node.host(), port);
    socket.setSoTimeout(TestLimits.WAIT_MILLIS);
    return socket;
  }

  public SSLSocket connect(TestNode node, int port) throws IOException {
    return connect(node, port, trusting);
  }

  /**
   * Waits until the HTTP and peer ports of every node present this certificate to new connections.
   */
  public void awaitShown(X509Certificate wanted) {
    for (TestNode node : cluster.nodes()) {
      for (int port : new int[] {httpPort(node), peerPort(node)}) {
        await(node + " to show " + wanted.getSubjectX500Principal())

            // The TLS handshake fails while the node still presents an expired certificate.
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> shown(node, port).equals(wanted));
      }
    }
  }

  private X509Certificate shown(TestNode node, int port) throws IOException {
    try (SSLSocket socket = connect(node, port)) {
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  /** Sends one request on a new connection, without retries, and returns the raw response. */
  public String ask(TestNode node, String head, String token) throws IOException {
    try (SSLSocket socket = connect(node, httpPort(node))) {
      String authorization = token == null ? "" : "Authorization: Bearer " + token + "\r\n";
      return exchange(
          socket,
          head + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + authorization + "\r\n");
    }
  }

  /** Like {@link #ask}, but accepts any server certificate, as {@code curl -k} does. */
  public String askWithoutVerification(TestNode node, String head, String token)
      throws IOException, GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, new TrustManager[] {new AnyCertificate()}, null);
    try (SSLSocket socket = connect(node, httpPort(node), context)) {
      return exchange(
          socket,
          head
              + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer "
              + token
              + "\r\n\r\n");
    }
  }

  private static final class AnyCertificate extends X509ExtendedTrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, Socket socket) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, Socket socket) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind, SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind, SSLEngine engine) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String kind) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String kind) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /** Sends the text and returns everything received until the other side closes the connection. */
  public static String exchange(Socket socket, String sent) throws IOException {
    socket.setSoTimeout(TestLimits.WAIT_MILLIS);
    socket.getOutputStream().write(sent.getBytes(StandardCharsets.ISO_8859_1));
    socket.getOutputStream().flush();
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
