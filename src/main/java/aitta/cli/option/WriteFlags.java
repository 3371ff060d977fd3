package aitta.cli.option;

import aitta.client.WriteOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** The options of write requests: quorum, timeout, causal context and preconditions. */
public final class WriteFlags {
  @Option(
      names = "--w",
      paramLabel = "N",
      description =
          "Replicas that must store the write: a number, one, quorum or all (default: the"
              + " bucket's).")
  private @Nullable String w;

  @Option(
      names = "--strict",
      description = "Count only owners towards the quorum, not fallback nodes.")
  private @Nullable Boolean strict;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Server-side timeout of a request, 1ms to 60s (default: 2s).")
  private @Nullable Duration timeout;

  @ArgGroup private @Nullable Basis basis;

  private static final class Basis {
    @Option(
        names = {"-c", "--context"},
        paramLabel = "CONTEXT",
        description =
            "Overwrite only the versions covered by this causal context from an earlier read.")
    private @Nullable String context;

    @Option(
        names = "--beside",
        description = "Add the write as a sibling instead of overwriting existing versions.")
    private boolean beside;

    @Option(
        names = "--if-absent",
        description = "Write only if the key does not exist. Needs a strong bucket.")
    private boolean ifAbsent;

    @Option(
        names = "--if-match",
        paramLabel = "ETAG",
        description =
            "Write only if this is the current version (* for any). Needs a strong bucket.")
    private @Nullable List<String> etags;
  }

  public WriteOptions options(@Nullable Duration ttl) {
    WriteOptions plain =
        new WriteOptions(WriteOptions.DEFAULT.basis(), w, strict, timeout, ttl, null);
    if (basis == null) {
      return plain;
    }
    if (basis.context != null) {
      return plain.after(basis.context);
    }
    if (basis.etags != null) {
      boolean any = basis.etags.contains("*");
      return plain.ifMatch(any ? new String[0] : unquoted(basis.etags));
    }
    return basis.ifAbsent ? plain.ifAbsent() : basis.beside ? plain.beside() : plain;
  }

  private static String[] unquoted(List<String> etags) {
    return etags.stream().map(etag -> etag.replace("\"", "")).toArray(String[]::new);
  }
}
