package aitta.cli.transfer;

import aitta.api.text.KeyText;
import aitta.cli.output.ProgressBar;
import aitta.client.Value;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.StoppedNode;
import aitta.server.frontend.http.object.FieldText;
import aitta.server.support.io.Folders;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/**
 * One run of {@code aitta export --data-dir}: writes the live values of a stopped node to a file.
 */
public final class DirectoryExport {
  private final StoppedNode node;
  private final Format format;
  private final ProgressBar bar;
  private final long nowMillis = System.currentTimeMillis();
  private long items;

  public DirectoryExport(StoppedNode node, Format format, ProgressBar bar) {
    this.node = node;
    this.format = format;
    this.bar = bar;
  }

  /**
   * Creates or replaces a file, which appears only when it is complete. Temporary files are kept
   * next to it, because the system's temporary directory is often small or in memory.
   *
   * @return the number of items written
   */
  public long to(Path file) throws IOException, InterruptedException {
    Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Path scratch = Files.createTempDirectory(folder, "aitta-export-");
    try {
      Path unfinished = scratch.resolve("output");
      try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(unfinished))) {
        ItemWriter writer = format.writer(out);
        node.visit(scratch.resolve("stores"), (key, siblings) -> write(key, siblings, writer));
        writer.finish();
      }
      Folders.force(unfinished);
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
      Folders.force(folder);
      bar.end(items);
      return items;
    } finally {
      Folders.delete(scratch);
    }
  }

  private void write(Key key, Siblings siblings, ItemWriter writer) throws IOException {
    List<Item.Version> live =
        siblings.versions().stream()
            .filter(version -> version.isLive(nowMillis))
            .map(version -> exported(key, FieldText.shown(key, version)))
            .toList();
    if (!live.isEmpty()) {
      writer.write(
          key.isPart()
              ? new Item(key.name(), key.kind(), KeyText.decode(FieldText.name(key)), live)
              : new Item(key.name(), live));
      items++;
      bar.update(items, items, 0);
    }
  }

  private static Item.Version exported(Key key, Version version) {
    String type = key.kind() == PartKind.RANKING ? Item.Version.NUMBER : version.contentType();
    String encoding = version.contentEncoding().isEmpty() ? null : version.contentEncoding();
    return new Item.Version(
        new Value(version.value(), type, encoding),
        version.expiresAtMillis() == 0 ? null : Instant.ofEpochMilli(version.expiresAtMillis()));
  }
}
