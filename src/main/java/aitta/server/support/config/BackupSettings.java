package aitta.server.support.config;

/**
 * Settings for the backups that this node writes.
 *
 * @param dir the directory or bucket for backups
 */
public record BackupSettings(BackupLocation dir) {
  private static final String DIR = "aitta.backup.dir";

  static BackupSettings read(SettingReader reader) {
    String text = reader.text(DIR);
    try {
      return new BackupSettings(BackupLocation.parse(text));
    } catch (IllegalArgumentException e) {
      throw new InvalidSettingException(
          DIR, BackupLocation.withoutCredentials(text), e.getMessage());
    }
  }
}
