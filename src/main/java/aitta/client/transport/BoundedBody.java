package aitta.client.transport;

import java.net.http.HttpHeaders;
import java.net.http.HttpResponse.BodySubscriber;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpResponse.ResponseInfo;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a response body into memory, up to a size limit. If the body exceeds the limit, the
 * connection is closed and the request fails.
 */
final class BoundedBody implements BodySubscriber<byte[]> {
  private final BodySubscriber<byte[]> body = BodySubscribers.ofByteArray();
  private final long announced;
  private final int limit;
  private final Supplier<? extends RuntimeException> refusal;
  private Flow.@Nullable Subscription subscription;
  private long taken;

  /**
   * Creates a subscriber for one response body.
   *
   * @param refusal creates the exception for a body of more than {@code limit} bytes
   */
  BoundedBody(ResponseInfo info, int limit, Supplier<? extends RuntimeException> refusal) {
    this.announced = announced(info.headers());
    this.limit = limit;
    this.refusal = refusal;
  }

  private static long announced(HttpHeaders headers) {
    try {
      return headers.firstValueAsLong("Content-Length").orElse(0);
    } catch (NumberFormatException e) {
      return 0; // The length is unknown, so the limit is checked as bytes arrive.
    }
  }

  @Override
  public CompletionStage<byte[]> getBody() {
    return body.getBody();
  }

  @Override
  public void onSubscribe(Flow.Subscription given) {
    subscription = given;
    body.onSubscribe(given);
    if (announced > limit) {
      refuse();
    }
  }

  @Override
  public void onNext(List<ByteBuffer> buffers) {
    for (ByteBuffer buffer : buffers) {
      taken += buffer.remaining();
    }
    if (taken > limit) {
      refuse();
    } else {
      body.onNext(buffers);
    }
  }

  private void refuse() {
    Objects.requireNonNull(subscription).cancel();
    body.onError(refusal.get());
  }

  @Override
  public void onError(Throwable failure) {
    body.onError(failure);
  }

  @Override
  public void onComplete() {
    body.onComplete();
  }
}
