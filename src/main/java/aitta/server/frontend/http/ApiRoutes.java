package aitta.server.frontend.http;

import static aitta.server.frontend.http.message.RequestKind.BATCH;
import static aitta.server.frontend.http.message.RequestKind.BUCKET;
import static aitta.server.frontend.http.message.RequestKind.CLUSTER;
import static aitta.server.frontend.http.message.RequestKind.DELETE;
import static aitta.server.frontend.http.message.RequestKind.FEED;
import static aitta.server.frontend.http.message.RequestKind.HEALTH;
import static aitta.server.frontend.http.message.RequestKind.LIST;
import static aitta.server.frontend.http.message.RequestKind.METRICS;
import static aitta.server.frontend.http.message.RequestKind.OTHER;
import static aitta.server.frontend.http.message.RequestKind.READ;
import static aitta.server.frontend.http.message.RequestKind.TOUCH;
import static aitta.server.frontend.http.message.RequestKind.WRITE;
import static aitta.server.support.security.Role.ADMIN;
import static aitta.server.support.security.Role.READER;
import static aitta.server.support.security.Role.WRITER;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.server.frontend.http.bucket.BucketRoutes;
import aitta.server.frontend.http.bucket.DeletionRoutes;
import aitta.server.frontend.http.bucket.FeedRoutes;
import aitta.server.frontend.http.bucket.ListRoutes;
import aitta.server.frontend.http.bucket.OpenFeeds;
import aitta.server.frontend.http.cluster.BackupRoutes;
import aitta.server.frontend.http.cluster.ClusterRoutes;
import aitta.server.frontend.http.cluster.ConsoleRoutes;
import aitta.server.frontend.http.cluster.MemberRoutes;
import aitta.server.frontend.http.cluster.NodeRoutes;
import aitta.server.frontend.http.cluster.SettingsRoutes;
import aitta.server.frontend.http.message.AccessGuard;
import aitta.server.frontend.http.message.BackendCall;
import aitta.server.frontend.http.message.BodyReader;
import aitta.server.frontend.http.message.EdgeSettings;
import aitta.server.frontend.http.message.PercentText;
import aitta.server.frontend.http.message.Refusal;
import aitta.server.frontend.http.message.Telemetry;
import aitta.server.frontend.http.object.BatchRoutes;
import aitta.server.frontend.http.object.FieldRoutes;
import aitta.server.frontend.http.object.ObjectRoutes;
import aitta.server.store.Store;
import java.util.function.LongSupplier;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * All endpoints of the HTTP API, as a tree of Pekko HTTP's Routing DSL. Each leaf states the access
 * that it requires, the kind under which metrics count it, and its handler. The custom directives
 * are in {@link ApiDirectives}, and openapi.json describes the same endpoints.
 *
 * <p>Names extracted from the path are still percent-encoded. They are decoded after the access
 * check, so that a client without a token learns nothing from a 400. Alternatives are tried in
 * order, so the routes of keys come first. The order of methods is that of the Allow header.
 */
final class ApiRoutes extends ApiDirectives {
  private final ObjectRoutes objects;
  private final FieldRoutes fields;
  private final BatchRoutes batches;
  private final BucketRoutes buckets;
  private final ListRoutes listings;
  private final DeletionRoutes deletions;
  private final FeedRoutes feeds;
  private final ClusterRoutes cluster;
  private final MemberRoutes members;
  private final BackupRoutes backups;
  private final SettingsRoutes runtime;
  private final NodeRoutes node;
  private final ConsoleRoutes console = new ConsoleRoutes();

  ApiRoutes(
      Store backend,
      EdgeSettings settings,
      AccessGuard guard,
      BodyReader bodies,
      BackendCall backendCall,
      OpenFeeds openFeeds,
      Telemetry telemetry) {
    super(guard, backend::notReadyBecause);
    LongSupplier clock = System::currentTimeMillis;
    fields = new FieldRoutes(backend, settings, backendCall);
    objects = new ObjectRoutes(backend, settings, bodies, backendCall, fields, clock);
    batches = new BatchRoutes(backend, settings, bodies, backendCall, fields, clock);
    buckets = new BucketRoutes(backend, settings, bodies, backendCall);
    listings = new ListRoutes(backend, settings, backendCall, clock);
    deletions = new DeletionRoutes(backend, settings, backendCall);
    feeds = new FeedRoutes(backend, settings, backendCall.inFlight(), openFeeds, clock);
    cluster = new ClusterRoutes(backend.administration(), backend::ranges, backendCall);
    members = new MemberRoutes(backend.administration(), backendCall);
    backups = new BackupRoutes(backend.administration(), bodies, backendCall);
    runtime = new SettingsRoutes(backend.administration(), bodies, backendCall);
    node = new NodeRoutes(backend, telemetry);
  }

