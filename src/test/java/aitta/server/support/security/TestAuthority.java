package aitta.server.support.security;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate authority that issues certificates for one test. */
public final class TestAuthority {
  private static final char[] NO_PASSWORD = new char[0];
  private static final AtomicLong SERIAL = new AtomicLong(System.nanoTime());

  private final Path folder;
  private final String name;
  private final KeyPair keys = keys("EC");
  private final X509Certificate own;

  /** A certificate and its key, as PEM files. */
  public record Issued(Path certificate, Path key, X509Certificate parsed, KeyPair keys) {}

  /** The key algorithm, validity period and key usage of a certificate to issue. */
  public record CertificateOptions(
      String algorithm, Duration from, Duration to, boolean serverOnly) {
    public static final CertificateOptions USUAL =
        new CertificateOptions("EC", Duration.ofHours(-1), Duration.ofDays(90), false);
  }

  public TestAuthority(Path folder, String name) {
    this.folder = folder;
    this.name = name;
    this.own = sign(name, keys.getPublic(), CertificateOptions.USUAL, true);
    write(authorities(), pem("CERTIFICATE", encoded(own)));
  }

  /** Returns the path of this CA's certificate in PEM format. */
  public Path authorities() {
    return folder.resolve(name + "-ca.pem");
  }

  public Issued issue(String subject) {
    return issue(subject, CertificateOptions.USUAL);
  }

  /** Issues a certificate for 127.0.0.1 and localhost. */
  public Issued issue(String subject, CertificateOptions options) {
    KeyPair pair = keys(options.algorithm());
    X509Certificate certificate = sign(subject, pair.getPublic(), options, false);
    Path certificateFile = folder.resolve(subject + "-cert.pem");
    Path keyFile = folder.resolve(subject + "-key.pem");
    write(certificateFile, pem("CERTIFICATE", encoded(certificate)));
    write(keyFile, pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
    return new Issued(certificateFile, keyFile, certificate, pair);
  }

  static String pem(String label, byte[] der) {
    return "-----BEGIN "
        + label
        + "-----\n"
        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der)
        + "\n-----END "
        + label
        + "-----\n";
  }

  /**
   * Returns a TLS context for a client that trusts this CA.
   *
   * @param shown the client certificate to present, or null to present none
   */
  public SSLContext client(Issued shown) {
    try {
      KeyStore trusted = KeyStore.getInstance("PKCS12");
      trusted.load(null, null);
      trusted.setCertificateEntry("ca", own);
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(trusted);
      KeyStore client = KeyStore.getInstance("PKCS12");
      client.load(null, null);
      if (shown != null) {
        X509Certificate[] chain = {shown.parsed()};
        client.setKeyEntry("own", shown.keys().getPrivate(), NO_PASSWORD, chain);
      }
      KeyManagerFactory managers =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      managers.init(client, NO_PASSWORD);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(managers.getKeyManagers(), trust.getTrustManagers(), null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static KeyPair keys(String algorithm) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      if (!algorithm.startsWith("Ed")) {
        generator.initialize(algorithm.equals("EC") ? 256 : 2048);
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private X509Certificate sign(
      String subject, PublicKey key, CertificateOptions options, boolean isAuthority) {
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            new X500Name("CN=" + name),
            BigInteger.valueOf(SERIAL.incrementAndGet()),
            Date.from(Instant.now().plus(options.from())),
            Date.from(Instant.now().plus(options.to())),
            new X500Name("CN=" + subject),
            key);
    GeneralName[] hosts = {
      new GeneralName(GeneralName.iPAddress, "127.0.0.1"),
      new GeneralName(GeneralName.dNSName, "localhost")
    };
    try {
      if (isAuthority) {
        builder.addExtension(Extension.basicConstraints, false, new BasicConstraints(true));
      } else {
        builder.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(hosts));
      }
      if (options.serverOnly()) {
        builder.addExtension(
            Extension.extendedKeyUsage, false, new ExtendedKeyUsage(KeyPurposeId.id_kp_serverAuth));
      }
      ContentSigner signer =
          new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate());
      return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] encoded(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void write(Path file, String text) {
    try {
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
