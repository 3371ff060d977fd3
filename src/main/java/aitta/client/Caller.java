package aitta.client;

import aitta.client.transport.Attempt;
import aitta.client.transport.CompletionStages;
import aitta.client.transport.Dispatcher;
import aitta.client.transport.HttpCall;
import aitta.client.transport.HttpReply;
import aitta.client.transport.PendingCall;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts {@link Operation operations} with the application's token, headers, listener and executor.
 *
 * @param executor runs the steps of operations for which no thread waits
 */
record Caller(
    Dispatcher dispatcher,
    Supplier<? extends @Nullable String> token,
    Map<String, String> headers,
    @Nullable ClientListener listener,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(AittaClient.class);
  private static final Executor WAITING_THREAD = step -> {};
  private static final String HEADER_NAME = "[-!#$%&'*+.^_`|~0-9A-Za-z]+";
  private static final String OWN_HEADERS =
      "(?:aitta|content|if)-.*|accept|authorization|connection|expect|host|idempotency-key|transfer-encoding|upgrade";
  private static final Pattern ALLOWED_HEADER =
      Pattern.compile("(?i)(?!(?:" + OWN_HEADERS + ")$)" + HEADER_NAME);

  Caller on(Executor other) {
    return new Caller(dispatcher, token, headers, listener, other);
  }

  /** Returns a caller whose operations advance only on the thread that waits for them. */
  Caller blocking() {
    return on(WAITING_THREAD);
  }

  boolean isInterrupted() {
    return executor.equals(WAITING_THREAD) && Thread.currentThread().isInterrupted();
  }

  Caller withHeaders(Map<String, String> more) {
    Map<String, String> all = new LinkedHashMap<>(headers);
    more.forEach((name, value) -> {
      if (!ALLOWED_HEADER.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "'"
                + name
                + "' is not a header name, or the client sets that header itself; use the options of the call or the builder");
      }
      all.put(name, Objects.requireNonNull(value, "the value of a header must not be null"));
    });
    return new Caller(dispatcher, token, all, listener, executor);
  }

  /** Starts an operation. Only the returned future, and no stage derived from it, can cancel it. */
  <T> CompletableFuture<T> start(Function<Operation<?>, CompletionStage<T>> body) {
    Map<String, String> all = new LinkedHashMap<>(headers);
    try {
      String secret = token.get();
      if (secret != null && !secret.isEmpty()) {
        all.put("Authorization", "Bearer " + secret);
      }
    } catch (Exception | Error e) { // A supplier in Kotlin can throw checked exceptions.
      return CompletableFuture.failedFuture(e);
    }
    Operation<T> operation = new Operation<>(this, all);
    body.apply(operation)
        .whenComplete((result, failure) ->
            operation.whenSettled(() -> {
              if (failure != null) {
                operation.completeExceptionally(failure);
              } else if (!operation.complete(result) && result instanceof HttpReply unwanted) {
                unwanted.discard();
              }
            }));
    return operation;
  }

  CompletableFuture<HttpReply> send(HttpCall call, Duration delay) {
    return start(operation -> operation.send(call, delay));
  }

  <T> CompletableFuture<T> send(HttpCall call, BiFunction<HttpCall, HttpReply, T> parser) {
    return start(operation ->
        operation.send(call, Duration.ZERO).thenApply(reply -> parser.apply(call, reply)));
  }

  /** Sends a request whose response is a JSON document. */
  <T> CompletableFuture<T> fetch(HttpCall call, Class<T> type) {
    return send(call, (sent, reply) -> ResultParser.json(sent, reply, type));
  }

  /** Makes a call, and blocks until it has a response. */
  HttpReply await(HttpCall call) {
    return CompletionStages.await(blocking().send(call, Duration.ZERO));
  }

  void report(HttpCall call, PendingCall finished, @Nullable Throwable failure) {
    if (listener == null) {
      return;
    }
    String name = operationOf(call);
    try {
      for (Attempt one : finished.attempts()) {
        int status = one.reply() == null ? 0 : one.reply().status();
        listener.onAttempt(
            new ClientListener.Attempt(
                name,
                one.node(),
                one.number(),
                one.isHedge(),
                one.duration(),
                status,
                one.failure()));
      }
      listener.onCall(
          new ClientListener.Call(
              name, call.key(), finished.attempts().size(), finished.duration(), failure));
    } catch (RuntimeException | Error e) {
      LOG.warn("The client's listener failed", e);
    }
  }

  private static String operationOf(HttpCall call) {
    String[] path = call.target().split("\\?", 2)[0].split("/", -1);
    if (call.key() != null) {
      return call.method().equals("POST")
          ? path[path.length - 1]
          : call.method().toLowerCase(Locale.ROOT);
    }
    return path[2].equals("buckets") && path.length > 4 ? path[4] : path[2];
  }
}
