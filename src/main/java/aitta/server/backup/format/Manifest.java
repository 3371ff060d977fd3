package aitta.server.backup.format;

import aitta.api.text.Json;
import aitta.core.codec.FeatureLevel;
import aitta.core.codec.Hashes;
import aitta.core.model.KeyRange;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Describes the files that one node contributes to a backup, which are called the node's
 * <em>share</em>. Each backup file starts with a manifest that lists only that file.
 *
 * <p>The manifest has two lines. The first is the JSON document. The second is the word {@code
 * crc32c}, followed by the checksum of the first line.
 *
 * @param format the format version of the whole file, including its rows and siblings
 * @param cluster the name of the cluster
 * @param ring the id of the ring
 * @param node the node that wrote the share
 * @param replicas the replication factor with which the cluster was created
 * @param started the start time of the backup, in RFC 3339 format
 * @param members the members of the ring
 * @param missing the members that were known to have written no files when this node finished
 * @param files the file that starts with this manifest
 * @param level the feature level that a version of Aitta must support to read the share
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Manifest(
    int format,
    String name,
    String cluster,
    String ring,
    String node,
    int ranges,
    int replicas,
    String started,
    List<String> members,
    List<String> missing,
    List<SavedFile> files,
    FeatureLevel level) {
  public static final int FORMAT = 2;
  private static final String CHECKSUM = "crc32c ";

  /**
   * One file of a node's backup.
   *
   * @param path relative to the folder of that node's backup
   * @param bytes always 0, because the manifest is written first
   */
  public record SavedFile(String path, long bytes) {}

  public Manifest {
    members = List.copyOf(members);
    missing = List.copyOf(missing);
    files = List.copyOf(files);
    if (Stream.of(name, cluster, ring, node, started, level).anyMatch(Objects::isNull)) {
      throw new IllegalArgumentException("a field of the manifest is missing");
    }
  }

  /**
   * Returns a copy of this manifest for the file that results from compacting incremental backups.
   * The copy lists only {@code file}, and has {@code since} as its start time.
   */
  public Manifest forCompactedFile(String file, String since) {
    return new Manifest(
        format,
        name,
        cluster,
        ring,
        node,
        ranges,
        replicas,
        since,
        members,
        missing,
        List.of(new SavedFile(file, 0)),
        level.join(FeatureLevel.SECOND)); // A backup may have begun under release 1.0.0.
  }

  public byte[] encode() {
    String json = Json.text(this);
    return (json + "\n" + CHECKSUM + checksum(json) + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @param file the source of the bytes, for error messages
   */
  public static Manifest decode(byte[] bytes, String file) throws IOException {
    String text = new String(bytes, StandardCharsets.UTF_8);
    String[] lines = text.split("\n", -1);
    if (lines.length != 3
        || !lines[1].equals(CHECKSUM + checksum(lines[0]))
        || !lines[2].isEmpty()) {
      throw new BackupDamagedException(file + " is damaged: its checksum is wrong");
    }
    Manifest manifest;
    try {
      JsonNode json = Json.MAPPER.readTree(lines[0]);
      checkFormat(json.path("format").asInt(), file);
      manifest = Json.MAPPER.treeToValue(json, Manifest.class);
      if (manifest.level().isKnown()) {
        manifest.checkValues();
      }
    } catch (JsonProcessingException | RuntimeException e) {
      throw new BackupDamagedException(file + " is damaged: " + e.getMessage());
    }
    if (!manifest.level().isKnown()) {
      throw new BackupFormatException(file + " needs " + manifest.level().describeRequirement());
    }
    return manifest;
  }

  /** Throws a runtime exception if a value cannot be used, although its checksum is right. */
  private void checkValues() {
    if (Instant.parse(started).toEpochMilli() < 0) {
      throw new IllegalArgumentException("its start time is before 1970");
    }
    if (files.stream().anyMatch(file -> Path.of(file.path()).isAbsolute())) {
      throw new IllegalArgumentException("it lists a file outside the backup");
    }
    KeyRange.checkCount(ranges);
    if (files.isEmpty()) {
      throw new IllegalArgumentException("it lists no files");
    }
  }

  private static void checkFormat(int format, String file) throws BackupFormatException {
    if (format != FORMAT) {
      throw new BackupFormatException(
          "%s belongs to a backup in format %d, but this version reads format %d; restore it with the version that wrote it"
              .formatted(file, format, FORMAT));
    }
  }

  private static String checksum(String json) {
    return "%08x".formatted(Hashes.crc32c(json.getBytes(StandardCharsets.UTF_8)));
  }
}