  /** Returns the whole tree. It expects the attribute {@link #CALL} on each request. */
  Route route() {
    return withProblemDocuments(
        withRawPath(
            concat(
                pathPrefix(segment("v1").slash("buckets").slash(NAME), this::bucket),
                pathPrefix(segment("v1").slash("cluster"), this::cluster),
                pathPrefix("v1", this::allBuckets),
                monitoring(),
                console())));
  }

  /** The routes below {@code /v1/buckets/{bucket}}. */
  private Route bucket(String bucket) {
    return concat(
        pathPrefix(segment("keys").slash(NAME), key -> object(bucket, key)),
        path(
            "keys",
            () ->
                concat(
                    getOrHead(
                        () ->
                            withRole(
                                READER, bucket, LIST, call -> listings.keys(call, name(bucket)))),
                    delete(
                        () ->
                            withRole(
                                WRITER,
                                bucket,
                                LIST,
                                call -> deletions.start(call, name(bucket)))))),
        path(
            "changes",
            () ->
                getOrHead(
                    () -> withRole(READER, bucket, FEED, call -> feeds.open(call, name(bucket))))),
        path(
            segment("deletions").slash(NAME),
            id ->
                getOrHead(
                    () ->
                        withRole(
                            READER,
                            bucket,
                            OTHER,
                            call -> deletions.report(call, name(bucket), id)))),
        pathEnd(() -> properties(bucket)));
  }

  private Route properties(String bucket) {
    return concat(
        getOrHead(() -> withRole(READER, bucket, BUCKET, call -> buckets.read(call, name(bucket)))),
        put(() -> withRole(ADMIN, bucket, BUCKET, call -> buckets.update(call, name(bucket)))),
        delete(() -> withRole(ADMIN, bucket, BUCKET, call -> buckets.reset(call, name(bucket)))));
  }

  /** The routes below {@code /v1/buckets/{bucket}/keys/{key}}. */
  private Route object(String bucket, String name) {
    EncodedKey key = new EncodedKey.OfObject(bucket, name);
    return concat(
        pathEnd(() -> value(key)),
        path(
            "touch",
            () ->
                post(
                    () ->
                        withRole(
                            WRITER, bucket, TOUCH, call -> objects.touch(call, key.decode())))),
        path("add", () -> increment(key)),
        pathPrefix("map", () -> collection(key, PartKind.MAP)),
        pathPrefix("ranking", () -> collection(key, PartKind.RANKING)),
        pathPrefix("set", () -> collection(key, PartKind.SET)),
        path("list", () -> page(key, PartKind.LIST)),
        path("stream", () -> page(key, PartKind.STREAM)));
  }

  /** The routes of a map, set or sorted set, and of its fields. */
  private Route collection(EncodedKey key, PartKind kind) {
    return concat(
        pathEnd(() -> page(key, kind)),
        path(NAME, field -> value(key.field(kind, field))),
        path(
            NAME.slash("add"),
            field -> kind == PartKind.SET ? reject() : increment(key.field(kind, field))));
  }

  /** Reads, writes and deletes an object or one of its fields. */
  private Route value(EncodedKey key) {
    String bucket = key.bucket();
    Handler write = call -> objects.write(call, key.decode());
    return concat(
        getOrHead(() -> withRole(READER, bucket, READ, call -> objects.read(call, key.decode()))),
        put(() -> withRole(WRITER, bucket, WRITE, write)),
        post(() -> withRole(WRITER, bucket, WRITE, write)),
        delete(() -> withRole(WRITER, bucket, DELETE, call -> objects.delete(call, key.decode()))));
  }

