package aitta.multijvm;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchResult;
import aitta.client.Changes;
import aitta.client.ClientBuilder;
import aitta.client.FeedEvent;
import aitta.client.ListOptions;
import aitta.client.ReadResult;
import aitta.client.StoredVersion;
import aitta.client.Value;
import aitta.client.WatchOptions;
import aitta.client.WriteOptions;
import aitta.client.error.AittaException;
import aitta.core.model.Key;
import java.math.BigDecimal;
import java.net.URLDecoder;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Drives the Java client in the test's JVM. */
final class JavaDriver implements ClientDriver {
  private final AittaClient client;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Set<String> watched = ConcurrentHashMap.newKeySet();

  JavaDriver(Settings settings) {
    ClientBuilder builder =
        AittaClient.builder()
            .token(settings.token())
            .trust(settings.authorities())
            .deadline(settings.deadline())
            // A client that is given one URL, such as that of a proxy, must use only that one.
            .followRing(settings.urls().size() > 1);
    settings.urls().forEach(builder::node);
    client = builder.build();
  }

  @Override
  public CompletableFuture<Response> start(Request request) {
    return CompletableFuture.supplyAsync(() -> respond(request), threads);
  }

  private Response respond(Request request) {
    try {
      return execute(request);
    } catch (AittaException e) {
      String error = e.getClass().getSimpleName().replace("Exception", "");
      return new Response(null, null, false, null, error, e.getMessage(), e.mayHaveTakenEffect());
    }
  }

  private Response execute(Request request) {
    WriteOptions options = options(request);
    switch (request.op()) {
      case GET -> {
        return describe(client.get(key(request)));
      }
      case PUT -> client.put(key(request), Value.text(request.value()), options);
      case DELETE -> client.delete(key(request), options);
      case ADD_ITEM -> client.update(key(request), carts -> union(carts, request.value()));
      case INCREMENT -> client.add(key(request), BigDecimal.ONE, options);
      case COMPARE_AND_INCREMENT ->
          client.compareAndUpdate(key(request), JavaDriver::successor, options);
      case INCREMENT_IN_BATCH ->
          batch(new BatchOperation.Add(key(request), BigDecimal.ONE, options));
      case PUT_IN_BATCH -> batch(BatchOperation.put(key(request), Value.text(request.value())));
      case LIST -> {
        return keys(
            client
                .buckets()
                .keys(request.bucket(), ListOptions.DEFAULT.strictly().pageSize(5))
                .map(entry -> entry.key().encodedName())
                .toList());
      }
      case WATCH -> watch(request.bucket());
      case WATCHED -> {
        return keys(List.copyOf(watched));
      }
    }
    return keys(List.of());
  }

  private static Key key(Request request) {
    String name = URLDecoder.decode(request.key(), ISO_8859_1);
    return new Key(request.bucket(), name.getBytes(ISO_8859_1));
  }

  private static WriteOptions options(Request request) {
    WriteOptions options = request.once() ? WriteOptions.DEFAULT.once() : WriteOptions.DEFAULT;
    if (request.context() != null) {
      return options.after(request.context());
    }
    return request.ifAbsent() ? options.ifAbsent() : options;
  }

  private static Value union(List<Value> carts, String item) {
    Set<String> items = new TreeSet<>(Set.of(item));
    carts.forEach(cart -> items.addAll(List.of(cart.asText().split(","))));
    return Value.text(String.join(",", items));
  }

  private static Value successor(List<Value> old) {
    return Value.text("" + (old.isEmpty() ? 1 : Integer.parseInt(old.get(0).asText()) + 1));
  }

  private void batch(BatchOperation operation) {
    if (client.batch(List.of(operation)).get(0) instanceof BatchResult.Failed failed) {
      throw failed.problem();
    }
  }

  private void watch(String bucket) {
    try (Changes changes = client.changes(bucket, WatchOptions.DEFAULT.sinceBeginning())) {
      while (changes.hasNext()) {
        if (changes.next() instanceof FeedEvent.Change change) {
          watched.add(change.key().encodedName());
        }
      }
    }
  }

  private static Response describe(ReadResult read) {
    List<String> values = read.values().stream().map(Value::asText).toList();
    boolean hasDelete =
        read instanceof ReadResult.Siblings siblings
            && siblings.versions().stream().anyMatch(StoredVersion::isDeleted);
    String type = read.getClass().getSimpleName();
    return new Response(type, values, hasDelete, read.context(), null, null, false);
  }

  private static Response keys(List<String> keys) {
    return new Response(null, keys, false, null, null, null, false);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    client.close();
  }
}
