package aitta.server.support.security;

import java.util.List;

/** Access that each resource of the HTTP API requires, by its template and the method. */
public final class AccessRules {
  private static final RequiredAccess READ = new RequiredAccess.OnBucket(Role.READER);
  private static final RequiredAccess WRITE = new RequiredAccess.OnBucket(Role.WRITER);
  private static final RequiredAccess CONFIGURE = new RequiredAccess.OnBucket(Role.ADMIN);
  private static final RequiredAccess STEER = new RequiredAccess.Everywhere(Role.ADMIN);

  /** Start of the templates of an object and its parts. */
  private static final String OBJECT = "/v1/buckets/{bucket}/keys/{key}";

  private static final List<String> READS = List.of("GET", "HEAD");
  private static final List<String> CHANGES = List.of("PUT", "POST", "DELETE");

  private AccessRules() {}

  /**
   * Required access of a resource.
   *
   * @param template such as {@code /v1/buckets/{bucket}}
   * @return for unlisted resources, the role admin on all buckets
   */
  public static RequiredAccess of(String method, String template) {
    return READS.contains(method) ? toRead(template) : toChange(method, template);
  }

  private static RequiredAccess toRead(String template) {
    return switch (template) {
      case "/", "/console/{file}", "/docs", "/docs/{file}", "/health/live", "/health/ready" ->
          RequiredAccess.Plain.OPEN;
      // The listings show only buckets that the token may read.
      case "/metrics", "/v1/openapi.json", "/v1/buckets", "/v1/conflicts" ->
          RequiredAccess.Plain.ANY_TOKEN;
      // Clients learn from them which node to ask; no bucket or key shows.
      case "/v1/cluster", "/v1/cluster/ring", "/v1/cluster/locate", "/v1/cluster/metrics" ->
          RequiredAccess.Plain.ANY_TOKEN;
      case "/v1/buckets/{bucket}",
          "/v1/buckets/{bucket}/keys",
          "/v1/buckets/{bucket}/changes",
          "/v1/buckets/{bucket}/deletions/{id}" ->
          READ;
      default -> template.startsWith(OBJECT) ? READ : STEER;
    };
  }

  private static RequiredAccess toChange(String method, String template) {
    if (template.startsWith(OBJECT) && CHANGES.contains(method)) {
      return WRITE;
    }
    return switch (method + " " + template) {
      case "DELETE /v1/buckets/{bucket}/keys" -> WRITE;
      case "PUT /v1/buckets/{bucket}", "DELETE /v1/buckets/{bucket}" -> CONFIGURE;
      // Each operation is judged by itself.
      case "POST /v1/batch" -> RequiredAccess.Plain.ANY_TOKEN;
      default -> STEER;
    };
  }
}
