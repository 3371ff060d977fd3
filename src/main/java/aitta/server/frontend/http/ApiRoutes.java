package aitta.server.frontend.http;

import static aitta.server.frontend.http.request.RequestKind.BATCH;
import static aitta.server.frontend.http.request.RequestKind.BUCKET;
import static aitta.server.frontend.http.request.RequestKind.CLUSTER;
import static aitta.server.frontend.http.request.RequestKind.DELETE;
import static aitta.server.frontend.http.request.RequestKind.FEED;
import static aitta.server.frontend.http.request.RequestKind.HEALTH;
import static aitta.server.frontend.http.request.RequestKind.LIST;
import static aitta.server.frontend.http.request.RequestKind.METRICS;
import static aitta.server.frontend.http.request.RequestKind.OTHER;
import static aitta.server.frontend.http.request.RequestKind.READ;
import static aitta.server.frontend.http.request.RequestKind.TOUCH;
import static aitta.server.frontend.http.request.RequestKind.WRITE;
import static aitta.server.support.security.Role.ADMIN;
import static aitta.server.support.security.Role.READER;
import static aitta.server.support.security.Role.WRITER;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.server.cluster.request.NodeReply;
import aitta.server.frontend.http.bucket.BucketHandlers;
import aitta.server.frontend.http.bucket.DeletionHandlers;
import aitta.server.frontend.http.bucket.FeedHandlers;
import aitta.server.frontend.http.bucket.ListHandlers;
import aitta.server.frontend.http.bucket.OpenFeeds;
import aitta.server.frontend.http.cluster.BackupHandlers;
import aitta.server.frontend.http.cluster.ClusterHandlers;
import aitta.server.frontend.http.cluster.ConsoleHandlers;
import aitta.server.frontend.http.cluster.MemberHandlers;
import aitta.server.frontend.http.cluster.NodeHandlers;
import aitta.server.frontend.http.cluster.QuotaHandlers;
import aitta.server.frontend.http.cluster.SettingsHandlers;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.limit.UnreadBody;
import aitta.server.frontend.http.object.BatchHandlers;
import aitta.server.frontend.http.object.FieldHandlers;
import aitta.server.frontend.http.object.ObjectHandlers;
import aitta.server.frontend.http.object.StrongObjectHandlers;
import aitta.server.frontend.http.request.AccessGuard;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.JsonBodies;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.HttpServerSettings;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.store.Store;
import aitta.server.store.admin.Administration;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.server.PathMatcher1;
import org.apache.pekko.http.javadsl.server.PathMatcher2;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * All endpoints of the HTTP API, written in Pekko HTTP's Routing DSL. Each endpoint states the
 * access that it requires, its label in the metrics, and its handler. The custom directives are in
 * {@link ApiDirectives}, and openapi.json describes the same endpoints except those of the console.
 *
 * <p>Names extracted from the path are still percent-encoded. They are decoded after the access
 * check, so that a client without a token learns nothing from a 400. The Allow header lists methods
 * in the order in which they appear here.
 *
 * <p>Pekko builds the inner routes of a directive for each request, and a response passes through
 * every alternative of a {@code concat}. For speed, the route to a single key therefore comes
 * first, and one prebuilt matcher checks its whole path.
 */
final class ApiRoutes extends ApiDirectives {

  private final BodyReader bodies;
  private final ObjectHandlers objects;
  private final StrongObjectHandlers strongObjects;
  private final FieldHandlers fields;
  private final BatchHandlers batches;
  private final BucketHandlers buckets;
  private final ListHandlers listings;
  private final DeletionHandlers deletions;
  private final FeedHandlers feeds;
  private final ClusterHandlers cluster;
  private final MemberHandlers members;
  private final Administration admin;
  private final BackupHandlers backups;
  private final SettingsHandlers runtime;
  private final QuotaHandlers quotas;
  private final NodeHandlers node;
  private final ConsoleHandlers console = new ConsoleHandlers();

  ApiRoutes(
      Store store,
      HttpServerSettings settings,
      AccessGuard guard,
      BodyReader bodies,
      StoreCall storeCall,
      OpenFeeds openFeeds,
      NodeHandlers node) {
    super(guard, store);
    this.bodies = bodies;
    fields = new FieldHandlers(store, settings);
    objects = new ObjectHandlers(store, settings, bodies, storeCall, fields);
    strongObjects = new StrongObjectHandlers(store, objects);
    batches = new BatchHandlers(store, settings, bodies, fields);
    buckets = new BucketHandlers(store, settings, bodies, storeCall);
    listings = new ListHandlers(store, settings, bodies.memory(), storeCall);
    deletions = new DeletionHandlers(store, settings, storeCall);
    feeds = new FeedHandlers(store, settings, bodies.memory(), openFeeds);
    admin = store.administration();
    cluster = new ClusterHandlers(admin, store::ranges, storeCall);
    members = new MemberHandlers(admin, bodies, storeCall);

    backups = new BackupHandlers(admin, bodies, storeCall);
    runtime = new SettingsHandlers(admin, bodies, storeCall);
    quotas = new QuotaHandlers(admin, bodies, storeCall);
    this.node = node;
  }

