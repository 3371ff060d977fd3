package aitta.client;

import aitta.api.BucketDocument;
import aitta.api.BucketPage;
import aitta.api.BucketProperty;
import aitta.api.BucketSizePage;
import aitta.api.ConflictPage;
import aitta.api.DeletionReport;
import aitta.client.error.AittaException;
import aitta.client.transport.CompletionStages;
import aitta.client.transport.Dispatcher;
import aitta.client.transport.HttpCall;
import aitta.client.transport.HttpCall.Repeat;
import aitta.client.transport.HttpReply;
import aitta.client.transport.TargetBuilder;
import java.time.Duration;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Operations on buckets: their names, properties and keys. An eventual bucket exists as soon as it
 * is used. A strong bucket must be {@linkplain #createStrong created} first.
 */
public final class Buckets {
  private static final int PAGE = 1000;

  /** Time for a change: a node may take 10 s to store it safely in the cluster. */
  private static final Duration CHANGE = Duration.ofSeconds(10);

  /** Time for a report: a node may have to ask others. */
  private static final Duration REPORT = Duration.ofSeconds(5);

  private final Dispatcher dispatcher;

  Buckets(Dispatcher dispatcher) {
    this.dispatcher = dispatcher;
  }

  /**
   * Lists the names of all buckets, fetched as the stream is read.
   *
   * @param prefix of the names; null for all
   */
  public Stream<String> list(String prefix) {
    TargetBuilder target = TargetBuilder.at("/v1/buckets").with("prefix", prefix);
    return pages(target, BucketPage.class, BucketPage::buckets, BucketPage::next);
  }

  /**
   * Lists all buckets with the number and size of their keys, some seconds old.
   *
   * @param prefix of the names; null for all
   */
  public Stream<BucketSizePage.BucketSize> sizes(String prefix) {
    TargetBuilder target =
        TargetBuilder.at("/v1/buckets").with("prefix", prefix).with("include", "size");
    return pages(target, BucketSizePage.class, BucketSizePage::buckets, BucketSizePage::next);
  }

  /**
   * Lists the keys that have several versions now. May lag writes by a few seconds.
   *
   * @param bucket null for all
   */
  public Stream<ConflictPage.Conflict> conflicts(String bucket) {
    TargetBuilder target = TargetBuilder.at("/v1/conflicts").with("bucket", bucket);
    return pages(target, ConflictPage.class, ConflictPage::conflicts, ConflictPage::next);
  }

  private <P, T> Stream<T> pages(
      TargetBuilder target,
      Class<P> type,
      Function<P, Iterable<T>> entries,
      Function<P, String> next) {
    String first = target.with("limit", PAGE).toString();
    return stream(
        new Listing<P, T>(
            cursor -> {
              HttpCall call = HttpCall.read(cursor == null ? first : first + "&cursor=" + cursor);
              return dispatcher.send(call).thenApply(reply -> ResultParser.json(call, reply, type));
            },
            entries,
            next));
  }

  /** Returns the properties of a bucket; the defaults if it was never used. */
  public BucketDocument properties(String bucket) {
    return document(HttpCall.read(TargetBuilder.bucket(bucket).toString()));
  }

  /**
   * Creates a strong bucket, whose operations are linearizable. Fields, increments, touches and
   * conditional writes need one. All nodes must be reachable.
   *
   * <p>The call is idempotent, so a program can make it at every start: a bucket that is already
   * strong stays as it is. Other properties keep their values; {@link #change} sets them.
   *
   * @return all properties of the bucket
   * @throws aitta.client.error.RefusedException of type {@code bucket-not-empty} if an eventual
   *     bucket of this name has keys
   */
  public BucketDocument createStrong(String bucket) {
    return change(
        bucket, BucketChange.nothing().with(BucketProperty.CONSISTENCY.label(), "strong"));
  }

  /** Changes some properties, and returns all. Reaches every reachable node within 5 s. */
  public BucketDocument change(String bucket, BucketChange change) {
    return document(
        HttpCall.change("PUT", TargetBuilder.bucket(bucket).toString(), Repeat.HARMLESS)
            .patient(CHANGE)
            .withJson(change.properties()));
  }

  private BucketDocument document(HttpCall call) {
    return CompletionStages.await(
        dispatcher
            .send(call)
            .thenApply(reply -> ResultParser.json(call, reply, BucketDocument.class)));
  }

  /** Resets a bucket to the default properties. Its keys stay. */
  public void reset(String bucket) {
    HttpCall call =
        HttpCall.change("DELETE", TargetBuilder.bucket(bucket).toString(), Repeat.HARMLESS)
            .patient(CHANGE);
    CompletionStages.await(
        dispatcher.send(call).thenAccept(reply -> ResultParser.expect(call, reply, 204)));
  }

  /** Lists all keys; see {@link #keys(String, ListOptions)}. */
  public Stream<ListedKey> keys(String bucket) {
    return keys(bucket, ListOptions.DEFAULT);
  }

  /**
   * Lists the keys of a bucket in byte order, fetched page by page as the stream is read, with at
   * most two pages in memory. May lag writes by a few seconds. The stream fails with an {@link
   * AittaException} if the cluster cannot list all keys; a new one {@link ListOptions#after after}
   * the last key continues there. Close it unless it is read to the end.
   */
  public Stream<ListedKey> keys(String bucket, ListOptions options) {
    return stream(listing(dispatcher, bucket, options));
  }

  /** Listing of keys by pages. */
  static Listing<ListingPage, ListedKey> listing(
      Dispatcher dispatcher, String bucket, ListOptions options) {
    return new Listing<>(
        cursor -> {
          HttpCall call = options.call(bucket, cursor);
          return dispatcher.send(call).thenApply(reply -> ListingPage.of(bucket, call, reply));
        },
        ListingPage::keys,
        ListingPage::next);
  }

  /**
   * Lists the keys of a bucket like {@link #keys(String, ListOptions)}, but as one answer that is
   * read line by line, in constant memory. Cheaper for long listings. If the answer breaks off, for
   * example because its node fails, another one continues after the last key; the stream fails with
   * an {@link AittaException} only if that fails too. Close it unless it is read to the end.
   */
  public Stream<ListedKey> scan(String bucket, ListOptions options) {
    KeyStreamReader scan = new KeyStreamReader(dispatcher, bucket, options);
    return StreamSupport.stream(scan, false).onClose(scan::close);
  }

  /**
   * Starts to delete all keys with a prefix, in the background. Not retried if the start is {@link
   * AittaException#mayHaveTakenEffect uncertain}, since a second deletion would delete what was
   * written since.
   *
   * @param prefix not empty; for all keys there is {@link #deleteAllKeys}
   * @return where its progress is told; null where the cluster does not say
   */
  public String deleteKeys(String bucket, byte[] prefix) {
    if (prefix.length == 0) {
      throw new IllegalArgumentException("an empty prefix; deleteAllKeys is for all keys");
    }
    return delete(TargetBuilder.bucket(bucket).then("/keys").with("prefix", prefix));
  }

  /** Begins to delete all keys, as {@link #deleteKeys} does with some. */
  public String deleteAllKeys(String bucket) {
    return delete(TargetBuilder.bucket(bucket).then("/keys").with("all", true));
  }

  private String delete(TargetBuilder target) {
    HttpCall call = HttpCall.change("DELETE", target.toString(), Repeat.HARMFUL);
    HttpReply reply = CompletionStages.await(dispatcher.send(call));
    ResultParser.expect(call, reply, 202);
    return reply.header("Location");
  }

  /**
   * Returns the progress of a deletion.
   *
   * @param place path returned by {@link #deleteKeys}
   */
  public DeletionReport deletion(String place) {
    if (!place.startsWith("/v1/")) {
      throw new IllegalArgumentException("'" + place + "' is not the path of a deletion");
    }
    HttpCall call = HttpCall.read(place).patient(REPORT);
    return CompletionStages.await(
        dispatcher
            .send(call)
            .thenApply(reply -> ResultParser.json(call, reply, DeletionReport.class)));
  }

  private static <T> Stream<T> stream(Listing<?, T> listing) {
    return StreamSupport.stream(listing, false).onClose(listing::close);
  }
}
