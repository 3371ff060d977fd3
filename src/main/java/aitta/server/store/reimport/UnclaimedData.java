package aitta.server.store.reimport;

import aitta.api.Json;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.support.io.Folders;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Exports the keys and values that are not safe to re-import, so that an operator can decide
 * whether to restore them. It writes one file per bucket, in the format of {@code aitta export} and
 * {@code aitta import}.
 */
final class UnclaimedData {
  private static final int MAX_EXAMPLES = 5;

  private final Path folder;
  private final List<String> examples = new ArrayList<>();
  private long count;

  private UnclaimedData(Path folder) {
    this.folder = folder;
  }

  /** Starts from scratch, deleting any files that an interrupted run has written. */
  static UnclaimedData begin(Path folder) throws IOException {
    if (Files.isDirectory(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path file : files.toList()) {
          Files.delete(file);
        }
      }
    }
    Files.deleteIfExists(folder);
    return new UnclaimedData(folder);
  }

  /**
   * Appends siblings to the files and fsyncs them before returning.
   *
   * @throws UncheckedIOException if the files cannot be written
   */
  void add(Map<Key, Siblings> byKey) {
    try {
      write(byKey);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(Map<Key, Siblings> byKey) throws IOException {
    Map<String, ByteArrayOutputStream> lines = new TreeMap<>(); // by bucket
    for (Map.Entry<Key, Siblings> entry : byKey.entrySet()) {
      Key key = entry.getKey();
      count++;
      ByteArrayOutputStream out =
          lines.computeIfAbsent(key.bucket(), bucket -> new ByteArrayOutputStream());
      out.write(Json.bytes(line(key, entry.getValue())));
      out.write('\n');
      if (examples.size() < MAX_EXAMPLES) {
        examples.add(key.bucket() + "/" + key.encodedName());
      }
    }
    for (Map.Entry<String, ByteArrayOutputStream> one : lines.entrySet()) {
      append(one.getKey(), one.getValue().toByteArray());
    }
  }

  private void append(String bucket, byte[] bytes) throws IOException {
    Folders.create(folder);
    Path file = folder.resolve(bucket + ".ndjson");
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      for (ByteBuffer left = ByteBuffer.wrap(bytes); left.hasRemaining(); ) {
        channel.write(left);
      }
      channel.force(true);
    }
  }

  private static ObjectNode line(Key key, Siblings siblings) {
    ObjectNode line = Json.MAPPER.createObjectNode().put("key", key.encodedName());
    List<Version> values = siblings.versions().stream().filter(one -> !one.deleted()).toList();
    if (values.size() == 1) {
      put(line, values.get(0));
    } else {
      values.forEach(value -> put(line.withArray("siblings").addObject(), value));
    }
    return line;
  }

  private static void put(ObjectNode json, Version version) {
    json.put("contentType", version.contentType());
    if (!version.contentEncoding().isEmpty()) {
      json.put("contentEncoding", version.contentEncoding());
    }
    if (version.expiresAtMillis() > 0) {
      json.put("expires", Instant.ofEpochMilli(version.expiresAtMillis()).toString());
    }
    json.put("value", version.value());
  }

  long count() {
    return count;
  }

  /** Returns the first few keys, as examples for the log. */
  List<String> examples() {
    return List.copyOf(examples);
  }
}
