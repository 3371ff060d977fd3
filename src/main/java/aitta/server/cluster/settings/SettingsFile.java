package aitta.server.cluster.settings;

import aitta.core.codec.Hashes;
import aitta.core.codec.MalformedException;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.support.concurrent.Derived;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * The settings that this node has on its disk. They are first stored just before the ring, so a
 * node that has a ring has also received the settings. This class is thread-safe.
 */
public final class SettingsFile {
  private final DataDirectory directory;
  private volatile SettingsTable table;
  private final Supplier<Long> digest =
      new Derived<>(
          this::table, stored -> ByteBuffer.wrap(Hashes.sha256(stored.toBytes())).getLong());

  private SettingsFile(DataDirectory directory, SettingsTable table) {
    this.directory = directory;
    this.table = table;
  }

  /**
   * Reads the stored settings.
   *
   * @throws IOException if the file is damaged or cannot be read
   */
  public static SettingsFile read(DataDirectory directory) throws IOException {
    try {
      return new SettingsFile(
          directory, directory.settings().map(SettingsTable::of).orElse(SettingsTable.EMPTY));
    } catch (MalformedException e) {
      throw directory.settingsDamaged(e);
    }
  }

  /**
   * Returns the empty file of a node without a ring. Settings that an interrupted join has left
   * behind are ignored, because the node may now join another cluster.
   */
  public static SettingsFile beforeJoin(DataDirectory directory) {
    return new SettingsFile(directory, SettingsTable.EMPTY);
  }

  /** Returns the stored settings without waiting for the disk. */
  public SettingsTable table() {
    return table;
  }

  /** Returns a hash of the stored settings, which is equal on nodes that store the same ones. */
  public long digest() {
    return digest.get();
  }

  /** Merges settings into the stored ones. They are durable when the method returns. */
  public synchronized void merge(SettingsTable more) throws IOException {
    SettingsTable merged = table.mergeData(more);
    directory.keepSettings(merged.toBytes());
    table = merged;
  }
}
