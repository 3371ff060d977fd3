package aitta.server.support.security;

import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The access control, encryption and auditing that apply to client connections.
 *
 * @param tokens supplies the valid tokens for each request; null if access control is disabled
 * @param tls supplies a TLS engine for each connection; null for plain HTTP
 * @param audit receives admin actions and denied requests
 */
public record Protection(
    @Nullable Supplier<TokenTable> tokens,
    @Nullable Supplier<SSLEngine> tls,
    Consumer<AuditEvent> audit) {
  /** Disables access control, encryption and auditing, so every client may do everything. */
  public static final Protection NONE = new Protection(null, null, event -> {});
}
