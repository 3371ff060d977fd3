package aitta.client;

import aitta.api.BucketDocument;
import aitta.api.BucketProperty;
import aitta.api.BucketSizePage;
import aitta.api.ConflictPage;
import aitta.api.DeletionReport;
import aitta.api.wire.BucketPage;
import aitta.client.error.AittaException;
import aitta.client.transport.HttpCall;
import aitta.client.transport.HttpCall.RetrySafety;
import aitta.client.transport.HttpReply;
import aitta.client.transport.TargetBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Operations that list buckets, configure them, and list or delete their keys. An eventual bucket
 * exists as soon as it is used. A strong bucket must be {@linkplain #createStrong created} first.
 */
public final class Buckets {
  private static final int PAGE_SIZE = 1000;
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);

  private final Caller caller;

  Buckets(Caller caller) {
    this.caller = caller;
  }

  /**
   * Lists bucket names. Pages are fetched as the stream is consumed.
   *
   * @param prefix the prefix that names must have, or null to list all buckets
   */
  public Stream<String> list(@Nullable String prefix) {
    TargetBuilder target = TargetBuilder.at("/v1/buckets").with("prefix", prefix);
    return pages(target, BucketPage.class, BucketPage::buckets, BucketPage::next);
  }

  /**
   * Lists buckets with their number of keys and total size. The figures may be a few seconds old.
   *
   * @param prefix the prefix that bucket names must have, or null to list all buckets
   */
  public Stream<BucketSizePage.BucketSize> sizes(@Nullable String prefix) {
    TargetBuilder target =
        TargetBuilder.at("/v1/buckets").with("prefix", prefix).with("include", "size");
    return pages(target, BucketSizePage.class, BucketSizePage::buckets, BucketSizePage::next);
  }

  /**
   * Lists the keys that currently have siblings. The listing may lag behind writes by a few
   * seconds.
   *
   * @param bucket the bucket to search, or null to search all buckets
   */
  public Stream<ConflictPage.Conflict> conflicts(@Nullable String bucket) {
    TargetBuilder target = TargetBuilder.at("/v1/conflicts").with("bucket", bucket);
    return pages(target, ConflictPage.class, ConflictPage::conflicts, ConflictPage::next);
  }

  private <P, T> Stream<T> pages(
      TargetBuilder target, Class<P> type, Function<P, List<T>> entries, Function<P, String> next) {
    String first = target.with("limit", PAGE_SIZE).toString();
    return stream(
        new Listing<T>(cursor -> {
          HttpCall call = HttpCall.read(cursor == null ? first : first + "&cursor=" + cursor);
          return caller.send(
              call,
              (sent, reply) -> {
                P page = ResultParser.json(sent, reply, type);
                return new Listing.Page<>(entries.apply(page), next.apply(page));
              });
        }));
  }

  /** Returns the properties of a bucket, or the default properties if the bucket was never used. */
  public BucketDocument properties(String bucket) {
    return document(HttpCall.read(TargetBuilder.bucket(bucket).toString()));
  }

  /**
   * Creates a strong bucket, whose operations are linearizable. Fields, increments, time-to-live
   * renewals and conditional writes require a strong bucket. All nodes must be reachable.
   *
   * <p>The call is idempotent, so a program can make it whenever it starts. Other bucket properties
   * keep their values; use {@link #change} to set them.
   *
   * @return all properties of the bucket
   * @throws aitta.client.error.RefusedException of type {@code bucket-not-empty} if an eventual
   *     bucket of this name has keys
   */
  public BucketDocument createStrong(String bucket) {
    return change(
        bucket, BucketChange.nothing().with(BucketProperty.CONSISTENCY.label(), "strong"));
  }

  /**
   * Changes some properties of a bucket and returns all of its properties. Every reachable node
   * applies the change within 5 s. A change that creates a strong bucket also waits for its
   * leaders, so the default deadline of this call is 30 s.
   */
  public BucketDocument change(String bucket, BucketChange change) {
    return document(
        HttpCall.change("PUT", TargetBuilder.bucket(bucket).toString(), RetrySafety.HARMLESS)
            .withDefaultTimeout(ELECTION_TIMEOUT)
            .withJson(change.properties()));
  }

  private BucketDocument document(HttpCall call) {
    return ResultParser.json(call, caller.await(call), BucketDocument.class);
  }

  /** Resets a bucket to the default properties without deleting its keys. */
  public void reset(String bucket) {
    HttpCall call =
        HttpCall.change("DELETE", TargetBuilder.bucket(bucket).toString(), RetrySafety.HARMLESS)
            .withDefaultTimeout(Cluster.CHANGE_TIMEOUT);
    ResultParser.expect(call, caller.await(call), 204);
  }

  /** Lists all keys; see {@link #keys(String, ListOptions)}. */
  public Stream<ListedKey> keys(String bucket) {
    return keys(bucket, ListOptions.DEFAULT);
  }

  /**
   * Lists the keys of a bucket in byte order. Pages are fetched as the stream is consumed, and at
   * most two are held in memory. The listing may lag behind writes by a few seconds.
   *
   * <p>The stream throws an {@link AittaException} if the cluster cannot list all keys. To resume,
   * start a new listing {@link ListOptions#after after} the last key received. Close the stream
   * unless you consume it to the end.
   */
  public Stream<ListedKey> keys(String bucket, ListOptions options) {
    return stream(listing(caller, bucket, options));
  }

  /** Creates a paginated listing of the keys of a bucket. */
  static Listing<ListedKey> listing(Caller caller, String bucket, ListOptions options) {
    return new Listing<>(cursor -> {
      HttpCall call = options.call(bucket, cursor);
      return caller.send(call, (sent, reply) -> ResultParser.toKeys(bucket, sent, reply));
    });
  }

  /**
   * Lists the keys of a bucket like {@link #keys(String, ListOptions)}, but streams them in a
   * single response, in constant memory. This is cheaper for long listings.
   *
   * <p>If the response is interrupted, for example because the node fails, the client resumes after
   * the last key with a new request. The stream throws an {@link AittaException} only if resuming
   * fails too. Close the stream unless you consume it to the end.
   */
  public Stream<ListedKey> scan(String bucket, ListOptions options) {
    KeyStreamReader scan = new KeyStreamReader(caller, bucket, options);
    return StreamSupport.stream(scan, false).onClose(scan::close);
  }

  /**
   * Starts a background deletion of all keys with a prefix. The client does not retry a request
   * that {@link AittaException#mayHaveTakenEffect may have taken effect}, because a second deletion
   * would also delete keys written in between.
   *
   * @param prefix must not be empty; use {@link #deleteAllKeys} to delete all keys
   * @return the path to pass to {@link #deletion} to follow the progress, or null if the response
   *     has no {@code Location} header
   */
  public @Nullable String deleteKeys(String bucket, byte[] prefix) {
    if (prefix.length == 0) {
      throw new IllegalArgumentException(
          "the prefix must not be empty; use deleteAllKeys to delete all keys");
    }
    return delete(TargetBuilder.bucket(bucket).then("/keys").with("prefix", prefix));
  }

  /** Starts a background deletion of all keys in a bucket; see {@link #deleteKeys}. */
  public @Nullable String deleteAllKeys(String bucket) {
    return delete(TargetBuilder.bucket(bucket).then("/keys").with("all", true));
  }

  private @Nullable String delete(TargetBuilder target) {
    HttpCall call = HttpCall.change("DELETE", target.toString(), RetrySafety.HARMFUL);
    HttpReply reply = caller.await(call);
    ResultParser.expect(call, reply, 202);
    return reply.header("Location");
  }

  /**
   * Returns the progress of a deletion.
   *
   * @param location the path returned by {@link #deleteKeys} or {@link #deleteAllKeys}
   */
  public DeletionReport deletion(String location) {
    if (!location.startsWith("/v1/")) {
      throw new IllegalArgumentException(
          "'" + location + "' is not the path of a deletion; pass the result of deleteKeys");
    }
    HttpCall call = HttpCall.read(location).withDefaultTimeout(Cluster.REPORT_TIMEOUT);
    return ResultParser.json(call, caller.await(call), DeletionReport.class);
  }

  private static <T> Stream<T> stream(Listing<T> listing) {
    return StreamSupport.stream(listing, false).onClose(listing::close);
  }
}
