package aitta.server.backup.storage;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;

/**
 * Reads an object without buffering it. If the connection breaks, the download resumes at the same
 * offset. That is common, because a merge of many files leaves most of them unread for longer than
 * a store keeps an idle connection. Not thread-safe.
 */
final class Download extends InputStream {
  /** The number of times that a download resumes without receiving a byte before it fails. */
  private static final int MAX_RESUMPTIONS = 2;

  private final BucketStorage folder;
  private final String name;
  private final long length;
  private ResponseInputStream<GetObjectResponse> body;
  private long offset;

  Download(BucketStorage folder, String name) throws IOException {
    this.folder = folder;
    this.name = name;
    body = request();
    length = Objects.requireNonNullElse(body.response().contentLength(), -1L);
    if (length < 0) {
      close();
      throw failure(new IOException("the response has no Content-Length"));
    }
  }

  private ResponseInputStream<GetObjectResponse> request() throws IOException {
    String range = offset == 0 ? null : "bytes=" + offset + "-";
    return folder
        .connection()
        .send(
            "read",
            folder.describe(name),
            s3 ->
                s3.getObject(
                    get -> get.bucket(folder.bucket()).key(folder.key(name)).range(range)));
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] bytes, int from, int max) throws IOException {
    if (max == 0 || offset == length) {
      return max == 0 ? 0 : -1;
    }
    for (int resumptions = 0; ; resumptions++) {
      try {
        int count = body.read(bytes, from, max);
        if (count < 0) {
          throw new EOFException("the connection was closed during the download");
        }
        offset += count;
        return count;
      } catch (IOException | RuntimeException e) {
        if (resumptions == MAX_RESUMPTIONS) {
          throw failure(e);
        }
        resume();
      }
    }
  }

  private void resume() throws IOException {
    close();
    body = request();
    if (!Objects.equals(body.response().contentLength(), length - offset)) {
      close();
      throw failure(new IOException("the download was not resumed at byte " + offset));
    }
  }

  private StorageFailedException failure(Exception cause) {
    return folder.connection().failure("read", folder.describe(name), cause);
  }

  @Override
  public void close() {
    try {
      body.close();
    } catch (IOException | RuntimeException e) {
      // The connection is broken, and nothing more is needed from it.
    }
  }
}
