package aitta.api.wire;

import aitta.api.Problem;
import aitta.api.SiblingList;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The response to {@code POST /v1/batch}: one result per operation, in request order. */
public record BatchResponse(List<Result> results) {
  public BatchResponse {
    results = List.copyOf(results);
  }

  /**
   * The result of one operation. Components that do not apply to its status are null.
   *
   * @param status 200, 204, 300, 404, or the status of {@code problem}
   * @param value base64 in JSON; the array is not copied and must not be modified
   * @param etag the ETag of the version or of the whole set of siblings, without quotes
   * @param lastModified the time of the write (RFC 3339)
   * @param expires the expiry time (RFC 3339)
   * @param siblings the concurrent versions, if the status is 300
   * @param kind the data type if the key holds fields, such as {@code map}. {@link FieldPage}
   *     describes {@code kind}, {@code fields} and {@code next}.
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Result(
      int status,
      byte @Nullable [] value,
      @Nullable String contentType,
      @Nullable String contentEncoding,
      @Nullable String etag,
      @Nullable String lastModified,
      @Nullable String expires,
      @Nullable List<SiblingList.Sibling> siblings,
      @Nullable String kind,
      @Nullable List<FieldPage.Field> fields,
      @Nullable String next,
      @Nullable String context,
      @Nullable Problem problem) {

    /** Creates a result without a value. */
    public static Result of(int status, @Nullable String etag, @Nullable String context) {
      return new Result(
          status, null, null, null, etag, null, null, null, null, null, null, context, null);
    }

    public static Result of(Problem problem) {
      return of(problem, null, null);
    }

    /** Creates the result of an operation whose condition did not hold. */
    public static Result of(Problem problem, @Nullable String etag, @Nullable String context) {
      return new Result(
          problem.status(),
          null,
          null,
          null,
          etag,
          null,
          null,
          null,
          null,
          null,
          null,
          context,
          problem);
    }

    /** Creates the result of a read that found one version. */
    public static Result of(SiblingList.Sibling one, String context) {
      return new Result(
          200,
          one.value(),
          one.contentType(),
          one.contentEncoding(),
          one.etag(),
          one.lastModified(),
          one.expires(),
          null,
          null,
          null,
          null,
          context,
          null);
    }

    /** Creates the result of a read that found several versions. */
    public static Result of(List<SiblingList.Sibling> siblings, String etag, String context) {
      return new Result(
          300, null, null, null, etag, null, null, siblings, null, null, null, context, null);
    }

    /** Creates the result of a read that found an object with fields. */
    public static Result of(FieldPage page, String context) {
      return new Result(
          200,
          null,
          null,
          null,
          null,
          null,
          page.expires(),
          null,
          page.kind(),
          page.fields(),
          page.next(),
          context,
          null);
    }
  }
}
