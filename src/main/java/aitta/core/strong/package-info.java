/**
 * Objects of strong buckets, as rows of one replicated log: values, maps, sets and rankings with
 * their expiry, and the transactions that change them. Here is nothing of replication. The log's
 * leader runs what waits, one after the other, and the log decides what has changed:
 *
 * <pre>{@code
 * Transaction entry = new Transaction(decidedRows, entryNumber, timeOfTheEntry, writerId);
 * ObjectStore objects = new ObjectStore(entry);
 *
 * byte[] old = objects.value(key);                        // GET; throws WrongTypeException
 * objects.setValue(key, bytes, ObjectStore.NEVER);        // SET
 * objects.changeValue(key, more);                         // APPEND: keeps the expiry
 * objects.expireAt(key, objects.millis() + 10_000);       // EXPIRE
 * objects.fields(cart, ObjectType.MAP).put(name, value);        // HSET; true if the field is new
 * for (Fields.Field one : objects.fields(cart, ObjectType.MAP).all()) { ... }              // HGETALL
 * objects.sortedSet(best).byScore(StoredSortedSet.before(10), StoredSortedSet.behind(20), false);      // ZRANGE
 *
 * objects.list(jobs).addLast(job);                                                    // RPUSH
 *
 * objects.atomically(() -> ...);                          // all or nothing, also within MULTI
 *
 * EntryEffects effects = entry.effects();                      // to the log; then to the rows, anywhere
 * }</pre>
 *
 * <p>{@link aitta.core.strong.request.ObjectRequestExecutor} does so for requests of the HTTP API,
 * and {@link aitta.core.strong.RangeListing} makes the entries of listings.
 *
 * <ul>
 *   <li>Answers, also those of reads, are given once the entry is decided; at once if it
 *       {@linkplain aitta.core.strong.row.Transaction#isEmpty is empty}.
 *   <li>Nobody reads a clock: the entry has a time, which never falls. What has ended is deleted by
 *       the entry that meets it, so that no later leader, with another clock, shows it again.
 *   <li>Fields lie under the generation of their object, not under its name: deleting, renaming or
 *       replacing an object costs a few rows, however many fields it has. What is left of it is
 *       {@linkplain aitta.core.strong.request.Cleaner cleared} later.
 *   <li>Each change has an id that is higher than all earlier ones in its log. Clients identify a
 *       version by that id together with the random writer id of the leader's term.
 * </ul>
 */
package aitta.core.strong;
