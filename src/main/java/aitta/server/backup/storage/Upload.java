package aitta.server.backup.storage;

import aitta.core.model.Md5;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.apache.commons.compress.utils.BoundedSeekableByteChannelInputStream;
import org.apache.commons.io.function.IOFunction;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * Writes an object whose length is not known in advance. A small object takes one request, and a
 * larger one is a multipart upload. In both cases, the store shows the object only once it is
 * complete. Not thread-safe.
 *
 * <p>A part must be sent again if its request fails, and the parts of a large object do not fit in
 * the heap. The current part is therefore collected in a local file, which has no name and so
 * disappears with the process.
 */
final class Upload extends BackupStorage.NewFile {
  static final int MAX_PARTS = 10_000;
  static final long FIRST_PART_BYTES = 5 << 20;
  private static final int PARTS_PER_DOUBLING = 100;
  private static final int MAX_DOUBLINGS = 9;

  /** A store that has just failed must not delay the report of that failure for long. */
  private static final Duration ABORT_TIMEOUT = Duration.ofSeconds(5);

  private final BucketStorage folder;
  private final String name;
  private final String key;
  private final MessageDigest md5 = Md5.start();
  private final FileChannel part;
  private final List<CompletedPart> parts = new ArrayList<>();
  private long partBytes;
  private boolean isMultipart;
  private @Nullable String uploadId;
  private boolean isCommitted;
  private boolean isClosed;

  Upload(BucketStorage folder, String name) throws IOException {
    this.folder = folder;
    this.name = name;
    this.key = folder.key(name);
    part =
        FileChannel.open(
            folder.scratch().resolve("upload-" + UUID.randomUUID()),
            StandardOpenOption.CREATE_NEW,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
  }

  /**
   * Returns the size of a part, counted from 0. The size grows from 5 MiB to 2.5 GiB, so that the
   * 10,000 parts that S3 allows hold terabytes, and the 1,000 that some other stores allow hold 499
   * GiB.
   */
  static long sizeOfPart(int index) {
    return FIRST_PART_BYTES << Math.min(MAX_DOUBLINGS, index / PARTS_PER_DOUBLING);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    int end = offset + length;
    for (int at = offset; at < end; ) {
      if (partBytes == sizeOfPart(parts.size())) {
        sendPart();
      }
      int room = (int) Math.min(end - at, sizeOfPart(parts.size()) - partBytes);
      int count = part.write(ByteBuffer.wrap(bytes, at, room), partBytes);
      md5.update(bytes, at, count);
      partBytes += count;
      at += count;
    }
  }

  private void sendPart() throws IOException {
    if (parts.size() == MAX_PARTS) {
      throw new IOException(folder.describe(name) + " exceeds the largest size of an object");
    }
    if (!isMultipart) {
      isMultipart = true;
      folder.uploads().begin(key);
      uploadId =
          send(s3 -> s3.createMultipartUpload(create -> create.bucket(folder.bucket()).key(key)))
              .uploadId();
    }
    parts.add(send(this::uploadPart));
    partBytes = 0;
  }

  private CompletedPart uploadPart(S3Client s3) {
    int number = parts.size() + 1;
    String checksum = checksum();
    String tag =
        s3.uploadPart(
                upload ->
                    upload
                        .bucket(folder.bucket())
                        .key(key)
                        .uploadId(uploadId)
                        .partNumber(number)
                        .contentMD5(checksum),
                body())
            .eTag();
    return CompletedPart.builder().partNumber(number).eTag(tag).build();
  }

  @Override
  public void commit() throws IOException {
    if (isMultipart) {
      sendPart();
      send(s3 ->
          s3.completeMultipartUpload(complete ->
              complete
                  .bucket(folder.bucket())
                  .key(key)
                  .uploadId(uploadId)
                  .multipartUpload(all -> all.parts(parts))));
    } else {
      String checksum = checksum();
      send(s3 ->
          s3.putObject(put -> put.bucket(folder.bucket()).key(key).contentMD5(checksum), body()));
    }
    isCommitted = true;
  }

  private <T> T send(IOFunction<S3Client, T> request) throws IOException {
    return folder.connection().send("write", folder.describe(name), request);
  }

  /** Returns the checksum of the current part, and starts that of the next part. */
  private String checksum() {
    return Base64.getEncoder().encodeToString(md5.digest());
  }

  private RequestBody body() {
    return RequestBody.fromContentProvider(
        () -> new BoundedSeekableByteChannelInputStream(0, partBytes, part),
        partBytes,
        "application/octet-stream");
  }

  @Override
  public void close() throws IOException {
    if (isMultipart && !isClosed) {
      folder.uploads().end(key, isCommitted || abort());
    }
    isClosed = true;
    part.close();
  }

  /** Returns whether the store has confirmed that it keeps no parts. */
  private boolean abort() {
    if (uploadId == null) {
      return false;
    }
    try {
      send(s3 ->
          s3.abortMultipartUpload(abort ->
              abort
                  .bucket(folder.bucket())
                  .key(key)
                  .uploadId(uploadId)
                  .overrideConfiguration(call -> call.apiCallTimeout(ABORT_TIMEOUT))));
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
