/**
 * Simulation of whole clusters in one thread, in the manner of FoundationDB and TigerBeetle. Runs
 * the actors of production over a simulated network, clock and disk; a seed replays a run exactly.
 *
 * <p>Dispatchers, timers and journals of the actor systems are replaced by the {@link
 * aitta.simulation.Timeline}. So a timer of ten minutes costs nothing, and a node can be suspended,
 * killed between any two messages, and restarted from its disk.
 *
 * <p>Faults: messages are delayed, reordered, repeated and lost; links are cut, also one way; nodes
 * crash, pause, or believe others unreachable; writes fail, with the event on disk or not; disks
 * are slow, lost, or restored from a backup, noticed or not; tables of logs are damaged, and nodes
 * crash while they replace them; logs run out of disk and memory; clocks differ by hours, leap, and
 * stand still while a machine is suspended. Clients close their connection before the answer, and
 * write something newer. Nodes join, leave and are removed meanwhile. {@link
 * aitta.simulation.DecisionTrigger} places faults at the moment when owners decide. Each seed has
 * one theme, see {@link aitta.simulation.Scenes}.
 *
 * <p>Invariants checked:
 *
 * <ul>
 *   <li>At rest, all owners have the same siblings, with each acknowledged version or one that
 *       replaced it ({@link aitta.simulation.WriteLedger}). After the loss of a disk, this holds
 *       for versions acknowledged by a quorum.
 *   <li>A strict read returns what a strict quorum acknowledged before, and nothing that was
 *       replaced by it. Deleted values do not return.
 *   <li>A field is there unless something can have ended it, and is gone if something must have: at
 *       rest, for conditions, and in strict reads of all fields ({@link
 *       aitta.simulation.LifeClients}).
 *   <li>A client that is alone, and asks strict quorums, is answered as by a single copy, whatever
 *       it does to an object ({@link aitta.simulation.LoneClient}).
 *   <li>No dot is used twice. Of several conditional writes over one version, one wins.
 *   <li>A write whose client has gone, or that was given to another owner, never replaces a later
 *       one.
 *   <li>Keys written while an owner was away are listed after its return, and a deletion of all
 *       keys leaves none of them.
 *   <li>Answers on strong buckets, those of reads and refusals too, are those of one order of all
 *       requests that agrees with real time; in the end all owners have the same rows ({@link
 *       aitta.simulation.StrongHistory}).
 *   <li>A job that was acknowledged is given to one of those who wait for jobs, or is still there;
 *       where there is one, nobody waits ({@link aitta.simulation.JobClients}).
 *   <li>Whoever follows a bucket, and goes on from any of its cursors at any owner, knows in the
 *       end what the owners have, or was told to begin anew. Each key has one entry in the index of
 *       changes ({@link aitta.simulation.FeedReaders}).
 *   <li>A restore of the continuous backup has what the owners have, deletes included, though nodes
 *       can't save for long, and leaves out nothing of an owner ({@link
 *       aitta.simulation.SimulatedBackup}).
 *   <li>A client is told of success only when as many nodes as promised have the version on disk.
 *   <li>Each epoch of a range has one replica set. At rest, exactly its owners have a replica, and
 *       all nodes know the same ring.
 *   <li>At any moment, every possible strict quorum knows what a strict quorum acknowledged ({@link
 *       aitta.simulation.QuorumWatch}).
 *   <li>Every run comes to rest: all replicas caught up, no hints or open questions left, every
 *       request answered once, no failed part, no permit to replay events lost.
 * </ul>
 *
 * <p>Siblings that are too large to be joined stay apart until a client merges them.
 *
 * <p>Not promised: peers notice a restored disk only if they know its replicas to have been further
 * ahead ({@link aitta.simulation.DiskRollback}). Strict reads wait for an operator if too few
 * replicas are caught up: after the loss of a disk, after a forced removal of most owners, or with
 * two owners of which one is new. Plain writes do not wait, and replace what can be found out.
 *
 * <p>A failing plan is shrunk ({@link aitta.simulation.Shrinker}) and printed with its trace.
 * {@link aitta.simulation.FlawsTest} makes deliberate mistakes, and the simulation must find each;
 * {@link aitta.simulation.FoundSeedsTest} repeats runs that once failed; a {@link
 * aitta.simulation.Schedule} can vary them.
 *
 * <p>The build runs 3,000 seeds, and 600 with strong buckets; {@code mvn test -Dtest=SimulationTest
 * -Daitta.simulation.schedules=N} sets another number. For long runs, use {@link
 * aitta.simulation.LongRun} and {@link aitta.simulation.FlawRun} from the command line; {@code
 * -Daitta.simulation.messages=true} adds each message to the traces, and {@code
 * -Daitta.simulation.step=14} takes seeds at that distance, which often have one theme.
 */
package aitta.simulation;
