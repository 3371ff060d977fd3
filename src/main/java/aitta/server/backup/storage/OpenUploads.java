package aitta.server.backup.storage;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.NoSuchUploadException;

/**
 * Tracks the multipart uploads of this process, and aborts the ones that a crash or a failed store
 * has left open. A store would keep their parts, and charge for them, forever. This class is
 * thread-safe.
 */
final class OpenUploads {
  private static final Duration SEARCH_INTERVAL = Duration.ofDays(1);

  /** The age at which another node's upload is aborted, because that node may never return. */
  private static final Duration MAX_AGE = Duration.ofDays(7);

  private final Set<String> active = ConcurrentHashMap.newKeySet(); // The keys of the objects.

  // The first search is due at once, because an earlier process may have crashed.
  private final AtomicReference<Instant> nextSearch = new AtomicReference<>(Instant.MIN);

  /** Protects an upload from being aborted. Call this method before the upload is created. */
  void begin(String key) {
    active.add(key);
  }

  /**
   * Records that an upload is no longer in use.
   *
   * @param isSettled whether the store has confirmed that it completed or aborted the upload
   */
  void end(String key, boolean isSettled) {
    active.remove(key);
    if (!isSettled) {
      nextSearch.set(Instant.MIN);
    }
  }

  /** Implements {@link BackupStorage#discardAbandonedFiles}. */
  void abortAbandoned(BucketStorage root, String owner) throws IOException {
    Instant now = Instant.now();
    if (now.isBefore(nextSearch.get())) {
      return;
    }
    nextSearch.set(now.plus(SEARCH_INTERVAL));
    try {
      root.connection()
          .send("remove the unfinished uploads in", root.toString(), s3 -> search(s3, root, owner));
    } catch (IOException e) {
      nextSearch.set(Instant.MIN);
      throw e;
    }
  }

  private Void search(S3Client s3, BucketStorage root, String owner) {
    String prefix = root.location().prefix();
    Instant tooOld = Instant.now().minus(MAX_AGE);
    for (MultipartUpload upload :
        s3.listMultipartUploadsPaginator(list -> list.bucket(root.bucket()).prefix(prefix))
            .uploads()) {
      // The bucket may also hold the uploads of other programs, which must stay.
      String[] path = upload.key().substring(prefix.length()).split("/");
      boolean isOfBackup = path.length == 3 && path[2].endsWith(".zst");
      boolean isOld = upload.initiated() != null && upload.initiated().isBefore(tooOld);
      if (isOfBackup && (isOld || path[1].equals(owner))) {
        abort(s3, root.bucket(), upload);
      }
    }
    return null;
  }

  private void abort(S3Client s3, String bucket, MultipartUpload upload) {
    if (active.contains(upload.key())) {
      // This may be an earlier attempt at the same object, so look again later.
      nextSearch.set(Instant.MIN);
      return;
    }
    try {
      s3.abortMultipartUpload(
          abort -> abort.bucket(bucket).key(upload.key()).uploadId(upload.uploadId()));
    } catch (NoSuchUploadException e) {
      // The upload has been completed or aborted since the listing.
    }
  }
}
