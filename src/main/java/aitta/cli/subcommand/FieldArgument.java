package aitta.cli.subcommand;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command-line arguments that identify a key, or one field of a key. */
public final class FieldArgument {
  @Mixin private KeyArgument key;
  @ArgGroup private @Nullable Field field;

  private static final class Field {
    @Option(
        names = "--map",
        paramLabel = "FIELD",
        description = "A field of a map. Needs a strong bucket.")
    private @Nullable String map;

    @Option(
        names = "--set",
        paramLabel = "MEMBER",
        description = "A member of a set. Needs a strong bucket.")
    private @Nullable String set;

    @Option(
        names = "--ranking",
        paramLabel = "MEMBER",
        description = "A member of a sorted set. Needs a strong bucket.")
    private @Nullable String ranking;
  }

  /**
   * Returns the key or field that the arguments identify.
   *
   * @param command the subcommand that reports an invalid key as a usage error
   */
  public Key of(ClientSubcommand command) {
    if (field == null) {
      return key.of(command);
    }
    PartKind kind =
        field.map != null ? PartKind.MAP : field.set != null ? PartKind.SET : PartKind.RANKING;
    String name = field.map != null ? field.map : field.set != null ? field.set : field.ranking;
    try {
      return key.of(command).part(kind, key.names().parse(Objects.requireNonNull(name), command));
    } catch (IllegalArgumentException e) {
      throw command.usageError(e.getMessage());
    }
  }

  public KeyNames names() {
    return key.names();
  }
}
