package aitta.server.support.security;

import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Access control, encryption and audit of the HTTP port.
 *
 * @param tokens asked with every request; null where access control is off
 * @param tls asked with every connection; null for plain HTTP
 * @param audit told of admins' actions and of refused attempts
 */
public record Protection(Supplier<TokenTable> tokens, Supplier<SSLEngine> tls, AuditSink audit) {
  /** No protection: everybody may do everything. */
  public static final Protection NONE = new Protection(null, null, AuditSink.NONE);
}
