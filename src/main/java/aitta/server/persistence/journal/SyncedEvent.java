package aitta.server.persistence.journal;

/**
 * Marks an event that the journal fsyncs before it acknowledges the event, even with {@code
 * durability = periodic}. Use it where the loss of the event would also destroy older data.
 */
public interface SyncedEvent {}
