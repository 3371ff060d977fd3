package aitta.server.support.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings for access control and encryption.
 *
 * @param insecure whether the node may listen beyond loopback without authenticating peers and
 *     clients
 * @param secretFile the file with the nodes' shared secrets; if empty, {@code tls} also secures
 *     connections between nodes
 * @param tokensFile the file with the clients' tokens; empty if access control is disabled
 * @param tls the TLS files for client connections; empty if these are not encrypted
 * @param auditFile the file for admin actions and denied requests; if empty, they go to the
 *     ordinary log
 */
public record SecuritySettings(
    boolean insecure,
    Optional<Path> secretFile,
    Optional<Path> tokensFile,
    Optional<Tls> tls,
    Optional<Path> auditFile) {

  /**
   * Paths of the TLS files, which are in PEM format.
   *
   * @param certificate this node's certificate, followed by its chain up to a CA
   * @param authorities the CA certificates that peers' certificates are verified against
   */
  public record Tls(Path certificate, Path key, Path authorities) {}

  private static final String CERTIFICATE = "aitta.security.tls-cert";
  private static final String KEY = "aitta.security.tls-key";
  private static final String AUTHORITIES = "aitta.security.tls-ca";

  static SecuritySettings read(SettingReader reader) {
    return new SecuritySettings(
        reader.flag("aitta.security.insecure"),
        reader.path("aitta.security.secret-file"),
        reader.path("aitta.security.tokens-file"),
        tls(reader.path(CERTIFICATE), reader.path(KEY), reader.path(AUTHORITIES)),
        reader.path("aitta.security.audit-file"));
  }

  /** Returns whether connections between nodes are authenticated and encrypted. */
  public boolean securesPeers() {
    return secretFile.isPresent() || tls.isPresent();
  }

  /**
   * Requires all three files or none, so that a node never starts with a partial TLS configuration.
   */
  private static Optional<Tls> tls(
      Optional<Path> certificate, Optional<Path> key, Optional<Path> authorities) {
    if (certificate.isEmpty() && key.isEmpty() && authorities.isEmpty()) {
      return Optional.empty();
    }
    together(CERTIFICATE, "AITTA_TLS_CERT", certificate);
    together(KEY, "AITTA_TLS_KEY", key);
    together(AUTHORITIES, "AITTA_TLS_CA", authorities);
    return Optional.of(new Tls(certificate.get(), key.get(), authorities.get()));
  }

  private static void together(String setting, String variable, Optional<Path> value) {
    InvalidSettingException.unless(
        value.isPresent(),
        setting,
        "",
        "is missing: the TLS certificate, key and CA file must be configured together; set "
            + variable
            + " too, or none of the three");
  }
}
