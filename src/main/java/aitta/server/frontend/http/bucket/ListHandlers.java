package aitta.server.frontend.http.bucket;

import aitta.api.ProblemType;
import aitta.core.fairness.Tenant;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.MediaRanges;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.Store;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Handles {@code /v1/buckets}, {@code /v1/buckets/{bucket}/keys} and {@code /v1/conflicts}, which
 * list buckets and keys in byte order.
 */
public record ListHandlers(
    Store store, HttpServerSettings settings, BodyMemory memory, StoreCall storeCall) {
  /** A page reads from every range, which costs about as much as storing this many bytes. */
  private static final int PAGE_COST_BYTES = 1 << 20;

  private static final List<String> OF_BUCKETS =
      List.of("prefix", "after", "cursor", "limit", "include", "timeout");
  private static final List<String> OF_CONFLICTS = List.of("bucket", "cursor", "limit", "timeout");
  private static final List<String> OF_KEYS =
      List.of("prefix", "after", "cursor", "limit", "include", "strict", "timeout");

  public CompletionStage<HttpResponse> buckets(ApiCall call) throws Refusal {
    Query parameters = call.query(OF_BUCKETS);
    ListQuery query = ListQuery.ofBuckets(parameters, settings);
    boolean sizes = parameters.choice("include", List.of("size")) != null;
    if (!MediaRanges.acceptsJson(call.accept())) {
      throw notAcceptable("application/json");
    }
    ListRequest request =
        query.page(
            sizes ? ListRequest.Show.SIZES : ListRequest.Show.BUCKETS, false, ConsistencyLevel.ONE);
    List<String> prefixes = call.permissions().readable();
    return page(
        call,
        request,
        new PermittedBuckets(part -> allBuckets(part, call.tenant()), prefixes)::list);
  }

  private CompletionStage<ListOutcome> allBuckets(ListRequest request, Tenant tenant) {
    return fetch(request, tenant, page -> withEmpty(page, request));
  }

  /**
   * Adds the buckets that have properties but no keys. Such a bucket belongs to the page in which
   * its rows end, because an earlier page cannot know that it has no keys.
   */
  private ListOutcome withEmpty(ListOutcome.Page page, ListRequest request) {
    String to = page.next() == null ? request.to() : page.next();
    TreeMap<String, ListEntry> byEnd = new TreeMap<>();
    page.entries().forEach(entry -> byEnd.put(entry.name().replace("\0", "") + '\1', entry));
    for (String bucket : store.configuredBuckets()) {
      String end = bucket + '\1';
      if (end.compareTo(request.from()) > 0 && (to.isEmpty() || end.compareTo(to) <= 0)) {
        String name = request.show() == ListRequest.Show.SIZES ? bucket + '\0' : bucket;
        byEnd.putIfAbsent(end, new ListEntry(name, List.of(), List.of(0L, 0L, 0L, 0L)));
      }
    }
    String next = page.next();
    while (byEnd.size() > request.limit()) {
      byEnd.pollLastEntry();
      next = byEnd.lastKey();
    }
    return new ListOutcome.Page(List.copyOf(byEnd.values()), next);
  }

  /**
   * Lists the keys that have siblings, either in one bucket or in all buckets that the access token
   * may read.
   */
  public CompletionStage<HttpResponse> conflicts(ApiCall call) throws Refusal {
    Query parameters = call.query(OF_CONFLICTS);
    String bucket = parameters.text("bucket");
    ListQuery query =
        bucket == null
            ? ListQuery.ofBuckets(parameters, settings)
            : ListQuery.ofKeys(PercentText.bucket(bucket), parameters, settings);
    List<String> prefixes = call.permissions().readable();
    return answer(
        call,
        parameters,
        query.page(ListRequest.Show.CONFLICTS, false, ConsistencyLevel.ONE),
        new PermittedBuckets(part -> fetch(part, call.tenant(), this::unresolved), prefixes)::list);
  }

  /** Fetches a page from the store and adjusts it. A failure is passed on unchanged. */
  private CompletionStage<ListOutcome> fetch(
      ListRequest request, Tenant tenant, Function<ListOutcome.Page, ListOutcome> adjust) {
    return store
        .list(request, tenant)
        .thenApply(found -> found instanceof ListOutcome.Page page ? adjust.apply(page) : found);
  }

  /** Omits the keys of last-write-wins buckets, because their conflicts are resolved on read. */
  private ListOutcome unresolved(ListOutcome.Page page) {
    List<ListEntry> entries = new ArrayList<>(page.entries());
    entries.removeIf(entry -> store.properties(ListResponses.bucketOf(entry)).latest());
    return new ListOutcome.Page(entries, page.next());
  }

  /** Lists the keys of a bucket. */
  public CompletionStage<HttpResponse> keys(ApiCall call, String bucket) throws Refusal {
    call.reads(bucket);
    Query parameters = call.query(OF_KEYS);
    ListQuery query = ListQuery.ofKeys(bucket, parameters, settings);
    ConsistencyLevel r =
        parameters.flag("strict", false) ? ConsistencyLevel.QUORUM : ConsistencyLevel.ONE;
    ListRequest request = query.page(show(parameters), store.properties(bucket).latest(), r);
    return answer(
        call,
        parameters,
        request,
        query.isEmpty()
            ? nothing -> CompletableFuture.completedFuture(new ListOutcome.Page(List.of(), null))
            : part -> store.list(part, call.tenant()));
  }

  /** Responds with one JSON page or with a stream of all keys, depending on the Accept header. */
  private CompletionStage<HttpResponse> answer(
      ApiCall call,
      Query parameters,
      ListRequest request,
      Function<ListRequest, CompletionStage<ListOutcome>> pages)
      throws Refusal {
    String type = MediaRanges.preferred(call.accept(), MediaRanges.JSON, KeyStream.TYPE);
    if (type == null) {
      throw notAcceptable("application/json or " + KeyStream.TYPE);
    }
    if (type.equals(MediaRanges.JSON)) {
      return page(call, request, pages);
    }
    if (parameters.text("limit") != null) {
      throw Refusal.invalid(
          "parameter 'limit' is not allowed for a streamed listing, which returns all"
              + " keys; omit it, or request application/json");
    }
    return new KeyStream(
            page ->
                call.runPart(
                    own -> own.forPage(PAGE_COST_BYTES, page.timeout()),
                    () ->
                        storeCall.run(page.timeout(), () -> pages.apply(page), Function.identity()),
                    outcome -> 0),
            request,
            settings.streamStall(),
            store::clusterMillis,
            memory.forResponse(call.tenant()))
        .answer(call);
  }

  /** Responds with a single page. The wait for admission is deducted from its timeout. */
  private CompletionStage<HttpResponse> page(
      ApiCall call,
      ListRequest request,
      Function<ListRequest, CompletionStage<ListOutcome>> pages) {
    Duration timeout = request.timeout();
    return call.runPart(
        own -> own.forPart(PAGE_COST_BYTES, call.remainderOf(timeout)),
        () -> {
          ListRequest rest =
              request.part(
                  request.from(), request.to(), request.limit(), call.remainderOf(timeout));
          return storeCall.run(
              timeout,
              () -> pages.apply(rest),
              outcome -> ListResponses.of(outcome, request.show(), store.clusterMillis()));
        },
        response -> 0);
  }

  private static ListRequest.Show show(Query parameters) throws Refusal {
    String include = parameters.choice("include", List.of("meta", "value"));
    if (include == null) {
      return ListRequest.Show.KEYS;
    }
    return include.equals("meta") ? ListRequest.Show.META : ListRequest.Show.VALUES;
  }

  private static Refusal notAcceptable(String forms) {
    return new Refusal(
        ProblemType.NOT_ACCEPTABLE, "the Accept header of this listing must allow " + forms);
  }
}