  /**
   * Returns the route that serves all endpoints. Each request must carry the attribute {@link
   * #CALL}.
   */
  Route route() {
    PathMatcher1<String> bucketPath = segment("v1").slash("buckets").slash(NAME);
    PathMatcher2<String, String> keyPath = bucketPath.slash("keys").slash(NAME);
    Route object = path(keyPath, (bucket, name) -> value(new EncodedKey.OfObject(bucket, name)));
    Route others =
        concat(
            pathPrefix(
                keyPath, (bucket, name) -> belowObject(new EncodedKey.OfObject(bucket, name))),
            pathPrefix(bucketPath, this::bucket),
            pathPrefix(segment("v1").slash("cluster"), this::cluster),
            pathPrefix("v1", this::allBuckets),
            monitoring(),
            console());
    return withProblemDocuments(withRawPath(concat(object, others)));
  }

  /** Returns the part of {@link #route} that the management port serves. */
  Route managementRoute() {
    return withProblemDocuments(withRawPath(monitoring()));
  }

  /** The routes below {@code /v1/buckets/{bucket}} that concern the whole bucket. */
  private Route bucket(String bucket) {
    return concat(
        path("keys", () -> keys(bucket)),
        path("changes", () -> changes(bucket)),
        path(segment("deletions").slash(NAME), id -> deletion(bucket, id)),
        pathEnd(() -> properties(bucket)));
  }

  private Route keys(String bucket) {
    return concat(
        getOrHead(() -> withRole(READER, bucket, LIST, call -> listings.keys(call, name(bucket)))),
        delete(() -> withRole(WRITER, bucket, LIST, call -> deletions.start(call, name(bucket)))));
  }

  private Route changes(String bucket) {
    return getOrHead(() -> withRole(READER, bucket, FEED, call -> feeds.open(call, name(bucket))));
  }

  private Route deletion(String bucket, String id) {
    Handler report = call -> deletions.report(call, name(bucket), id);
    return getOrHead(() -> withRole(READER, bucket, OTHER, report));
  }

  private Route properties(String bucket) {
    return concat(
        getOrHead(() -> withRole(READER, bucket, BUCKET, call -> buckets.read(call, name(bucket)))),
        put(() -> withRole(ADMIN, bucket, BUCKET, call -> buckets.update(call, name(bucket)))),
        delete(() -> withRole(ADMIN, bucket, BUCKET, call -> buckets.reset(call, name(bucket)))));
  }

