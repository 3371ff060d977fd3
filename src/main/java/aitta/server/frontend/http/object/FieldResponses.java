package aitta.server.frontend.http.object;

import aitta.api.ProblemType;
import aitta.api.wire.BatchResponse;
import aitta.api.wire.FieldPage;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.FieldOrder;
import aitta.core.request.Outcome;
import aitta.core.request.StoredFieldPage;
import aitta.core.strong.DecimalText;
import aitta.core.version.Version;
import aitta.server.frontend.http.response.HttpDates;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.Cursor;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Builds the responses that show a page of an object's fields. Only strong buckets have fields. */
final class FieldResponses {
  private FieldResponses() {}

  /**
   * Builds the response to a read of a whole map, set, sorted set, list or stream.
   *
   * @param read the first page of elements, which is not empty
   * @param context the context token of the object's last change
   */
  static HttpResponse ofObject(Outcome.FieldsRead read, String context, ReadConditions conditions) {
    HttpResponse response =
        switch (conditions.evaluateForCollection()) {
          case SEND -> page(read, kindOf(read.page()));
          case NOT_MODIFIED -> Responses.empty(304);
          case FAILED ->
              Problems.response(
                  ProblemType.PRECONDITION_FAILED,
                  "the object is a collection and has no ETag; only If-Match: * can match it");
        };
    return response.addHeader(RawHeader.create("Aitta-Context", context));
  }

  /** Builds the batch result that corresponds to {@link #ofObject}. */
  static BatchResponse.Result toOperation(Outcome.FieldsRead read, String context) {
    return BatchResponse.Result.of(document(read.page(), kindOf(read.page())), context);
  }

  /** Builds a 200 response with a page of fields. The page may be empty. */
  static HttpResponse page(Outcome.FieldsRead read, PartKind kind) {
    List<HttpHeader> headers =
        Responses.headersWith("Aitta-Quorum", read.answered() + "/" + read.n());
    headers.add(RawHeader.create("Aitta-Kind", kind.label()));
    long expires = expiresAtMillis(read.page());
    if (expires != 0) {
      headers.add(RawHeader.create("Aitta-Expires", HttpDates.header(expires)));
    }
    return Responses.json(200, headers, document(read.page(), kind));
  }

  private static FieldPage document(StoredFieldPage page, PartKind kind) {
    long expires = expiresAtMillis(page);
    return new FieldPage(
        kind.label(),
        page.fields().stream().map(FieldResponses::field).toList(),
        expires == 0 ? null : HttpDates.json(expires),
        page.hasMore()
            ? Cursor.encode(new String(FieldOrder.next(page.last()), StandardCharsets.ISO_8859_1))
            : null);
  }

  private static PartKind kindOf(StoredFieldPage page) {
    return page.fields().get(0).key().partKind();
  }

  /**
   * Returns the object's expiry time, which is stored with each of its fields. Returns 0 if the
   * object does not expire or the page is empty.
   */
  private static long expiresAtMillis(StoredFieldPage page) {
    return page.fields().isEmpty() ? 0 : versionOf(page.fields().get(0)).expiresAtMillis();
  }

  /**
   * Returns the only version of a field. Fields exist only in strong buckets, so they never have
   * siblings.
   */
  private static Version versionOf(StoredFieldPage.Field field) {
    return field.siblings().versions().get(0);
  }

  private static FieldPage.Field field(StoredFieldPage.Field field) {
    Key key = field.key();
    String name = FieldText.name(key);
    Version version = FieldText.shown(key, versionOf(field));
    boolean isNumber =
        key.kind() == PartKind.RANKING
            || version.contentType().equals(DecimalText.TYPE)
                && version.contentEncoding().isEmpty()
                && DecimalText.parse(version.value()) != null;
    if (isNumber || key.kind() == PartKind.SET) {
      String number = isNumber ? new String(version.value(), StandardCharsets.US_ASCII) : null;
      return new FieldPage.Field(name, number, version.etag(), null, null, null);
    }
    return new FieldPage.Field(
        name,
        null,
        version.etag(),
        version.contentType(),
        version.contentEncoding().isEmpty() ? null : version.contentEncoding(),
        version.value());
  }
}
