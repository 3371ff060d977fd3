package aitta.server.persistence.journal;

/**
 * An event that may wait briefly in order to share the fsync of the next write, which would
 * otherwise queue behind it. It is as durable as any other event once it is acknowledged.
 */
public interface DeferrableEvent {
  boolean isDeferrable();
}
