package aitta.server.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.api.Alert;
import aitta.server.support.config.InvalidSettingException;
import aitta.server.support.config.SecuritySettings;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the loading of valid and invalid certificates and keys. */
@Tag("extended")
class TlsFilesTest {
  @TempDir static Path folder;

  private static TestAuthority authority;
  private static TestAuthority.Issued good;
  private static TestAuthority.Issued rsa;

  @BeforeAll
  static void issue() {
    authority = new TestAuthority(folder, "ca");
    good = authority.issue("good");
    rsa = authority.issue("rsa", options("RSA", -1, 90, false));
  }

  private static TestAuthority.CertificateOptions options(
      String algorithm, int fromDays, int toDays, boolean serverOnly) {
    return new TestAuthority.CertificateOptions(
        algorithm, Duration.ofDays(fromDays), Duration.ofDays(toDays), serverOnly);
  }

  private static Credentials open(Path certificate, Path key, Path authorities) {
    return Credentials.open(
        new SecuritySettings(
            false,
            Optional.empty(),
            Optional.empty(),
            Optional.of(new SecuritySettings.Tls(certificate, key, authorities)),
            Optional.empty()));
  }

  private static void refused(ThrowingCallable opening, String... words) {
    assertThatThrownBy(opening)
        .isInstanceOf(InvalidSettingException.class)
        .hasMessageContainingAll((CharSequence[]) words);
  }

  private static Path file(String name, String text) throws Exception {
    return Files.writeString(folder.resolve(name), text);
  }

  @Test
  void validCertificateEnablesTls() {
    try (Credentials opened = open(good.certificate(), good.key(), authority.authorities())) {
      assertThat(opened.https().get().getUseClientMode()).isFalse();
      assertThat(opened.https().get().getNeedClientAuth()).isFalse();
      assertThat(opened.peers().get().createServerSSLEngine("h", 1).getNeedClientAuth()).isTrue();
      double day = Duration.ofDays(1).toSeconds();
      assertThat(opened.certificateSeconds()).isBetween(89 * day, 90 * day);
      assertThat(opened.alerts("n1", Instant.now().plus(Duration.ofDays(82)))).isEmpty();
      assertThat(opened.alerts("n1", Instant.now().plus(Duration.ofDays(84))))
          .extracting(Alert::kind)
          .containsExactly("certificate");
    }
    assertThat(Credentials.NONE.certificateSeconds()).isNaN();
    assertThat(Credentials.NONE.https()).isNull();
  }

  @Test
  void fileThatCannotBeReloadedRaisesAnAlertUntilItIsRepaired() throws Exception {
    String valid = Files.readString(good.certificate());
    Path certificate = file("changing.pem", valid);
    try (Credentials opened = open(certificate, good.key(), authority.authorities())) {
      Files.writeString(certificate, "no certificate");
      await().until(() -> opened.staleFiles() == 1);
      assertThat(opened.alerts("n1", Instant.now()))
          .extracting(Alert::kind)
          .containsExactly("credentials");
      Files.writeString(certificate, valid);
      await().until(() -> opened.alerts("n1", Instant.now()).isEmpty());
    }
  }

  @Test
  void expiryWarningIsLoggedDailyStartingOneWeekBeforeTheCertificateExpires() {
    try (Credentials opened = open(good.certificate(), good.key(), authority.authorities())) {
      Instant end = Instant.now().plus(Duration.ofDays(1000));
      List<Long> loggedHours =
          LongStream.rangeClosed(-8 * 24, 25)
              .filter(hour -> opened.logExpiryIfDue(end, end.plus(Duration.ofHours(hour))))
              .boxed()
              .toList();
      assertThat(loggedHours).containsExactly(-168L, -144L, -120L, -96L, -72L, -48L, -24L, 0L, 24L);
      assertThat(opened.logExpiryIfDue(end, end.plus(Duration.ofHours(47)))).isFalse();
    }
  }

