/**
 * Storage for event-sourced actors: the event journal, the RocksDB state, and what connects them.
 * This is the local persistence engine of Dynamo, SOSP 2007, section 5.
 *
 * <p>An actor persists domain events in the journal and derives the rows of its {@link
 * aitta.server.persistence.EventSourcedTable} from them. The flushed table is the actor's snapshot.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A row reaches RocksDB only after the journal has confirmed its event.
 *   <li>An event is deleted from the journal only after its rows have been flushed ({@link
 *       aitta.server.persistence.Checkpointer}) or its table has been dropped ({@link
 *       aitta.server.persistence.DroppedTables}).
 *   <li>An actor does not start if events are missing between its table and its journal.
 * </ul>
 */
package aitta.server.persistence;
