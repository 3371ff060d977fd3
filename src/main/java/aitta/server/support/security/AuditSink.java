package aitta.server.support.security;

/** Records admin actions and denied requests. Implementations are thread-safe. */
@FunctionalInterface
public interface AuditSink {
  AuditSink NONE = event -> {};

  void log(AuditEvent event);
}