  private Route increment(EncodedKey key) {
    return post(
        () -> withRole(WRITER, key.bucket(), WRITE, call -> objects.add(call, key.decode())));
  }

  private Route page(EncodedKey key, PartKind kind) {
    return getOrHead(
        () -> withRole(READER, key.bucket(), READ, call -> fields.page(call, key.decode(), kind)));
  }

  /** Requests that span buckets. Their handlers check the token against each bucket. */
  private Route allBuckets() {
    return concat(
        path("batch", () -> post(() -> withToken(BATCH, whenReady(batches::answer)))),
        path("buckets", () -> getOrHead(() -> withToken(LIST, whenReady(listings::buckets)))),
        path("conflicts", () -> getOrHead(() -> withToken(OTHER, whenReady(listings::conflicts)))));
  }

  /** The routes below {@code /v1/cluster}. Any client may read the topology to pick a node. */
  private Route cluster() {
    return concat(
        pathEnd(() -> getOrHead(() -> withToken(CLUSTER, cluster::cluster))),
        path("ring", () -> getOrHead(() -> withToken(CLUSTER, cluster::ring))),
        path("locate", () -> getOrHead(() -> withToken(CLUSTER, cluster::locate))),
        path("metrics", () -> getOrHead(() -> withToken(CLUSTER, cluster::metrics))),
        path(
            "repair",
            () ->
                concat(
                    getOrHead(() -> asAdmin(cluster::repairs)),
                    post(() -> asAdmin(cluster::repair)))),
        path(
            "settings",
            () ->
                concat(
                    getOrHead(() -> asAdmin(runtime::read)), put(() -> asAdmin(runtime::update)))),
        pathPrefix(segment("nodes").slash(NAME), this::member),
        path("backup", () -> post(() -> asAdmin(backups::start))),
        path(
            segment("backup").slash(NAME),
            name -> getOrHead(() -> asAdmin(call -> backups.report(call, name)))),
        path("restore", () -> post(() -> asAdmin(backups::restore))));
  }

  private Route member(String id) {
    return concat(
        path("leave", () -> post(() -> asAdmin(call -> members.leave(call, id)))),
        path("remove", () -> post(() -> asAdmin(call -> members.remove(call, id)))));
  }

  private Route monitoring() {
    return concat(
        path(segment("health").slash("live"), () -> getOrHead(() -> open(HEALTH, node::live))),
        path(segment("health").slash("ready"), () -> getOrHead(() -> open(HEALTH, node::ready))),
        path("metrics", () -> getOrHead(() -> withToken(METRICS, node::metrics))));
  }

  /** The web console and the documentation. */
  private Route console() {
    return concat(
        pathSingleSlash(() -> getOrHead(() -> open(OTHER, console::page))),
        path(
            segment("console").slash(NAME),
            file -> getOrHead(() -> open(OTHER, call -> console.file(call, file)))),
        path("docs", () -> getOrHead(() -> open(OTHER, console::toDocumentation))),
        path(
            segment("docs").slash(NAME),
            file -> getOrHead(() -> open(OTHER, call -> console.documentation(call, file)))),
        path(
            segment("v1").slash("openapi.json"),
            () -> getOrHead(() -> withToken(OTHER, node::api))));
  }

  private static String name(String encodedBucket) throws Refusal {
    return PercentText.bucket(encodedBucket);
  }

  /** The percent-encoded path segments that name an object or one of its fields. */
  private sealed interface EncodedKey {
    String bucket();

    Key decode() throws Refusal;

    default EncodedKey field(PartKind kind, String name) {
      return new OfField(this, kind, name);
    }

    record OfObject(String bucket, String name) implements EncodedKey {
      @Override
      public Key decode() throws Refusal {
        return PercentText.key(PercentText.bucket(bucket), PercentText.decodePath(name));
      }
    }

    record OfField(EncodedKey object, PartKind kind, String name) implements EncodedKey {
      @Override
      public String bucket() {
        return object.bucket();
      }

      @Override
      public Key decode() throws Refusal {
        return ObjectRoutes.field(object.decode(), kind, PercentText.decodePath(name));
      }
    }
  }
}
