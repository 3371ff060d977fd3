package aitta.server.backup.storage;

import aitta.server.support.config.BackupLocation.Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Stores backup files as the objects of an S3-compatible bucket. A folder is a prefix of their
 * names. The store must list an object as soon as it has acknowledged the upload.
 */
record BucketStorage(Bucket location, S3Connection connection, OpenUploads uploads, Path scratch)
    implements BackupStorage {
  private static final int RANGE_NOT_SATISFIABLE = 416;

  static BackupStorage at(Bucket location, Path scratch) {
    return new BucketStorage(location, new S3Connection(), new OpenUploads(), scratch);
  }

  String bucket() {
    return location.name();
  }

  /** Returns the object key of a file in this folder. */
  String key(String name) {
    return location.prefix() + name;
  }

  @Override
  public BackupStorage folder(String name) {
    return new BucketStorage(new Bucket(bucket(), key(name) + "/"), connection, uploads, scratch);
  }

  @Override
  public BackupStorage withLongRetries() {
    return new BucketStorage(location, connection.withLongRetries(), uploads, scratch);
  }

  @Override
  public Listing list() throws IOException {
    return connection.send("list", toString(), this::list);
  }

  private Listing list(S3Client s3) {
    String prefix = location.prefix();
    List<String> files = new ArrayList<>();
    List<String> folders = new ArrayList<>();
    for (ListObjectsV2Response page :
        s3.listObjectsV2Paginator(list -> list.bucket(bucket()).prefix(prefix).delimiter("/"))) {
      page.contents().forEach(object -> files.add(object.key().substring(prefix.length())));
      page.commonPrefixes().stream()
          .map(folder -> folder.prefix().substring(prefix.length(), folder.prefix().length() - 1))
          .forEach(folders::add);
    }
    files.remove(""); // Some tools create an empty object that stands for the folder itself.
    Collections.sort(files);
    Collections.sort(folders);
    return new Listing(files, folders);
  }

  @Override
  public InputStream read(String name) throws IOException {
    return new Download(this, name);
  }

  @Override
  public Tail tail(String name, int bytes) throws IOException {
    return connection.send("read", describe(name), s3 -> tail(s3, name, bytes));
  }

  private Tail tail(S3Client s3, String name, int bytes) throws IOException {
    try (ResponseInputStream<GetObjectResponse> body =
        s3.getObject(get -> get.bucket(bucket()).key(key(name)).range("bytes=-" + bytes))) {
      String range = body.response().contentRange(); // Such as "bytes 84-99/100".
      long sent = body.response().contentLength();
      long size = range == null ? sent : Long.parseLong(range.substring(range.indexOf('/') + 1));
      byte[] tail = new byte[(int) Math.min(bytes, size)];
      body.skipNBytes(sent - tail.length); // A store may ignore the range.
      if (body.readNBytes(tail, 0, tail.length) < tail.length) {
        throw new IOException("the response is incomplete");
      }
      return new Tail(size, tail);
    } catch (S3Exception e) {
      if (e.statusCode() == RANGE_NOT_SATISFIABLE) { // The object is empty.
        return new Tail(0, new byte[0]);
      }
      throw e;
    }
  }

  @Override
  public NewFile create(String name) throws IOException {
    return new Upload(this, name);
  }

  @Override
  public void delete(String name) throws IOException {
    connection.send(
        "delete",
        describe(name),
        s3 -> s3.deleteObject(delete -> delete.bucket(bucket()).key(key(name))));
  }

  @Override
  public boolean hidesUnfinishedFiles() {
    return true;
  }

  @Override
  public void discardAbandonedFiles(String owner) throws IOException {
    uploads.abortAbandoned(this, owner);
  }

  @Override
  public Optional<Path> directory() {
    return Optional.empty();
  }

  @Override
  public String toString() {
    return location.toString();
  }
}
