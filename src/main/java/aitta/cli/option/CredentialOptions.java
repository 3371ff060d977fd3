package aitta.cli.option;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for the access token and the trusted certificate authorities. */
public final class CredentialOptions {
  @Option(
      names = "--token",
      paramLabel = "TOKEN",
      description =
          "Token for access control (default: AITTA_TOKEN, which does not show in process lists).")
  private @Nullable String token;

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "PEM file of the CA certificates to trust for HTTPS (default: AITTA_TLS_CA, or"
              + " Java's trust store).")
  private @Nullable Path authorities;

  public @Nullable String token() {
    return token;
  }

  /**
   * Returns the PEM file of trusted CA certificates, or null to use the JDK's trust store. An empty
   * value counts as unset.
   */
  public @Nullable Path authorities() {
    return authorities == null || authorities.toString().isEmpty() ? null : authorities;
  }
}
