/**
 * The accounts from which a node's work draws its heap memory (guarantee 12). Work holds a {@link
 * aitta.server.support.memory.Permit} of an {@link aitta.server.support.memory.Account} for as long
 * as it holds the data. "Flow control" in architecture.md explains the model.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No thread blocks to wait for memory.
 *   <li>A permit holds nothing while it waits, and work waits only for accounts that {@link
 *       aitta.server.support.memory.Accounts} lists after those it holds. Waiting therefore cannot
 *       deadlock.
 *   <li>All accounts are empty on a node that has no work.
 * </ul>
 */
@NullMarked
package aitta.server.support.memory;

import org.jspecify.annotations.NullMarked;
