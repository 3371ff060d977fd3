package aitta.server.support.security;

/** Records admins' actions and refused attempts. Callable from any thread. */
@FunctionalInterface
public interface AuditSink {
  AuditSink NONE = event -> {};

  void keep(AuditEvent event);
}
