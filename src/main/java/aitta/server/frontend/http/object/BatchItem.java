package aitta.server.frontend.http.object;

import aitta.core.model.PartKind;
import aitta.server.support.security.Role;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One parsed operation of a batch, whose values have not been validated yet.
 *
 * @param part the type of container (map, set, list and so on) if the operation targets a single
 *     element; null if it targets the whole object
 * @param fields the operation's JSON fields; see {@link aitta.api.wire.BatchRequest.Operation}
 */
record BatchItem(Kind kind, @Nullable PartKind part, Map<String, String> fields) {
  BatchItem {
    fields = Collections.unmodifiableMap(fields); // Map.copyOf would reject the null values.
  }

  /** The type of an operation, with the JSON fields that the type accepts. */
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

    /** Returns the value of the JSON field {@code op} for this type. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  @Nullable String get(String field) {
    return fields.get(field);
  }

  /** Returns a field whose presence {@link BatchParser} has checked. */
  String required(String field) {
    return Objects.requireNonNull(get(field));
  }

  /** Returns the role that the client needs on the bucket. */
  Role requiredRole() {
    return kind == Kind.GET ? Role.READER : Role.WRITER;
  }
}
