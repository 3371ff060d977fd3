package aitta.server.support.config;

import java.nio.file.Path;

/**
 * Settings for the backups that this node writes.
 *
 * @param dir the directory for backups; it may be relative and need not exist yet
 */
public record BackupSettings(Path dir) {
  static BackupSettings read(SettingReader reader) {
    return new BackupSettings(reader.folder("aitta.backup.dir"));
  }
}
