package aitta.server.support.config;

import java.nio.file.Path;

/**
 * Settings of this node's part of backups.
 *
 * @param dir target folder; may be relative, need not exist yet
 */
public record BackupSettings(Path dir) {
  static BackupSettings read(SettingReader reader) {
    return new BackupSettings(reader.folder("aitta.backup.dir"));
  }
}
