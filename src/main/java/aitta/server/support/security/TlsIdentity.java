package aitta.server.support.security;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * This node's TLS certificate, private key and trusted CAs. Instances are immutable: a change to
 * the files creates a new instance, and open connections keep using the old one.
 *
 * @param expires when the chain stops being valid
 */
record TlsIdentity(SSLContext context, List<X509Certificate> authorities, Instant expires) {
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};
  private static final char[] NO_PASSWORD = new char[0];

  /** The connections for which a certificate is used, which determine the key usage it needs. */
  enum Use {
    /** The node presents the certificate only to clients, so it needs {@code serverAuth}. */
    CLIENTS,
    /** The node also presents it when it connects to a peer, so it needs {@code clientAuth} too. */
    PEERS
  }

  /**
   * Validates a certificate and its key, and builds a TLS context from them.
   *
   * @param chain the node's certificate, followed by any intermediate certificates
   * @param authorities the CAs, one of which must have signed the certificate of this node and of
   *     each peer
   * @param now the time at which the certificates must be valid
   */
  static TlsIdentity of(
      List<X509Certificate> chain,
      PrivateKey key,
      List<X509Certificate> authorities,
      Use use,
      Instant now)
      throws BadCredentialsException {
    for (X509Certificate certificate : chain) {
      checkTime(certificate, now);
    }
    checkPair(chain.get(0).getPublicKey(), key);
    try {
      TrustManager[] trust = trust(authorities);
      checkTrusted(chain, trust, use);
      KeyStore own = KeyStore.getInstance("PKCS12");
      own.load(null, null);
      own.setKeyEntry("node", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(own, NO_PASSWORD);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), trust, new SecureRandom());
      Instant expires =
          chain.stream().map(one -> one.getNotAfter().toInstant()).min(Instant::compareTo).get();
      return new TlsIdentity(context, List.copyOf(authorities), expires);
    } catch (GeneralSecurityException | java.io.IOException e) {
      throw new BadCredentialsException("certificate and key can't be used: " + e.getMessage());
    }
  }

  private static void checkTime(X509Certificate certificate, Instant now)
      throws BadCredentialsException {
    Instant from = certificate.getNotBefore().toInstant();
    Instant to = certificate.getNotAfter().toInstant();
    String subject = certificate.getSubjectX500Principal().getName();
    if (now.isAfter(to)) {
      throw new BadCredentialsException("the certificate of " + subject + " expired at " + to);
    }
    if (now.isBefore(from)) {
      throw new BadCredentialsException(
          "the certificate of %s is not valid before %s; is the clock right?"
              .formatted(subject, from));
    }
  }

  private static void checkPair(PublicKey certified, PrivateKey key)
      throws BadCredentialsException {
    String algorithm =
        switch (key.getAlgorithm()) {
          case "RSA" -> "SHA256withRSA";
          case "EC" -> "SHA256withECDSA";
          default -> key.getAlgorithm();
        };
    byte[] challenge = {1, 2, 3};
    try {
      Signature signing = Signature.getInstance(algorithm);
      signing.initSign(key);
      signing.update(challenge);
      Signature checking = Signature.getInstance(algorithm);
      checking.initVerify(certified);
      checking.update(challenge);
      if (checking.verify(signing.sign())) {
        return;
      }
    } catch (GeneralSecurityException e) {
      // A signature that cannot be decoded also means that the key does not match the certificate.
      throw new BadCredentialsException("the key does not belong to the certificate");
    }
    throw new BadCredentialsException("the key does not belong to the certificate");
  }

  private static TrustManager[] trust(List<X509Certificate> authorities)
      throws GeneralSecurityException, java.io.IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    for (int i = 0; i < authorities.size(); i++) {
      store.setCertificateEntry("authority-" + i, authorities.get(i));
    }
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  /** Checks that the other side of a connection would accept the node's own certificate. */
  private static void checkTrusted(List<X509Certificate> chain, TrustManager[] trust, Use use)
      throws BadCredentialsException {
    X509Certificate[] array = chain.toArray(X509Certificate[]::new);
    String kind = chain.get(0).getPublicKey().getAlgorithm();
    for (TrustManager manager : trust) {
      if (manager instanceof X509TrustManager x509) {
        try {
          x509.checkServerTrusted(array, "UNKNOWN");
          if (use == Use.PEERS) {
            x509.checkClientTrusted(array, kind);
          }
        } catch (CertificateException e) {
          throw new BadCredentialsException(refusal(use) + ": " + e.getMessage());
        }
      }
    }
  }

  private static String refusal(Use use) {
    return switch (use) {
      case CLIENTS ->
          "clients would refuse the certificate; it must be signed by an authority of the CA file,"
              + " and be valid for servers";
      case PEERS ->
          "peers would refuse the certificate; it must be signed by an authority of the CA file,"
              + " and be valid for servers and clients unless the nodes use AITTA_SECRET_FILE";
    };
  }

  /**
   * Returns whether a trusted CA has signed a certificate of the chain. Validity dates are not
   * checked, because the chain was already validated in a handshake.
   */
  boolean hasAuthorityOf(Certificate[] chain) {
    return Arrays.stream(chain)
        .anyMatch(one -> authorities.stream().anyMatch(by -> by.equals(one) || isSigned(one, by)));
  }

  private static boolean isSigned(Certificate certificate, X509Certificate by) {
    try {
      certificate.verify(by.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // Another CA has signed the certificate.
    }
  }

  /** Returns a TLS engine for an inbound connection. */
  SSLEngine server(boolean wantsCertificate) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setEnabledProtocols(PROTOCOLS);
    engine.setNeedClientAuth(wantsCertificate);
    return engine;
  }

  /** Returns a TLS engine for an outbound connection to a peer. */
  SSLEngine client(String host, int port) {
    SSLEngine engine = context.createSSLEngine(host, port);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(PROTOCOLS);
    return engine;
  }
}
