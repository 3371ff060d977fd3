package aitta.server.support.security;

import aitta.core.codec.Hashes;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.edec.EdECObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.bc.BcEdECContentSignerBuilder;

/**
 * A certificate authority that is derived from a {@link PeerSecret}, so every node that knows the
 * secret can issue itself a peer certificate. The Ed25519 key is derived with HKDF-SHA256 (RFC
 * 5869), without a salt and with the label {@value #LABEL}. The key is the same on all nodes, is
 * never stored, and does not reveal the secret. It signs only peer certificates.
 *
 * <p>The certificates never expire, so neither long uptimes nor wrong clocks can disconnect nodes.
 * Replacing the secret revokes them.
 */
final class PeerAuthority {
  private static final String LABEL = "aitta peer authority 1";
  private static final Date ALWAYS = Date.from(Instant.EPOCH);

  /** The date that means "no well-defined expiration date" in RFC 5280, section 4.1.2.5. */
  private static final Date NEVER = Date.from(Instant.parse("9999-12-31T23:59:59Z"));

  private static final X500Name PEER = new X500Name("CN=aitta peer");

  private final Ed25519PrivateKeyParameters key;
  private final X500Name name;

  PeerAuthority(PeerSecret secret) {
    HKDFBytesGenerator generator = new HKDFBytesGenerator(new SHA256Digest());
    byte[] label = LABEL.getBytes(StandardCharsets.US_ASCII);
    generator.init(new HKDFParameters(secret.bytes(), null, label));
    byte[] seed = new byte[Ed25519PrivateKeyParameters.KEY_SIZE];
    generator.generateBytes(seed, 0, seed.length);
    this.key = new Ed25519PrivateKeyParameters(seed);
    this.name = new X500Name("CN=aitta peers " + fingerprint());
  }

  /**
   * Creates a node's TLS identity with a new key pair. Each secret defines a CA. The first secret's
   * CA signs the node's certificate, and the node trusts peer certificates from all of these CAs.
   */
  static TlsIdentity identity(List<PeerSecret> secrets) throws BadCredentialsException {
    try {
      List<PeerAuthority> authorities = secrets.stream().map(PeerAuthority::new).toList();
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256, new SecureRandom());
      KeyPair own = generator.generateKeyPair();
      X509Certificate certificate = authorities.get(0).sign(own.getPublic());
      List<X509Certificate> trusted = new ArrayList<>();
      for (PeerAuthority authority : authorities) {
        trusted.add(authority.certificate());
      }
      return TlsIdentity.of(
          List.of(certificate), own.getPrivate(), trusted, TlsIdentity.Use.PEERS, Instant.now());
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new BadCredentialsException(
          "cannot derive a certificate from the secret: " + e.getMessage());
    }
  }

  /**
   * Returns a short hash that identifies this CA in certificates and logs without revealing the
   * secret.
   */
  String fingerprint() {
    return HexFormat.of().formatHex(Hashes.sha256(key.generatePublicKey().getEncoded()), 0, 4);
  }

  X509Certificate certificate()
      throws GeneralSecurityException, IOException, OperatorCreationException {
    SubjectPublicKeyInfo own =
        SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(key.generatePublicKey());
    return signed(
        certificate(name, own)
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)));
  }

  X509Certificate sign(PublicKey peer)
      throws GeneralSecurityException, IOException, OperatorCreationException {
    KeyPurposeId[] both = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    return signed(
        certificate(PEER, SubjectPublicKeyInfo.getInstance(peer.getEncoded()))
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
            .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
            .addExtension(Extension.extendedKeyUsage, true, new ExtendedKeyUsage(both)));
  }

  private X509v3CertificateBuilder certificate(X500Name subject, SubjectPublicKeyInfo subjectKey) {
    BigInteger serial = new BigInteger(127, new SecureRandom()).setBit(0);
    return new X509v3CertificateBuilder(name, serial, ALWAYS, NEVER, subject, subjectKey);
  }

  private X509Certificate signed(X509v3CertificateBuilder content)
      throws GeneralSecurityException, IOException, OperatorCreationException {
    AlgorithmIdentifier algorithm = new AlgorithmIdentifier(EdECObjectIdentifiers.id_Ed25519);
    return new JcaX509CertificateConverter()
        .getCertificate(content.build(new BcEdECContentSignerBuilder(algorithm).build(key)));
  }
}
