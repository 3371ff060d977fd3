package aitta.server.backup.storage;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Aborts a request if the store accepts none of its body for a while. The JDK's sockets have a
 * timeout only for reads, so a store that has stopped reading would block an upload forever.
 */
record WriteTimeoutClient(SdkHttpClient client, Duration timeout) implements SdkHttpClient {
  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return request
        .contentStreamProvider()
        .<ExecutableHttpRequest>map(body -> new WatchedRequest(request, body))
        .orElseGet(() -> client.prepareRequest(request));
  }

  @Override
  public void close() {
    client.close();
  }

  private final class WatchedRequest implements ExecutableHttpRequest {
    private final ExecutableHttpRequest request;
    private volatile long progressNanos;
    private volatile boolean isWriting;
    private volatile boolean hasTimedOut;

    WatchedRequest(HttpExecuteRequest original, ContentStreamProvider body) {
      request =
          client.prepareRequest(
              HttpExecuteRequest.builder()
                  .request(original.httpRequest())
                  .contentStreamProvider(() -> watch(body.newStream()))
                  .build());
    }

    /** The client reads more of the body only after it has written what it read before. */
    private InputStream watch(InputStream body) {
      progressNanos = System.nanoTime();
      isWriting = true;
      check();
      return new FilterInputStream(body) {
        @Override
        public int read(byte[] bytes, int offset, int max) throws IOException {
          int count = super.read(bytes, offset, max);
          progressNanos = System.nanoTime();
          return count;
        }
      };
    }

    private void check() {
      if (!isWriting) {
        return;
      }
      long left = progressNanos + timeout.toNanos() - System.nanoTime();
      if (left > 0) {
        CompletableFuture.delayedExecutor(left, TimeUnit.NANOSECONDS).execute(this::check);
      } else {
        hasTimedOut = true;
        request.abort();
      }
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      try {
        return request.call();
      } catch (IOException | RuntimeException e) {
        if (hasTimedOut) {
          throw new SocketTimeoutException("the store stopped in the middle of the request");
        }
        throw e;
      } finally {
        isWriting = false;
      }
    }

    @Override
    public void abort() {
      request.abort();
    }
  }
}
