package aitta.server.support.config;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Where backups are stored: a directory, or a prefix in an S3-compatible bucket. */
public sealed interface BackupLocation {
  /**
   * A directory of a file system.
   *
   * @param path may be relative, and need not exist yet
   */
  record Directory(Path path) implements BackupLocation {}

  /**
   * The objects of a bucket whose names start with a prefix.
   *
   * @param prefix either empty or ends with a slash
   */
  record Bucket(String name, String prefix) implements BackupLocation {
    private static final Pattern ANY_URL = Pattern.compile("(?is)(s3:|s3//|[^/]*://).*");

    // The characters of a prefix are those that Amazon S3 documents as safe in object keys.
    private static final Pattern URL =
        Pattern.compile(
            "s3://([\\w][\\w.-]{1,253}[\\w])((?:/(?!\\.\\.?(?:/|$))[\\w.!*'()=-]+)*)/?");

    private static final int MAX_URL_LENGTH = 512;

    @Override
    public String toString() {
      String url = "s3://" + name + "/" + prefix;
      return url.substring(0, url.length() - 1);
    }
  }

  /**
   * Parses a path, or a URL of the form {@code s3://bucket/prefix}.
   *
   * @throws IllegalArgumentException if the text is neither. The message states the requirement and
   *     does not repeat the text
   */
  static BackupLocation parse(String text) {
    if (!text.isEmpty() && !Bucket.ANY_URL.matcher(text).matches()) {
      return new Directory(SettingReader.parsePath(text));
    }
    Matcher url = Bucket.URL.matcher(text);
    if (text.length() > Bucket.MAX_URL_LENGTH || !url.matches()) {
      throw new IllegalArgumentException(
          "must be the name of a folder, or s3://BUCKET/PREFIX with a prefix of letters, digits"
              + " and / . _ -; set the endpoint and the credentials in AWS_ENDPOINT_URL,"
              + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }
    String path = url.group(2);
    return new Bucket(url.group(1), path.isEmpty() ? "" : path.substring(1) + "/");
  }

  /** Returns this location with an absolute path, if it is a directory. */
  default BackupLocation absolute() {
    return this instanceof Directory directory
        ? new Directory(directory.path().toAbsolutePath())
        : this;
  }

  /** Hides the parts of a URL that can hold credentials: the user and the query. */
  static String withoutCredentials(String text) {
    return text.replaceFirst("(?s)://.*@", "://...@").replaceFirst("(?s)\\?.*", "?...");
  }
}
