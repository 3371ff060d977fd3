package aitta.server.backup.storage;

import aitta.api.text.EnvironmentValues;
import aitta.server.support.config.BackupLocation;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.apache.commons.io.function.IOFunction;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Sends requests to an object store, and turns their failures into messages for the operator. The
 * endpoint, the region and the credentials come from the standard sources of the AWS SDK, such as
 * the variables {@code AWS_ENDPOINT_URL}, {@code AWS_REGION} and {@code AWS_ACCESS_KEY_ID}.
 *
 * <p>The first request creates the SDK's client, so that neither the time that this takes nor a
 * wrong setting affects the start of a node. By default, the SDK sends each request up to three
 * times. This class is thread-safe.
 */
final class S3Connection {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_REASON_LENGTH = 300;

  /** A store and its credentials, which replace the SDK's standard sources. */
  record Target(URI endpoint, AwsCredentialsProvider credentials) {}

  private final Duration timeout;
  private final Supplier<RetryStrategy> retries;
  private final @Nullable Target target;
  private @Nullable S3Client client; // This object's monitor guards it.
  private volatile String store = "the object store";
  private volatile List<String> secrets = List.of(); // The credentials of the latest request.

  S3Connection() {
    this(DEFAULT_TIMEOUT, null);
  }

  /**
   * Creates a connection without contacting the store.
   *
   * @param timeout how long the store may be silent
   */
  S3Connection(Duration timeout, @Nullable Target target) {
    this(timeout, target, AwsRetryStrategy::standardRetryStrategy);
  }

  private S3Connection(Duration timeout, @Nullable Target target, Supplier<RetryStrategy> retries) {
    this.timeout = timeout;
    this.target = target;
    this.retries = retries;
  }

  /** Returns a connection that sends each request up to 12 times, with 65 s of pauses in all. */
  S3Connection withLongRetries() {
    BackoffStrategy pauses =
        BackoffStrategy.exponentialDelayWithoutJitter(
            Duration.ofMillis(250), Duration.ofSeconds(10));
    return new S3Connection(
        timeout,
        target,
        () ->
            AwsRetryStrategy.standardRetryStrategy().toBuilder()
                .maxAttempts(12)
                .backoffStrategy(pauses)
                .throttlingBackoffStrategy(pauses)
                .circuitBreakerEnabled(false)
                .build());
  }

  /**
   * Sends a request and waits for its response.
   *
   * @param action completes the words "cannot ...", such as {@code read}
   * @param subject the URL of the object or folder
   * @throws NoSuchFileException if the object does not exist
   * @throws StorageFailedException after any other failure. It has no cause, because the messages
   *     of the SDK and of the store can contain credentials
   */
  <T> T send(String action, String subject, IOFunction<S3Client, T> request) throws IOException {
    try {
      return request.apply(client());
    } catch (NoSuchKeyException e) {
      throw new NoSuchFileException(subject);
    } catch (IOException | RuntimeException e) {
      throw failure(action, subject, e);
    }
  }

  StorageFailedException failure(String action, String subject, Exception cause) {
    return new StorageFailedException(
        "cannot "
            + action
            + " "
            + subject
            + ": "
            + explain(cause)
            + adviceOnVariables(System.getenv()));
  }

  /**
   * Names the SDK's variables that have quotes or whitespace around their values. They are not
   * refused in advance, because a store that reads the same environment file expects the quotes in
   * its secret.
   */
  static String adviceOnVariables(Map<String, String> environment) {
    String names =
        environment.entrySet().stream()
            .filter(one -> one.getKey().startsWith("AWS_"))
            .filter(one ->
                EnvironmentValues.isQuoted(one.getValue())
                    || !one.getValue().equals(one.getValue().strip()))
            .map(Map.Entry::getKey)
            .sorted()
            .collect(Collectors.joining(", "));
    return names.isEmpty() ? "" : "; remove the quotes or whitespace around the value of " + names;
  }

