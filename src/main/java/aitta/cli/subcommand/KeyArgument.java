package aitta.cli.subcommand;

import aitta.core.model.Key;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command-line arguments that identify a key. */
public final class KeyArgument {
  @Parameters(index = "0", paramLabel = "BUCKET", description = "The key's bucket.")
  private String bucket;

  @Parameters(index = "1", paramLabel = "KEY", description = "The key, as text unless --encoded.")
  private String name;

  @Mixin private KeyNames names;

  public KeyNames names() {
    return names;
  }

  /**
   * Returns the key that the arguments identify.
   *
   * @param command the subcommand that reports an invalid key as a usage error
   */
  public Key of(ClientSubcommand command) {
    byte[] bytes = names.parse(name, command);
    try {
      return new Key(bucket, bytes);
    } catch (IllegalArgumentException e) {
      throw command.usageError(e.getMessage());
    }
  }
}
