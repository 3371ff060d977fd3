package aitta.client.transport;

import java.io.IOException;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.apache.hc.client5.http.SystemDefaultDnsResolver;
import org.apache.hc.client5.http.async.AsyncExecCallback;
import org.apache.hc.client5.http.async.AsyncExecChain;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.config.TlsConfig;
import org.apache.hc.client5.http.impl.async.CloseableHttpAsyncClient;
import org.apache.hc.client5.http.impl.async.HttpAsyncClients;
import org.apache.hc.client5.http.impl.nio.PoolingAsyncClientConnectionManager;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.DefaultHostnameVerifier;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.message.BasicHeader;
import org.apache.hc.core5.http.message.BasicHttpRequest;
import org.apache.hc.core5.http.nio.AsyncEntityProducer;
import org.apache.hc.core5.http.nio.entity.BasicAsyncEntityProducer;
import org.apache.hc.core5.http.nio.ssl.TlsStrategy;
import org.apache.hc.core5.http.nio.support.BasicRequestProducer;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.http2.HttpVersionPolicy;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.pool.PoolConcurrencyPolicy;
import org.apache.hc.core5.pool.PoolReusePolicy;
import org.apache.hc.core5.reactor.IOReactorConfig;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one HTTP request to one node with Apache HttpClient, without retries. Connections are
 * reused. This class is confined to the event loop.
 */
final class HttpTransport {
  private static final Logger LOG = LoggerFactory.getLogger(HttpTransport.class);
  private static final String EXCHANGE = Exchange.class.getName();

  /** A node closes an idle connection after 75 s, and many proxies after 60 s. */
  private static final TimeValue MAX_IDLE_TIME = TimeValue.ofSeconds(30);

  /** The precision of the connect timeout. */
  private static final TimeValue SELECT_INTERVAL = TimeValue.ofMilliseconds(250);

  private static final Http1Config HEAD_LIMITS =
      Http1Config.custom().setMaxLineLength(384 * 1024).setMaxHeaderCount(200).build();

  private final ClientSettings.Connections settings;
  private final ClientThreads threads;
  private final LongSupplier nanos;
  private final HostNames names;
  private final Set<Exchange> open = ConcurrentHashMap.newKeySet();
  private CloseableHttpAsyncClient http;
  private @Nullable String cluster;

  HttpTransport(ClientSettings.Connections settings, ClientThreads threads, LongSupplier nanos) {
    this.nanos = nanos;
    this.settings = settings;
    this.threads = threads;
    names = new HostNames(SystemDefaultDnsResolver.INSTANCE, threads.lookups);
    http = startLibrary();
  }

  private CloseableHttpAsyncClient startLibrary() {
    ThreadFactory named = threads.named("io");
    CloseableHttpAsyncClient started =
        HttpAsyncClients.custom()
            .setConnectionManager(connectionPool())
            .setThreadFactory(task -> {
              Thread thread = named.newThread(task);
              thread.setUncaughtExceptionHandler(
                  (dead, error) -> threads.loop.execute(() -> restartLibrary(error)));
              return thread;
            })
            .setIOReactorConfig(
                IOReactorConfig.custom()
                    .setIoThreadCount(1)
                    .setSelectInterval(SELECT_INTERVAL)
                    .build())
            .setIoReactorExceptionCallback(e -> LOG.debug("A connection failed", e))
            .setIoSessionDecorator(session -> session) // The default one can log tokens and values.
            .setHttp1Config(HEAD_LIMITS)
            .setDefaultRequestConfig(
                RequestConfig.custom()
                    .setConnectionKeepAlive(MAX_IDLE_TIME)
                    .setAuthenticationEnabled(false)
                    .setProtocolUpgradeEnabled(false)
                    .build())
            .setProxySelector(ProxySelector.getDefault())
            .setUserAgent("aitta-client")
            .setDefaultAuthSchemeRegistry(scheme -> null)
            .disableRedirectHandling() // A redirect could leak the token to another server.
            .disableAutomaticRetries()
            .disableContentCompression()
            .disableCookieManagement()
            .disableAuthCaching()
            .disableConnectionState()
            .addExecInterceptorFirst("resolve", this::resolveHost)
            .addExecInterceptorLast("abort", HttpTransport::makeAbortable)
            .addRequestInterceptorLast(
                (request, body, context) -> exchangeOf(context).beginSending())
            .build();
    started.start();
    return started;
  }

  private PoolingAsyncClientConnectionManager connectionPool() {
    TlsStrategy tls =
        settings.tls() == null
            ? null
            : new DefaultClientTlsStrategy(
                settings.tls(), HostnameVerificationPolicy.BOTH, new DefaultHostnameVerifier());
    var pool =
        new PoolingAsyncClientConnectionManager(
            scheme -> scheme.equals("https") ? tls : null,
            PoolConcurrencyPolicy.STRICT,
            PoolReusePolicy.LIFO,
            null,
            null,
            names);
    // The dispatcher limits the requests. Feeds and probes must not wait for a connection.
    pool.setMaxTotal(Integer.MAX_VALUE);
    pool.setDefaultMaxPerRoute(Integer.MAX_VALUE);
    pool.setDefaultConnectionConfig(
        ConnectionConfig.custom().setConnectTimeout(Timeout.of(settings.connectTimeout())).build());
    pool.setDefaultTlsConfig(
        TlsConfig.custom().setVersionPolicy(HttpVersionPolicy.FORCE_HTTP_1).build());
    return pool;
  }

