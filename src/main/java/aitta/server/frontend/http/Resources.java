package aitta.server.frontend.http;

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
import aitta.server.frontend.http.message.BackendCall;
import aitta.server.frontend.http.message.BodyReader;
import aitta.server.frontend.http.message.EdgeSettings;
import aitta.server.frontend.http.message.Telemetry;
import aitta.server.frontend.http.object.BatchRoutes;
import aitta.server.frontend.http.object.FieldRoutes;
import aitta.server.frontend.http.object.ObjectRoutes;
import aitta.server.store.Store;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/** List of all resources of the HTTP API. Each is also described in openapi.json. */
final class Resources {
  private static final String ALL = "GET HEAD PUT POST DELETE";
  private static final String OBJECT = "/v1/buckets/{bucket}/keys/{key}";

  private final List<Resource> all = new ArrayList<>();
  private final LongSupplier clock = System::currentTimeMillis;
  private final Store backend;
  private final EdgeSettings settings;
  private final BodyReader bodies;
  private final BackendCall backendCall;

  Resources(Store backend, EdgeSettings settings, BodyReader bodies, BackendCall backendCall) {
    this.backend = backend;
    this.settings = settings;
    this.bodies = bodies;
    this.backendCall = backendCall;
  }

  /** Makes the list; to be called once. */
  List<Resource> all(OpenFeeds openFeeds, Telemetry telemetry) {
    objects();
    buckets(openFeeds);
    cluster();
    NodeRoutes node = new NodeRoutes(backend, telemetry);
    always("GET HEAD", "/health/live", node::live);
    always("GET HEAD", "/health/ready", node::ready);
    always("GET HEAD", "/metrics", node::metrics);
    always("GET HEAD", "/v1/openapi.json", node::api);
    return all;
  }

  private void objects() {
    FieldRoutes fields = new FieldRoutes(backend, settings, backendCall);
    ObjectRoutes objects = new ObjectRoutes(backend, settings, bodies, backendCall, fields, clock);
    whenReady(ALL, OBJECT, call -> objects.answer(call, null));
    whenReady("POST", OBJECT + "/touch", objects::touch);
    whenReady("POST", OBJECT + "/add", call -> objects.add(call, null));
    for (PartKind kind : PartKind.values()) {
      String path = OBJECT + "/" + kind.label();
      whenReady("GET HEAD", path, call -> fields.answer(call, kind));
      if (kind.isField()) {
        whenReady(ALL, path + "/{field}", call -> objects.answer(call, kind));
      }
      if (kind.isField() && kind != PartKind.SET) {
        whenReady("POST", path + "/{field}/add", call -> objects.add(call, kind));
      }
    }
    BatchRoutes batch = new BatchRoutes(backend, settings, bodies, backendCall, fields, clock);
    whenReady("POST", "/v1/batch", batch::answer);
  }

  private void buckets(OpenFeeds openFeeds) {
    ListRoutes lists = new ListRoutes(backend, settings, backendCall, clock);
    whenReady("GET HEAD", "/v1/buckets", lists::buckets);
    whenReady("GET HEAD", "/v1/conflicts", lists::conflicts);
    BucketRoutes buckets = new BucketRoutes(backend, settings, bodies, backendCall);
    whenReady("GET HEAD PUT DELETE", "/v1/buckets/{bucket}", buckets::answer);
    DeletionRoutes deletions = new DeletionRoutes(backend, settings, backendCall);
    whenReady(
        "GET HEAD DELETE",
        "/v1/buckets/{bucket}/keys",
        call -> call.isRead() ? lists.keys(call) : deletions.start(call));
    whenReady("GET HEAD", "/v1/buckets/{bucket}/deletions/{id}", deletions::report);
    FeedRoutes feeds = new FeedRoutes(backend, settings, backendCall.inFlight(), openFeeds, clock);
    whenReady("GET HEAD", "/v1/buckets/{bucket}/changes", feeds::answer);
  }

  private void cluster() {
    ClusterRoutes cluster =
        new ClusterRoutes(backend.administration(), backend::ranges, backendCall);
    always("GET HEAD", "/v1/cluster", cluster::cluster);
    always("GET HEAD", "/v1/cluster/ring", cluster::ring);
    always("GET HEAD", "/v1/cluster/locate", cluster::locate);
    always("GET HEAD", "/v1/cluster/metrics", cluster::metrics);
    whenReady("GET HEAD POST", "/v1/cluster/repair", cluster::repair);
    MemberRoutes members = new MemberRoutes(backend.administration(), backendCall);
    whenReady("POST", "/v1/cluster/nodes/{id}/leave", members::leave);
    whenReady("POST", "/v1/cluster/nodes/{id}/remove", members::remove);
    BackupRoutes backups = new BackupRoutes(backend.administration(), bodies, backendCall);
    whenReady("POST", "/v1/cluster/backup", backups::start);
    whenReady("GET HEAD", "/v1/cluster/backup/{name}", backups::report);
    whenReady("POST", "/v1/cluster/restore", backups::restore);
    SettingsRoutes runtime = new SettingsRoutes(backend.administration(), bodies, backendCall);
    whenReady("GET HEAD PUT", "/v1/cluster/settings", runtime::answer);
    ConsoleRoutes console = new ConsoleRoutes();
    always("GET HEAD", "/", console::page);
    always("GET HEAD", "/docs", console::toDocumentation);
    always("GET HEAD", "/console/{file}", console::file);
    always("GET HEAD", "/docs/{file}", console::documentation);
  }

  /** Adds a resource that is open whether the node is ready or not. */
  private void always(String methods, String path, Resource.Handler handler) {
    add(false, methods, path, handler);
  }

  private void whenReady(String methods, String path, Resource.Handler handler) {
    add(true, methods, path, handler);
  }

  private void add(boolean whenReady, String methods, String path, Resource.Handler handler) {
    List<String> allowed = List.of(methods.split(" "));
    all.add(new Resource(path, Resource.cut(path), allowed, whenReady, handler));
  }
}
