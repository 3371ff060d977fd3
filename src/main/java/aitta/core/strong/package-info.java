/**
 * The data model of strong buckets: values, maps, sets, sorted sets, lists and streams with their
 * expiry, stored as rows. This package contains no replication. A range's leader executes requests
 * serially in a transaction, and the Raft log commits the resulting row changes:
 *
 * <pre>{@code
 * Transaction entry = new Transaction(committedRows, entryNumber, entryMillis, writerId);
 * ObjectStore objects = new ObjectStore(entry);
 *
 * byte[] old = objects.value(key);                        // GET; throws WrongTypeException
 * objects.setValue(key, bytes, ObjectStore.NEVER);        // SET
 * objects.changeValue(key, more);                         // APPEND: keeps the expiry
 * objects.expireAt(key, objects.millis() + 10_000);       // EXPIRE
 * objects.fields(cart, ObjectType.MAP).put(name, value);  // HSET; true if the field is new
 * objects.fields(cart, ObjectType.MAP).all();             // HGETALL
 * objects.sortedSet(best).fromRank(10, false);            // ZRANGE
 * objects.list(jobs).addLast(job);                        // RPUSH
 *
 * objects.atomically(() -> ...);                          // all or nothing, also within MULTI
 *
 * EntryEffects effects = entry.effects();                 // replicated, then applied by each owner
 * }</pre>
 *
 * <p>{@link aitta.core.strong.request.ObjectRequestExecutor} executes the requests of the HTTP API
 * in this way, and {@link aitta.core.strong.RangeListing} builds the entries of listings.
 *
 * <ul>
 *   <li>Responses, including those to reads, are sent once the entry is committed. An {@linkplain
 *       aitta.core.strong.row.Transaction#isEmpty empty} transaction needs no entry.
 *   <li>No code reads a clock. Each entry has a timestamp, which never decreases. The entry that
 *       encounters an expired object deletes it, so a later leader with a slower clock cannot
 *       return the object again.
 *   <li>Fields are stored under their object's <em>generation</em>, a unique id, instead of its
 *       key. Deleting, renaming or replacing an object therefore costs a few rows, however many
 *       fields it has. Orphaned fields are {@linkplain aitta.core.strong.request.Cleaner cleaned
 *       up} later.
 *   <li>Each change has an id that is higher than all earlier ones in its log. Clients identify a
 *       version by that id together with the random writer id of the leader's term.
 * </ul>
 */
package aitta.core.strong;
