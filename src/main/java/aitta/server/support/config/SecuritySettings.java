package aitta.server.support.config;

import java.nio.file.Path;
import java.util.Optional;

/**
 * Settings of access control and encryption.
 *
 * @param insecure whether the node may serve beyond loopback although strangers could use or join
 *     it
 * @param secretFile secrets that the nodes share; empty: {@code tls}, if any, secures the peers too
 * @param tokensFile empty while access control is off
 * @param tls for clients; empty while their connections are not encrypted
 * @param auditFile empty: admins' actions and refused attempts go to the ordinary log
 */
public record SecuritySettings(
    boolean insecure,
    Optional<Path> secretFile,
    Optional<Path> tokensFile,
    Optional<Tls> tls,
    Optional<Path> auditFile) {

  /**
   * TLS files, in PEM.
   *
   * @param certificate of this node, followed by its chain up to an authority
   * @param authorities that sign the certificates of peers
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

  /** Whether nodes prove to each other that they are peers, and encrypt what they say. */
  public boolean securesPeers() {
    return secretFile.isPresent() || tls.isPresent();
  }

  /** Requires all three files or none: a node configured for TLS must not start half protected. */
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
        "is missing: TLS takes a certificate, its key and the authorities of peers together; set "
            + variable
            + " too, or none of the three");
  }
}