  /** An error such as {@link OutOfMemoryError} stops the library's I/O thread for good. */
  private void restartLibrary(Throwable error) {
    LOG.warn("The client's I/O thread failed, so its connections are reopened", error);
    close();
    http = startLibrary();
  }

  private void resolveHost(
      HttpRequest request,
      AsyncEntityProducer body,
      AsyncExecChain.Scope scope,
      AsyncExecChain chain,
      AsyncExecCallback callback) {
    names
        .prepare(scope.route.getHopTarget(0).getHostName(), System.nanoTime())
        .whenComplete((done, unknown) -> {
          try {
            if (!exchangeOf(scope.clientContext).finished.isDone()) {
              chain.proceed(request, body, scope, callback);
            }
          } catch (HttpException | IOException | RuntimeException e) {
            callback.failed(e);
          }
        });
  }

  /** Cancelling the library's own future does not abort a request on a reused connection. */
  private static void makeAbortable(
      HttpRequest request,
      AsyncEntityProducer body,
      AsyncExecChain.Scope scope,
      AsyncExecChain chain,
      AsyncExecCallback callback)
      throws HttpException, IOException {
    chain.proceed(
        request,
        body,
        new AsyncExecChain.Scope(
            scope.exchangeId,
            scope.route,
            scope.originalRequest,
            exchangeOf(scope.clientContext).connection,
            scope.clientContext,
            scope.execRuntime,
            scope.scheduler,
            scope.execCount),
        callback);
  }

  private static Exchange exchangeOf(HttpContext context) {
    return (Exchange) context.getAttribute(EXCHANGE);
  }

  /**
   * Sends this cluster id with all later requests, so that nodes of other clusters refuse them.
   *
   * @return false if the transport is already bound to another cluster, and remains so
   */
  boolean bindTo(@Nullable String id) {
    cluster = cluster == null ? id : cluster;
    return id != null && id.equals(cluster);
  }

  /** Sends a request that is never aborted. The result completes on the event loop. */
  CompletableFuture<HttpReply> fetch(URI node, HttpCall call, Duration limit) {
    return send(node, call, limit, limit)
        .reply
        .whenCompleteAsync((reply, failure) -> {}, threads.loop);
  }

  /**
   * Sends a request.
   *
   * @param limit the timeout for connecting and for the response, including a body that is not
   *     streamed
   * @param longest the time up to which the arrival of the body extends {@code limit}
   */
  Exchange send(URI node, HttpCall call, Duration limit, Duration longest) {
    Exchange exchange = new Exchange(call, settings.maxAnswerBytes(), nanos);
    open.add(exchange);
    exchange.finished.thenRun(() -> open.remove(exchange));
    abortAfter(limit, longest, exchange);
    HttpClientContext context = HttpClientContext.create();
    context.setAttribute(EXCHANGE, exchange);
    try {
      AsyncEntityProducer body =
          call.body() == null ? null : new BasicAsyncEntityProducer(call.body(), null);
      http.execute(new BasicRequestProducer(request(node, call), body), exchange, context, null);
    } catch (RuntimeException e) {
      exchange.abort(e);
    }
    return exchange;
  }

  private void abortAfter(Duration limit, Duration longest, Exchange exchange) {
    int before = exchange.receivedBytes();
    Runnable check =
        () -> {
          Duration left = longest.minus(limit);
          int earned = (exchange.receivedBytes() - before) / PendingCall.MIN_BYTES_PER_MILLI;
          long millis = Math.min(earned, left.toMillis());
          if (millis > 0) {
            abortAfter(Duration.ofMillis(millis), left, exchange);
          } else {
            exchange.abort(new TimeoutException());
          }
        };
    Future<?> timer = threads.after(limit, check);
    exchange.reply.whenComplete((reply, failure) -> timer.cancel(false));
  }

  private HttpRequest request(URI node, HttpCall call) {
    HttpRequest request =
        new BasicHttpRequest(
            call.method(), HttpHost.create(node), node.getRawPath() + call.target());
    call.headers().forEach((name, value) -> request.setHeader(new UnloggedHeader(name, value)));
    if (cluster != null) {
      request.setHeader("Aitta-Cluster", cluster);
    }
    return request;
  }

  /** Aborts all exchanges, closes all connections and stops the I/O threads. */
  void close() {
    open.forEach(exchange -> exchange.abort(new IOException("the client closed the connection")));
    http.close(CloseMode.IMMEDIATE);
  }

  /** Keeps its value, which may be a token, out of the library's debug log. */
  private static final class UnloggedHeader extends BasicHeader {
    UnloggedHeader(String name, String value) {
      super(name, value, true);
    }

    @Override
    public String toString() {
      return getName();
    }
  }
}