  @Test
  void keysInPkcs1AndSec1FormAreAccepted() throws Exception {
    byte[] pkcs8 = Pem.privateKey(Files.readAllBytes(rsa.key())).getEncoded();
    Path pkcs1 =
        file(
            "pkcs1.pem",
            TestAuthority.pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, 26, pkcs8.length)));
    open(rsa.certificate(), pkcs1, authority.authorities()).close();
    Path sec1 =
        file(
            "sec1.pem",
            "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n"
                + "-----END EC PARAMETERS-----\n"
                + TestAuthority.pem("EC PRIVATE KEY", sec1(SECObjectIdentifiers.secp256r1)));
    open(good.certificate(), sec1, authority.authorities()).close();
  }

  /** Encodes the key of {@link #good} as in RFC 5915. */
  private static byte[] sec1(ASN1ObjectIdentifier curve) throws Exception {
    BigInteger secret = ((ECPrivateKey) good.keys().getPrivate()).getS();
    return new org.bouncycastle.asn1.sec.ECPrivateKey(256, secret, curve).getEncoded();
  }

  @ParameterizedTest
  @ValueSource(strings = {"Ed25519", "Ed448"})
  void edwardsCurveKeysAreAccepted(String algorithm) {
    TestAuthority.Issued issued = authority.issue(algorithm, options(algorithm, -1, 90, false));
    open(issued.certificate(), issued.key(), authority.authorities()).close();
  }

  @Test
  void combinedCertificateAndKeyFileLoadsDespiteIrregularFormatting() throws Exception {
    String text =
        "\uFEFF"
            + Files.readString(good.certificate()).strip()
            + Files.readString(good.key()).indent(2).stripLeading()
            + "a comment\n"
            + TestAuthority.pem("DH PARAMETERS", new byte[9]);
    Path both = file("both.pem", text.replace("\n", "\r\n"));
    open(both, both, authority.authorities()).close();
  }

  @Test
  void unreadableKeyIsRefusedWithTheReason() throws Exception {
    String headers = "KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,00\n\n";
    String key = Files.readString(good.key());
    Map<String, String> reasons =
        Map.of(
            TestAuthority.pem("RSA PRIVATE KEY", new byte[16]).replaceFirst("KEY-----\n", headers),
            "the private key is encrypted",
            TestAuthority.pem("RSA PRIVATE KEY", new byte[16]),
            "the private key is damaged",
            TestAuthority.pem("EC PRIVATE KEY", sec1(null)),
            "the EC private key does not specify its curve",
            key.substring(0, key.indexOf("-----END")),
            "a PEM block is damaged",
            key.replaceFirst("\nM", "\n!"),
            "a PEM block is damaged");
    for (Map.Entry<String, String> reason : reasons.entrySet()) {
      Path bad = file("bad.pem", reason.getKey());
      refused(
          () -> open(good.certificate(), bad, authority.authorities()),
          "bad.pem: " + reason.getValue());
    }
  }

  @Test
  void errorNamesTheInvalidFileAndTheReason() throws Exception {
    Path ca = authority.authorities();
    Path nothing = file("empty.pem", "hello\n");
    Path encrypted = file("enc.pem", TestAuthority.pem("ENCRYPTED PRIVATE KEY", new byte[9]));
    Path damaged = file("damaged.pem", TestAuthority.pem("PRIVATE KEY", new byte[99]));
    Path torn = file("torn.pem", TestAuthority.pem("EC PRIVATE KEY", new byte[] {0x30, 99, 1}));
    Path noCert = file("nocert.pem", TestAuthority.pem("CERTIFICATE", new byte[99]));
    Path absent = folder.resolve("absent.pem");
    refused(() -> open(good.certificate(), rsa.key(), ca), "cert.pem", "does not belong to");
    refused(() -> open(rsa.certificate(), good.key(), ca), "does not belong to the certificate");
    refused(() -> open(absent, good.key(), ca), "aitta.security.tls-cert", "there is no file");
    refused(() -> open(nothing, good.key(), ca), "empty.pem: the file contains no certificate");
    refused(() -> open(noCert, good.key(), ca), "nocert.pem: a certificate in the file is damaged");
    refused(
        () -> open(good.certificate(), nothing, ca), "empty.pem: the file contains no private key");
    refused(() -> open(good.certificate(), encrypted, ca), "enc.pem: the private key is encrypted");
    refused(() -> open(good.certificate(), damaged, ca), "damaged.pem: the private key is damaged");
    refused(() -> open(good.certificate(), torn, ca), "torn.pem: the EC private key");
    refused(
        () -> open(good.certificate(), good.key(), nothing),
        "empty.pem: the file contains no cert");
  }

  @Test
  void startupFailsIfPeersWouldRejectTheNodesCertificate() {
    Path ca = authority.authorities();
    TestAuthority.Issued old = authority.issue("old", options("EC", -9, -7, false));
    refused(() -> open(old.certificate(), old.key(), ca), "old-cert.pem", "CN=old expired at");
    TestAuthority.Issued early = authority.issue("early", options("EC", 9, 90, false));
    refused(() -> open(early.certificate(), early.key(), ca), "not valid before", "clock");
    TestAuthority other = new TestAuthority(folder, "other");
    refused(() -> open(good.certificate(), good.key(), other.authorities()), "peers would refuse");
    TestAuthority.Issued serverOnly = authority.issue("server", options("EC", -1, 90, true));
    refused(
        () -> open(serverOnly.certificate(), serverOnly.key(), ca),
        "be valid for servers and clients");
  }

  @Test
  void serverOnlyCertificateIsAcceptedIfPeersUseTheSecret() throws Exception {
    TestAuthority.Issued issued = authority.issue("public", options("EC", -1, 90, true));
    try (Credentials opened = openWithSecret(issued, authority)) {
      assertThat(opened.https().get().getNeedClientAuth()).isFalse();
    }
    TestAuthority other = new TestAuthority(folder, "unrelated");
    refused(() -> openWithSecret(issued, other), "clients would refuse", "CA file");
  }

  private static Credentials openWithSecret(TestAuthority.Issued issued, TestAuthority trusted)
      throws Exception {
    return Credentials.open(
        new SecuritySettings(
            false,
            Optional.of(file("secret", PeerSecret.fresh(new SecureRandom()))),
            Optional.empty(),
            Optional.of(
                new SecuritySettings.Tls(
                    issued.certificate(), issued.key(), trusted.authorities())),
            Optional.empty()));
  }
}
