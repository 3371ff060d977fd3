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

/** What a shared secret is, and who knows each other by it. */
class PeerSecretTest {
  private static final String OLD = PeerSecret.fresh(new SecureRandom());
  private static final String NEW = PeerSecret.fresh(new SecureRandom());

  private static TlsIdentity identity(String... lines) throws BadCredentialsException {
    return PeerAuthority.identity(PeerSecret.parse(String.join("\n", lines)));
  }

  @Test
  void freshOnesHave256BitsAndDiffer() {
    assertThat(OLD).matches("[A-Za-z0-9_-]{43}").isNotEqualTo(NEW);
  }

  @Test
  void otherWaysToWrite256BitsAreTakenToo() throws Exception {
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
  void whatIsShorterOrSomethingElseIsRefusedWithoutBeingQuoted(String file) {
    assertThatThrownBy(() -> PeerSecret.parse(file))
        .isInstanceOf(BadCredentialsException.class)
        .hasMessageContaining("`aitta secret --file FILE` makes one")
        .hasMessageNotContainingAny("0123", "changeme", "ops");
  }

  /** Nodes of one version must derive what those of the next one do. */
  @Test
  void theAuthorityIsTheSameForEver() throws Exception {
    String secret = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8";
    assertThat(new PeerAuthority(PeerSecret.parse(secret).get(0)).fingerprint())
        .isEqualTo("4360abc3");
  }

  @Test
  void certificatesAreGoodForEverAndForPeersAlone() throws Exception {
    PeerAuthority authority = new PeerAuthority(PeerSecret.parse(OLD).get(0));
    X509Certificate peer =
        authority.sign(KeyPairGenerator.getInstance("EC").generateKeyPair().getPublic());
    assertThat(peer.getNotBefore().toInstant()).isEqualTo(Instant.EPOCH);
    assertThat(peer.getNotAfter().toInstant()).isAfter("9999-12-31T00:00:00Z");
    assertThat(peer.getBasicConstraints()).as("signs others").isEqualTo(-1);
    assertThat(peer.getExtendedKeyUsage()).hasSize(2);
    assertThat(peer.getCriticalExtensionOIDs()).hasSize(3);
  }

  @Test
  void nodesWithASecretInCommonMeetAndOthersDoNot() throws Exception {
    meet(identity(OLD), identity(OLD));
    refuse(identity(OLD), identity(NEW));
    // A change, step by step: each accepts both, all use the new one, the old one goes.
    meet(identity(OLD), identity(OLD, NEW));
    meet(identity(OLD, NEW), identity(NEW, OLD));
    meet(identity(NEW, OLD), identity(NEW));
    refuse(identity(NEW), identity(OLD, NEW));
  }

  private static void meet(TlsIdentity one, TlsIdentity other) throws SSLException {
    shake(one, other);
    shake(other, one);
    shake(one, other); // resumes the first session, and still shows who is there
  }

  private static void refuse(TlsIdentity one, TlsIdentity other) {
    assertThatThrownBy(() -> shake(one, other)).isInstanceOf(SSLException.class);
    assertThatThrownBy(() -> shake(other, one)).isInstanceOf(SSLException.class);
  }

  /** Lets two engines talk until both have seen the other's certificate. */
  private static void shake(TlsIdentity here, TlsIdentity there) throws SSLException {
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