  private String explain(Exception failure) {
    if (failure instanceof S3Exception refusal) {
      String code = refusal.awsErrorDetails().errorCode();
      String message = refusal.awsErrorDetails().errorMessage();
      return "%s responded with status %d%s%s"
          .formatted(
              store,
              refusal.statusCode(),
              code == null
                  ? ""
                  : " (" + clean(message == null ? code : code + ": " + message) + ")",
              advice(refusal.statusCode(), code));
    }
    Throwable root = failure;
    String advice = "check that the store is running, and check AWS_ENDPOINT_URL";
    while (root.getCause() != null) {
      root = root.getCause();
      if (root instanceof CertificateException) {
        advice = "check the store's certificate, and add a private authority to the trust store";
      }
    }
    if (root instanceof NoCredentials) {
      return String.valueOf(root.getMessage());
    }
    return "the request to %s failed (%s); %s"
        .formatted(
            store, clean(root.getClass().getSimpleName() + ": " + root.getMessage()), advice);
  }

  private static String advice(int status, @Nullable String code) {
    if ("NoSuchBucket".equals(code)) {
      return "; create the bucket";
    }
    return switch (status) {
      case 301, 307, 400 -> "; check AWS_REGION and AWS_ENDPOINT_URL";
      case 401, 403 -> "; check the credentials and their permissions";
      default -> "";
    };
  }

  /** Removes credentials from the text of another program, and makes it one short line. */
  private String clean(String text) {
    String line = text;
    for (String secret : secrets) {
      line = line.replace(secret, "...");
    }
    line = BackupLocation.withoutCredentials(line).replaceAll("\\s+", " ");
    return line.length() <= MAX_REASON_LENGTH ? line : line.substring(0, MAX_REASON_LENGTH) + "...";
  }

  private synchronized S3Client client() throws IOException {
    if (client == null) {
      S3ClientBuilder builder = builder();
      Optional<URI> endpoint;
      try (S3Client probe = builder.build()) {
        endpoint = probe.serviceClientConfiguration().endpointOverride();
      }
      store = endpoint.map(S3Connection::describe).orElse("Amazon S3");
      // Most other stores have no host name per bucket.
      client = builder.forcePathStyle(endpoint.isPresent()).build();
    }
    return client;
  }

  private static String describe(URI endpoint) {
    return BackupLocation.withoutCredentials(endpoint.toString());
  }

  private S3ClientBuilder builder() throws IOException {
    SSLSocketFactory sockets;
    try {
      sockets = AbortableTlsSockets.trustingSystemAuthorities();
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    AwsCredentialsProvider source =
        target == null ? DefaultCredentialsProvider.builder().build() : target.credentials();
    return S3Client.builder()
        .httpClient(
            new WriteTimeoutClient(
                UrlConnectionHttpClient.create(uri -> connect(uri, sockets)), timeout))
        .endpointOverride(target == null ? null : target.endpoint())
        .region(target == null ? region() : Region.US_EAST_1)
        .credentialsProvider(() -> resolve(source))
        // Many stores reject the SDK's newer checksums. Uploads send Content-MD5 instead.
        .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
        .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
        // After "Expect: 100-continue", the JDK discards the body that explains a refusal.
        .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).expectContinueEnabled(false))
        .overrideConfiguration(calls -> calls.retryStrategy(retries.get()));
  }

  private HttpURLConnection connect(URI uri, SSLSocketFactory sockets) {
    try {
      HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
      connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
      connection.setReadTimeout((int) timeout.toMillis());
      if (connection instanceof HttpsURLConnection tls) {
        tls.setSSLSocketFactory(sockets);
      }
      return connection;
    } catch (IOException e) {
      throw SdkClientException.create("the endpoint is invalid", e);
    }
  }

  /** Returns the configured region, or the one that stores without regions expect. */
  private static Region region() {
    try {
      return new DefaultAwsRegionProviderChain().getRegion();
    } catch (SdkClientException e) {
      return Region.US_EAST_1;
    }
  }

  private AwsCredentials resolve(AwsCredentialsProvider source) {
    AwsCredentials found;
    try {
      found = source.resolveCredentials();
    } catch (RuntimeException e) {
      throw new NoCredentials();
    }
    String token = found instanceof AwsSessionCredentials session ? session.sessionToken() : null;
    secrets =
        Stream.of(token, found.secretAccessKey(), found.accessKeyId())
            .filter(Objects::nonNull)
            .toList();
    return found;
  }

  private static final class NoCredentials extends RuntimeException {
    NoCredentials() {
      super(
          "no credentials were found; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or check"
              + " the credentials file or the IAM role");
    }
  }
}