  /** The routes below {@code /v1/buckets/{bucket}/keys/{key}}. */
  private Route belowObject(EncodedKey key) {
    return concat(
        path("touch", () -> touch(key)),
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

  /** The routes that read, write and delete an object, or one field of a map, set or sorted set. */
  private Route value(EncodedKey key) {
    Handler read = call -> objects.read(call, key.decode());
    return concat(
        getOrHead(() -> withRole(READER, key.bucket(), READ, read)), lazily(() -> writes(key)));
  }

  private Route writes(EncodedKey key) {
    Handler write = call -> objects.write(call, key.decode());
    Handler delete = call -> objects.delete(call, key.decode());
    return concat(
        put(() -> withRole(WRITER, key.bucket(), WRITE, write)),
        post(() -> withRole(WRITER, key.bucket(), WRITE, write)),
        delete(() -> withRole(WRITER, key.bucket(), DELETE, delete)));
  }

  private Route touch(EncodedKey key) {
    Handler touch = call -> strongObjects.touch(call, key.decode());
    return post(() -> withRole(WRITER, key.bucket(), TOUCH, touch));
  }

  private Route increment(EncodedKey key) {
    Handler add = call -> strongObjects.add(call, key.decode());
    return post(() -> withRole(WRITER, key.bucket(), WRITE, add));
  }

  private Route page(EncodedKey key, PartKind kind) {
    Handler page = call -> fields.page(call, key.decode(), kind);
    return getOrHead(() -> withRole(READER, key.bucket(), READ, page));
  }

  /**
   * The routes whose requests may involve several buckets. Their handlers check the access token
   * for each bucket.
   */
  private Route allBuckets() {
    return concat(
        path("batch", () -> post(() -> withToken(BATCH, whenReady(batches::handle)))),
        path("buckets", () -> getOrHead(() -> withToken(LIST, whenReady(listings::buckets)))),
        path("conflicts", () -> getOrHead(() -> withToken(OTHER, whenReady(listings::conflicts)))));
  }

  /**
   * The routes below {@code /v1/cluster}. Any valid token may read the topology, because clients
   * use it to pick a node. The handler of {@code locate} checks the token for its bucket.
   */
  private Route cluster() {
    return concat(
        pathEnd(() -> getOrHead(() -> withToken(CLUSTER, report(admin::cluster)))),
        path("ring", () -> getOrHead(() -> withToken(CLUSTER, report(admin::ring)))),
        path("locate", () -> getOrHead(() -> withToken(CLUSTER, cluster::locate))),
        path("top", () -> getOrHead(() -> asAdmin(cluster::top))),
        path("slow", () -> getOrHead(() -> asAdmin(report(admin::slowRequests)))),
        path("leaders", () -> getOrHead(() -> withToken(CLUSTER, report(admin::leaders)))),
        path("metrics", () -> getOrHead(() -> withToken(CLUSTER, cluster::metrics))),
        path(
            "repair",
            () ->
                concat(
                    getOrHead(() -> asAdmin(report(admin::repairs))),
                    post(() -> asAdmin(withoutBody(cluster::repair))))),
        path(
            "scrub",
            () ->
                concat(
                    getOrHead(() -> asAdmin(call -> cluster.scrub(call, false))),
                    post(() -> asAdmin(withoutBody(call -> cluster.scrub(call, true)))))),
        path(
            "settings",
            () ->
                concat(
                    getOrHead(() -> asAdmin(runtime::read)), put(() -> asAdmin(runtime::update)))),
        path(
            "replicas",
            () ->
                concat(
                    getOrHead(() -> withToken(CLUSTER, members::replicas)),
                    put(() -> asAdmin(members::setReplicas)))),
        path("quotas", () -> getOrHead(() -> withToken(CLUSTER, whenReady(quotas::list)))),
        path(
            segment("quotas").slash(NAME),
            scope ->
                concat(
                    put(() -> asAdmin(call -> quotas.set(call, scope))),
                    delete(() -> asAdmin(call -> quotas.remove(call, scope))))),
        path("finalize-upgrade", () -> post(() -> asAdmin(withoutBody(members::finalizeUpgrade)))),
        pathPrefix(segment("nodes").slash(NAME), this::member),
        path(
            "backup",
            () ->
                concat(
                    getOrHead(() -> asAdmin(backups::list)), post(() -> asAdmin(backups::start)))),
        path(
            segment("backup").slash(NAME),
            name -> getOrHead(() -> asAdmin(call -> backups.report(call, name)))),
        path("restore", () -> post(() -> asAdmin(backups::restore))));
  }

  private Route member(String id) {
    return concat(
        path(
            "ok-to-stop",
            () ->
                concat(
                    getOrHead(() -> withToken(CLUSTER, call -> members.okToStop(call, id))),
                    post(() ->
                        asAdminEvenIfNotReady(withoutBody(call -> members.reserveStop(call, id)))),
                    delete(() -> asAdmin(call -> members.cancelStop(call, id))))),
        path("leave", () -> post(() -> asAdmin(withoutBody(call -> members.leave(call, id))))),
        path(
            "cancel-leave",
            () -> post(() -> asAdmin(withoutBody(call -> members.cancelLeave(call, id))))),
        path(
            "remove",
            () ->
                post(() -> asAdminEvenIfNotReady(withoutBody(call -> members.remove(call, id))))));
  }

  private <T> Handler report(Supplier<CompletionStage<NodeReply<T>>> operation) {
    return call -> cluster.report(call, operation);
  }

  /** Refuses options in a body, because ignoring {@code {"dry-run":true}} would be harmful. */
  private Handler withoutBody(Handler handler) {
    return call ->
        bodies.readThen(
            call,
            UnreadBody.SHORT_BODY_BYTES,
            bytes -> {
              if (bytes.length > 0 && !JsonBodies.object(bytes).isEmpty()) {
                throw Refusal.invalid("this request takes no body; put its options in the query");
              }
              return handler.handle(call);
            });
  }

  private Route monitoring() {
    return concat(
        path(segment("health").slash("live"), () -> getOrHead(() -> open(HEALTH, node::live))),
        path(segment("health").slash("ready"), () -> getOrHead(() -> open(HEALTH, node::ready))),
        path(
            segment("health").slash("serving"), () -> getOrHead(() -> open(HEALTH, node::serving))),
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
        return FieldHandlers.fieldInUrl(object.decode(), kind, PercentText.decodePath(name));
      }
    }
  }
}
