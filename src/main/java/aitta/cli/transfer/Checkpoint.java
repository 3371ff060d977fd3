package aitta.cli.transfer;

import aitta.api.text.Json;
import com.fasterxml.jackson.databind.DeserializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The progress of an import or export, which is saved in a file so that an interrupted transfer can
 * resume.
 *
 * @param verb {@code import}, {@code export} or {@code partial export}
 * @param cluster the id of the cluster
 * @param prefix the percent-encoded prefix of the exported keys, or null if all keys are exported
 * @param items the number of items from the start of the transfer that have all been transferred
 * @param position for an export, the length of the output file up to the last transferred item; for
 *     an import, the checksum of the transferred items
 * @param last the percent-encoded key of the last transferred item, or null if there is none
 */
public record Checkpoint(
    String verb,
    @Nullable String cluster,
    String bucket,
    Format format,
    @Nullable String prefix,
    long items,
    long position,
    @Nullable String last) {

  /**
   * Reads a checkpoint.
   *
   * @throws IOException if the file is not a checkpoint
   */
  public static @Nullable Checkpoint read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return null;
    }
    try {
      return Json.MAPPER
          .readerFor(Checkpoint.class)
          .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .readValue(Files.readAllBytes(file));
    } catch (IOException e) {
      throw new IOException(file + " is not a checkpoint; --restart starts over", e);
    }
  }

  void write(Path file) throws IOException {
    Transfers.replace(file, Json.bytes(this));
  }

  /**
   * Returns whether the transfer of {@code other} may resume from this checkpoint. A partial export
   * may continue a strict one, but a strict export must not build on a file that may lack keys.
   */
  boolean isSameTransfer(Checkpoint other) {
    return (verb.equals(other.verb) || other.verb.equals("partial " + verb))
        && Objects.equals(cluster, other.cluster)
        && bucket.equals(other.bucket)
        && format == other.format
        && Objects.equals(prefix, other.prefix);
  }
}
