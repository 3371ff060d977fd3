/**
 * Stores the files of backups in a directory or in an S3-compatible bucket, behind the interface
 * {@link aitta.server.backup.storage.BackupStorage}. This package knows nothing about the contents
 * of the files.
 *
 * <p>Invariants: files are streamed, so memory use does not depend on their size. Only this package
 * uses the AWS SDK, and it loads the SDK on the first request to a bucket. No error message
 * contains credentials.
 */
package aitta.server.backup.storage;
