package aitta.server.frontend.http.object;

import aitta.core.model.PartKind;
import aitta.server.support.security.Role;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One operation of a batch as it was sent: well-formed, but not checked yet.
 *
 * @param part kind of the field that it names; null for the object itself
 * @param fields its JSON, see {@link aitta.api.BatchRequest.Operation}
 */
record BatchItem(Kind kind, PartKind part, Map<String, String> fields) {
  BatchItem {
    fields = Collections.unmodifiableMap(fields); // some are null
  }

  /** What an operation does, and the fields of its JSON. */
  enum Kind {
    GET("op bucket key map set ranking list stream"),
    PUT(
        "op bucket key map set ranking list stream value contentType contentEncoding context ttl"
            + " ifMatch ifNoneMatch idempotencyKey"),
    DELETE("op bucket key map set ranking context ifMatch ifNoneMatch idempotencyKey"),
    ADD("op bucket key map ranking number ttl idempotencyKey");

    private final List<String> fields;

    Kind(String fields) {
      this.fields = List.of(fields.split(" "));
    }

    public List<String> fields() {
      return fields;
    }

    /** Name in JSON. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Returns a field; null where it was not sent. */
  String get(String field) {
    return fields.get(field);
  }

  /** Returns the role that the client needs on the bucket. */
  Role requiredRole() {
    return kind == Kind.GET ? Role.READER : Role.WRITER;
  }
}
