package aitta.cli;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Arguments that name a key, or one field of it. */
final class FieldArgument {
  @Mixin private KeyArgument key;
  @ArgGroup private Field field;

  private static final class Field {
    @Option(
        names = "--map",
        paramLabel = "FIELD",
        description = "A field of a map. Needs a strong bucket.")
    private String map;

    @Option(
        names = "--set",
        paramLabel = "MEMBER",
        description = "A member of a set. Needs a strong bucket.")
    private String set;

    @Option(
        names = "--ranking",
        paramLabel = "MEMBER",
        description = "A member of a sorted set. Needs a strong bucket.")
    private String ranking;
  }

  /**
   * Makes the key.
   *
   * @param verb reports an invalid key
   */
  Key of(ClientVerb verb) {
    if (field == null) {
      return key.of(verb);
    }
    PartKind kind =
        field.map != null ? PartKind.MAP : field.set != null ? PartKind.SET : PartKind.RANKING;
    String name = field.map != null ? field.map : field.set != null ? field.set : field.ranking;
    try {
      return key.of(verb).part(kind, key.names().typed(name, verb));
    } catch (IllegalArgumentException e) {
      throw verb.wrong(e.getMessage());
    }
  }

  KeyNames names() {
    return key.names();
  }
}
