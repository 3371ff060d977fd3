package aitta.server.frontend.connection;

import java.util.Deque;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.BiFunction;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.BidiFlow;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;

/**
 * Lends running HTTP layers to the connections of a port without TLS, for one request at a time.
 * Materializing a layer creates an actor and many stages, and thousands of idle layers lengthen
 * each garbage collection. With this pool, a client that reconnects costs only a socket.
 *
 * <p>A connection keeps its layer for good unless {@link HttpExchange} shows that the layer is
 * empty. A layer is materialized only if none is idle, so the connection limit also bounds the
 * number of layers. This class is thread-safe.
 */
public final class HttpLayerPool {
  /** Computes the response to a request of a client. The returned stage must not fail. */
  public interface Handler
      extends BiFunction<HttpRequest, ClientConnection, CompletionStage<HttpResponse>> {}

  private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> blueprint;
  private final Handler handler;
  private final Materializer materializer;
  private final Deque<Layer> idle = new ConcurrentLinkedDeque<>();

  /**
   * Creates an empty pool.
   *
   * @param blueprint Pekko's server layer, which must not encrypt, enforce an idle timeout, or
   *     cache confidential headers
   */
  public HttpLayerPool(
      BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> blueprint,
      Handler handler,
      Materializer materializer) {
    this.blueprint = blueprint;
    this.handler = handler;
    this.materializer = materializer;
  }

  /** Attaches a layer to a connection that has input and no layer. Does not block. */
  public void lendTo(ClientConnection client) {
    Layer layer = idle.pollLast();
    if (layer == null) {
      materializer.executionContext().execute(() -> new Layer(client).materialize());
    } else {
      layer.stage.attach(client);
    }
  }

  private final class Layer implements ConnectionStage.Reuse {
    private final HttpExchange exchange = new HttpExchange();
    private final ConnectionStage stage;

    Layer(ClientConnection first) {
      stage = new ConnectionStage(first, this);
    }

    void materialize() {
      Flow.of(HttpRequest.class)
          .mapAsync(1, this::handle)
          .join(blueprint.join(Flow.fromGraph(stage)))
          .run(materializer);
    }

    private CompletionStage<HttpResponse> handle(HttpRequest request) {
      return handler
          .apply(request, stage.connection())
          .thenApply(
              response -> {
                exchange.onResponse(request, response);
                return response;
              });
    }

    @Override
    public void onInput(ByteString bytes) {
      exchange.onInput(bytes);
    }

    @Override
    public boolean onOutput(ByteString bytes) {
      return exchange.onOutput(bytes);
    }

    @Override
    public void onDetached() {
      idle.addLast(this);
    }
  }
}
