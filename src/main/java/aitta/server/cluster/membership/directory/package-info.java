/**
 * The data directory of a node: who it belongs to, and the small files that must survive a restart.
 * The journal and the tables lie in the same directory, but belong to other packages.
 *
 * <p>Invariants: one process uses a directory at a time ({@code DataDirectory}); each file is
 * either the old one or the new one after a crash ({@code AtomicFile}); a directory that was wiped,
 * copied or replaced never counts as one that holds everything its node acknowledged ({@code
 * DirectoryIdentity}, {@code DirectoryFingerprint}, {@code DirectoryClaims}); what a removed node
 * held is moved, not deleted ({@code OrphanedDataMover}).
 */
package aitta.server.cluster.membership.directory;
