package aitta.server.frontend.http;

import aitta.server.frontend.http.message.AccessGuard;
import aitta.server.frontend.http.message.AnswerBuilder;
import aitta.server.frontend.http.message.ApiCall;
import aitta.server.frontend.http.message.BodyReader;
import aitta.server.frontend.http.message.Problems;
import aitta.server.frontend.http.message.Refusal;
import aitta.server.store.Store;
import aitta.server.support.security.AccessRules;
import aitta.server.support.security.RequiredAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Finds the resource that a path names. Compares raw text, so an unusual encoding of a fixed
 * segment does not match.
 */
final class Router {
  private static final List<String> TAKE_BODIES = List.of("PUT", "POST");

  /**
   * A resource with its access rules.
   *
   * @param needs access required, by method
   */
  private record Place(Resource resource, Map<String, RequiredAccess> needs, boolean ofBucket) {
    static Place of(Resource resource) {
      Map<String, RequiredAccess> needs = new HashMap<>();
      resource
          .methods()
          .forEach(method -> needs.put(method, AccessRules.of(method, resource.template())));
      return new Place(resource, needs, resource.template().startsWith("/v1/buckets/{bucket}"));
    }
  }

  private final Store backend;
  private final AccessGuard guard;
  private final List<Place> places;

  Router(Store backend, AccessGuard guard, List<Resource> resources) {
    this.backend = backend;
    this.guard = guard;
    this.places = resources.stream().map(Place::of).toList();
  }

  CompletionStage<HttpResponse> answer(ApiCall call) throws Refusal {
    String path = call.target().path();
    List<String> segments = path.startsWith("/") ? Resource.cut(path) : List.of(); // or *
    for (Place place : places) {
      List<String> captured = place.resource().match(segments);
      if (captured != null) {
        call.at(place.resource().template(), captured);
        return toResource(call, place, captured);
      }
    }
    guard.admitAnybody(call);
    if (path.equals("*") && call.method().equals("OPTIONS")) {
      return options(List.of("GET", "HEAD", "PUT", "POST", "DELETE"));
    }
    throw nothingAt(path, segments);
  }

  private CompletionStage<HttpResponse> toResource(ApiCall call, Place place, List<String> captured)
      throws Refusal {
    Resource resource = place.resource();
    List<String> methods = resource.methods();
    RequiredAccess need = place.needs().get(call.method());
    if (need == null) {
      guard.admitAnybody(call);
      if (call.method().equals("OPTIONS")) {
        return options(methods);
      }
      throw Problems.methodNotAllowed(call.method(), allowed(methods));
    }
    guard.admit(call, need, place.ofBucket() ? captured.get(0) : null);
    if (!TAKE_BODIES.contains(call.method())) {
      BodyReader.expectNone(call);
    }
    String reason = resource.whenReady() ? backend.notReadyBecause() : null;
    if (reason != null) {
      throw Problems.notReady(reason + "; nothing was done");
    }
    return resource.handler().answer(call);
  }

  private static CompletionStage<HttpResponse> options(List<String> methods) {
    List<HttpHeader> headers = AnswerBuilder.headersWith("Allow", allowed(methods));
    return CompletableFuture.completedFuture(AnswerBuilder.empty(204, headers));
  }

  private static String allowed(List<String> methods) {
    return String.join(", ", methods) + ", OPTIONS";
  }

  private static Refusal nothingAt(String path, List<String> segments) {
    String meant = "";
    if (path.startsWith("/v1/buckets/") && segments.size() > 3) {
      if (segments.size() > 5 && segments.get(3).equals("keys")) {
        meant = "; a slash inside a key is written as %2F";
      } else if (segments.size() == 4 && !segments.get(3).isEmpty()) {
        meant = "; a key is at /v1/buckets/" + segments.get(2) + "/keys/" + segments.get(3);
      }
    }
    return Problems.notFound("there is nothing at " + path + meant);
  }
}
