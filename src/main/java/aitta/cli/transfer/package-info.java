/**
 * Exports and imports buckets as NDJSON or tar archives, imports CSV and TSV files, and restores
 * backups.
 *
 * <p>An export lists keys with their sizes, fetches the values in several concurrent batches of
 * bounded size, and writes them in order. An import reads items, writes them in batches of the same
 * size, and optionally reads them back for verification.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Memory use is bounded by the batches in flight, regardless of the number of keys.
 *   <li>A {@link aitta.cli.transfer.Checkpoint} counts only items that the cluster has acknowledged
 *       or that are on disk. Resuming repeats about a second of work, which is harmless, and
 *       requires the same cluster, bucket and file.
 *   <li>A transfer either completes, or fails with a message that names the key and can then be
 *       resumed.
 * </ul>
 */
package aitta.cli.transfer;
