package aitta.server.support.security;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.encoders.DecoderException;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/**
 * Reads certificates and private keys from PEM files (RFC 7468). Blocks of other types and text
 * between the blocks are ignored, so one file can hold both a key and its certificates. Error
 * messages never quote a key.
 */
final class Pem {
  private static final String BEGIN = "-----BEGIN ";
  private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");
  private static final AlgorithmIdentifier RSA =
      new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);

  private Pem() {}

  /** Returns all certificates of the file in order. The file must contain at least one. */
  static List<X509Certificate> certificates(byte[] file) throws BadCredentialsException {
    List<X509Certificate> found = new ArrayList<>();
    for (PemObject block : blocks(file)) {
      if (block.getType().equals("CERTIFICATE")) {
        found.add(certificate(block.getContent()));
      }
    }
    if (found.isEmpty()) {
      throw new BadCredentialsException("the file contains no certificate in PEM format");
    }
    return found;
  }

  /** Returns the first private key, which may be in PKCS #8, PKCS #1 (RSA) or SEC 1 (EC) form. */
  static PrivateKey privateKey(byte[] file) throws BadCredentialsException {
    for (PemObject block : blocks(file)) {
      if (isEncryptedKey(block)) {
        throw new BadCredentialsException(
            "the private key is encrypted; decrypt it with 'openssl pkey' into a file that"
                + " only the node can read");
      }
      switch (block.getType()) {
        case "PRIVATE KEY":
          return key(block.getContent());
        case "RSA PRIVATE KEY":
          return key(pkcs8(RSA, block.getContent()));
        case "EC PRIVATE KEY":
          return key(pkcs8(curveOf(block.getContent()), block.getContent()));
        default: // Skip other blocks, such as certificates and curve parameters.
      }
    }
    throw new BadCredentialsException("the file contains no private key in PEM format");
  }

  private static List<PemObject> blocks(byte[] file) throws BadCredentialsException {
    // PemReader finds a block only at the start of a line. A byte order mark, indentation or a
    // missing line break between two concatenated files would otherwise hide it.
    String text = new String(file, StandardCharsets.ISO_8859_1).replace(BEGIN, "\n" + BEGIN);
    List<PemObject> blocks = new ArrayList<>();
    try (PemReader reader = new PemReader(new StringReader(text.replaceAll("(?m)^\\h+", "")))) {
      for (PemObject block; (block = reader.readPemObject()) != null; ) {
        blocks.add(block);
      }
    } catch (IOException | DecoderException e) {
      throw new BadCredentialsException(
          "a PEM block is damaged; each block must consist of a BEGIN line, base64 text and a"
              + " matching END line");
    }
    return blocks;
  }

  /**
   * Returns whether a PEM block holds an encrypted key. In the PKCS #1 and SEC 1 forms, only an
   * encrypted key has headers (RFC 1421).
   */
  private static boolean isEncryptedKey(PemObject block) {
    return block.getType().equals("ENCRYPTED PRIVATE KEY")
        || block.getType().endsWith(" PRIVATE KEY") && !block.getHeaders().isEmpty();
  }

  private static X509Certificate certificate(byte[] der) throws BadCredentialsException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der));
    } catch (CertificateException e) {
      throw new BadCredentialsException("a certificate in the file is damaged: " + e.getMessage());
    }
  }

  private static AlgorithmIdentifier curveOf(byte[] sec1) throws BadCredentialsException {
    try {
      var curve = ECPrivateKey.getInstance(sec1).getParametersObject();
      if (curve == null) {
        throw new BadCredentialsException(
            "the EC private key does not specify its curve; convert the key to PKCS #8");
      }
      return new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, curve);
      // Bouncy Castle throws various unchecked exceptions for malformed ASN.1.
    } catch (RuntimeException e) {
      throw new BadCredentialsException("the EC private key is damaged");
    }
  }

  /** Wraps a key in PKCS #8, the only form that the JDK reads. */
  private static byte[] pkcs8(AlgorithmIdentifier algorithm, byte[] key) {
    try {
      return new PrivateKeyInfo(algorithm, key).getEncoded();
    } catch (IOException e) {
      throw new IllegalStateException("encoding into memory cannot fail", e);
    }
  }

  private static PrivateKey key(byte[] pkcs8) throws BadCredentialsException {
    for (String algorithm : ALGORITHMS) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      } catch (InvalidKeySpecException e) {
        continue; // The key is not for this algorithm, so try the next one.
      } catch (NoSuchAlgorithmException e) {
        throw new IllegalStateException("every Java runtime has " + algorithm, e);
      }
    }
    throw new BadCredentialsException(
        "the private key is damaged, or is not an RSA, EC, Ed25519 or Ed448 key");
  }
}
