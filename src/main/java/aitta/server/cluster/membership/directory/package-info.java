/**
 * The data directory of a node: its identity, and the small files that must survive a restart. The
 * event journal and the tables are stored in the same directory, but belong to other packages.
 *
 * <p>Invariants: only one process uses a directory at a time ({@code DataDirectory}). After a
 * crash, each file has either its old or its new content ({@code AtomicFile}). A directory that was
 * wiped, copied or replaced is never assumed to hold all writes that its node acknowledged ({@code
 * DirectoryIdentity}, {@code DirectoryFingerprint}, {@code DirectoryClaims}). The data of a removed
 * node is neither moved nor deleted.
 */
package aitta.server.cluster.membership.directory;
