package aitta.server.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of shared secrets, and the TLS authentication that is derived from them. */
class PeerSecretTest {
  private static final String OLD = PeerSecret.fresh(new SecureRandom());
  private static final String NEW = PeerSecret.fresh(new SecureRandom());

  private static TlsIdentity identity(String... lines) throws BadCredentialsException {
    return PeerAuthority.identity(PeerSecret.parse(String.join("\n", lines)));
  }

  @Test
  void generatedSecretsEncode256RandomBits() {
    assertThat(OLD).matches("[A-Za-z0-9_-]{43}").isNotEqualTo(NEW);
  }

  @Test
  void acceptsHexAndPaddedBase64Secrets() throws Exception {
    byte[] bits = new byte[32];
    new SecureRandom().nextBytes(bits);
    String hex = HexFormat.of().formatHex(bits);
    String padded = java.util.Base64.getEncoder().encodeToString(bits);
    assertThat(PeerSecret.parse("# by hand\r\n\n " + hex + "\r\n" + padded + "\n" + hex))
        .hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "# nothing\n",
        "secret",
        "0123456789abcdef0123456789abcdef0123456789abcdef",
        "changemechangemechangemechangemechangemechangeme",
        "{\"id\":\"ops\",\"sha256\":\"9f8664e07bd4b5de57ae3dbe4bc4b2b45c6f8fc6a7ac8a0ee1f2bd5e3a0ca4e5\"}"
      })
  void weakOrMalformedSecretIsRejectedWithoutBeingQuoted(String file) {
    assertThatThrownBy(() -> PeerSecret.parse(file))
        .isInstanceOf(BadCredentialsException.class)
        .hasMessageContaining("create one with `aitta secret --file FILE`")
        .hasMessageNotContainingAny("0123", "changeme", "ops");
  }

  /**
   * Every version must derive the same CA from a secret, or nodes could not connect during a
   * rolling upgrade.
   */
  @Test
  void certificateAuthorityDerivedFromASecretStaysTheSameAcrossReleases() throws Exception {
    String secret = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8";
    assertThat(new PeerAuthority(PeerSecret.parse(secret).get(0)).fingerprint())
        .isEqualTo("4360abc3");
  }

  @Test
  void peerCertificateIsANonExpiringLeafCertificate() throws Exception {
    PeerAuthority authority = new PeerAuthority(PeerSecret.parse(OLD).get(0));
    X509Certificate peer =
        authority.sign(KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic());
    assertThat(peer.getNotBefore().toInstant()).isEqualTo(Instant.EPOCH);
    assertThat(peer.getNotAfter().toInstant()).isAfter("9999-12-31T00:00:00Z");
    assertThat(peer.getBasicConstraints())
        .as("basic constraints of a non-CA certificate")
        .isEqualTo(-1);
    assertThat(peer.getExtendedKeyUsage()).hasSize(2);
    assertThat(peer.getCriticalExtensionOIDs()).hasSize(3);
  }

  @Test
  void handshakeSucceedsOnlyIfEachNodeAcceptsTheOthersSecret() throws Exception {
    assertHandshakeSucceeds(identity(OLD), identity(OLD));
    assertHandshakeFails(identity(OLD), identity(NEW));
    // Rotate the secret in steps: accept both secrets, switch to the new one, and remove the old
    // one.
    assertHandshakeSucceeds(identity(OLD), identity(OLD, NEW));
    assertHandshakeSucceeds(identity(OLD, NEW), identity(NEW, OLD));
    assertHandshakeSucceeds(identity(NEW, OLD), identity(NEW));
    assertHandshakeFails(identity(NEW), identity(OLD, NEW));
  }

  private static void assertHandshakeSucceeds(TlsIdentity one, TlsIdentity other)
      throws SSLException {
    handshake(one, other);
    handshake(other, one);
    handshake(
        // The third handshake resumes the first TLS session, which must still expose the
        // certificates.
        one, other);
  }

  private static void assertHandshakeFails(TlsIdentity one, TlsIdentity other) {
    assertThatThrownBy(() -> handshake(one, other)).isInstanceOf(SSLException.class);
    assertThatThrownBy(() -> handshake(other, one)).isInstanceOf(SSLException.class);
  }

  /** Runs a TLS handshake in memory, and asserts that each side has authenticated the other. */
  private static void handshake(TlsIdentity here, TlsIdentity there) throws SSLException {
    SSLEngine client = here.client("other", 7600);
    SSLEngine server = there.server(true);
    ByteBuffer toServer = ByteBuffer.allocate(1 << 16);
    ByteBuffer toClient = ByteBuffer.allocate(1 << 16);
    for (int i = 0; i < 20; i++) {
      step(client, toClient, toServer);
      step(server, toServer, toClient);
    }
    assertThat(client.getSession().getPeerCertificates()).hasSize(1);
    assertThat(server.getSession().getPeerCertificates()).hasSize(1);
    assertThat(server.getSession().getProtocol()).isEqualTo("TLSv1.3");
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    engine.wrap(ByteBuffer.allocate(0), out);
    in.flip();
    SSLEngineResult result = engine.unwrap(in, ByteBuffer.allocate(1 << 15));
    in.compact();
    assertThat(result.getStatus()).isNotEqualTo(SSLEngineResult.Status.BUFFER_OVERFLOW);
    for (Runnable task = engine.getDelegatedTask(); task != null; ) {
      task.run();
      task = engine.getDelegatedTask();
    }
  }
}
