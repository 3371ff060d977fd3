package aitta.server.frontend.http.bucket;

import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.server.frontend.http.settings.HttpServerSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Restricts a listing to the buckets that an access token may read. This class lists each permitted
 * bucket name prefix separately, in order, and never reads other buckets. Therefore not even a
 * pagination cursor can reveal the name of a forbidden bucket.
 *
 * @param prefixes the permitted bucket name prefixes, sorted; none may be a prefix of another
 */
record PermittedBuckets(
    Function<ListRequest, CompletionStage<ListOutcome>> pages, List<String> prefixes) {

  CompletionStage<ListOutcome> list(ListRequest request) {
    List<ListRequest> parts = new ArrayList<>();
    for (String prefix : prefixes) {
      ListRequest part = within(prefix, request);
      if (part.to().isEmpty() || part.from().compareTo(part.to()) < 0) {
        parts.add(part);
      }
    }
    long deadlineNanos = System.nanoTime() + request.timeout().toNanos();
    return next(parts, 0, new ArrayList<>(), request.limit(), deadlineNanos);
  }

  private static ListRequest within(String prefix, ListRequest request) {
    String prefixEnd = ListRequest.prefixEnd(prefix);
    String from = request.from().compareTo(prefix) > 0 ? request.from() : prefix;
    boolean isShorter =
        !prefixEnd.isEmpty() && (request.to().isEmpty() || prefixEnd.compareTo(request.to()) < 0);
    String to = isShorter ? prefixEnd : request.to();
    return request.part(from, to, request.limit(), request.timeout());
  }

  private CompletionStage<ListOutcome> next(
      List<ListRequest> parts, int index, List<ListEntry> found, int limit, long deadlineNanos) {
    if (index == parts.size()) {
      return CompletableFuture.completedFuture(new ListOutcome.Page(found, null));
    }
    ListRequest part = parts.get(index);
    int left = limit - found.size();
    Duration time = Duration.ofNanos(deadlineNanos - System.nanoTime());
    if (left == 0 || time.compareTo(HttpServerSettings.MIN_TIMEOUT) < 0) {
      return CompletableFuture.completedFuture(new ListOutcome.Page(found, part.from()));
    }
    return pages
        .apply(part.part(part.from(), part.to(), left, time))
        .thenCompose(outcome -> {
          if (!(outcome instanceof ListOutcome.Page page)) {
            return CompletableFuture.completedFuture(outcome);
          }
          found.addAll(page.entries());
          return page.next() == null
              ? next(parts, index + 1, found, limit, deadlineNanos)
              : CompletableFuture.completedFuture(new ListOutcome.Page(found, page.next()));
        });
  }
}
