package aitta.server.support.security;

import aitta.server.support.concurrent.Daemons;
import aitta.server.support.config.InvalidSettingException;
import aitta.server.support.config.SecuritySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the tokens and certificates of a process up to date until closed. Outlives the actor
 * systems of the process.
 */
public final class Credentials implements AutoCloseable {
  /** No access control and no encryption. */
  public static final Credentials NONE = new Credentials(null, null, null, null);

  private static final Logger LOG = LoggerFactory.getLogger(Credentials.class);
  private static final Duration LOOK = Duration.ofMillis(500);

  /** A handshake takes a few round trips, and a busy node some seconds. */
  private static final Duration PROOF = Duration.ofSeconds(10);

  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration WEEK = Duration.ofDays(7);

  private final WatchedFiles<TokenTable> tokens; // null while access control is off
  private final WatchedFiles<TlsIdentity> identity; // null while clients' connections are plain
  private final WatchedFiles<TlsIdentity> secrets; // null where the nodes share none
  private final PeerEngines peers; // null while connections between nodes are plain
  private final ScheduledExecutorService looking; // null where there are no files to watch
  private volatile TokenTable valid;
  private Instant nextReminder = Instant.MIN; // used only by the watching thread

  private Credentials(
      WatchedFiles<TokenTable> tokens,
      WatchedFiles<TlsIdentity> identity,
      WatchedFiles<TlsIdentity> secrets,
      ScheduledExecutorService looking) {
    this.tokens = tokens;
    this.identity = identity;
    this.secrets = secrets;
    this.looking = looking;
    WatchedFiles<TlsIdentity> ofPeers = secrets == null ? identity : secrets;
    this.peers = ofPeers == null ? null : new PeerEngines(ofPeers::current, PROOF);
    this.valid = tokens == null ? null : tokens.current().at(Instant.now());
  }

  /**
   * Reads the files that the settings name.
   *
   * @throws InvalidSettingException if a file can't be read or is invalid
   */
  public static Credentials open(SecuritySettings settings) {
    FileAccess.warnings(settings).forEach(LOG::warn);
    Credentials opened =
        new Credentials(
            settings.tokensFile().map(Credentials::tokens).orElse(null),
            settings.tls().map(Credentials::identity).orElse(null),
            settings.secretFile().map(Credentials::secrets).orElse(null),
            Executors.newSingleThreadScheduledExecutor(Daemons.named("aitta-credentials")));
    opened.looking.scheduleWithFixedDelay(
        opened::look, LOOK.toMillis(), LOOK.toMillis(), TimeUnit.MILLISECONDS);
    return opened;
  }

  private static WatchedFiles<TokenTable> tokens(Path file) {
    try {
      return new WatchedFiles<>("Tokens", List.of(file), files -> tokens(file, files.get(0)));
    } catch (BadCredentialsException e) {
      throw new InvalidSettingException("aitta.security.tokens-file", file, e.getMessage());
    }
  }

  private static TokenTable tokens(Path file, byte[] bytes) throws BadCredentialsException {
    try {
      return TokensFile.parse(WatchedFiles.text(bytes));
    } catch (TokensFile.MalformedException e) {
      throw new BadCredentialsException(file + ": " + e.getMessage());
    }
  }

  private static WatchedFiles<TlsIdentity> identity(SecuritySettings.Tls tls) {
    List<Path> paths = List.of(tls.certificate(), tls.key(), tls.authorities());
    try {
      return new WatchedFiles<>("Certificate and key", paths, files -> identity(tls, files));
    } catch (BadCredentialsException e) {
      throw new InvalidSettingException(
          "aitta.security.tls-cert", tls.certificate(), e.getMessage());
    }
  }

  private static TlsIdentity identity(SecuritySettings.Tls tls, List<byte[]> files)
      throws BadCredentialsException {
    Path at = tls.certificate();
    try {
      var chain = Pem.certificates(files.get(0));
      at = tls.key();
      var key = Pem.privateKey(files.get(1));
      at = tls.authorities();
      var authorities = Pem.certificates(files.get(2));
      at = tls.certificate();
      return TlsIdentity.of(chain, key, authorities, Instant.now());
    } catch (BadCredentialsException e) {
      throw new BadCredentialsException(at + ": " + e.getMessage());
    }
  }

  private static WatchedFiles<TlsIdentity> secrets(Path file) {
    try {
      return new WatchedFiles<>("Secrets", List.of(file), files -> secrets(file, files.get(0)));
    } catch (BadCredentialsException e) {
      throw new InvalidSettingException("aitta.security.secret-file", file, e.getMessage());
    }
  }

  private static TlsIdentity secrets(Path file, byte[] bytes) throws BadCredentialsException {
    try {
      return PeerAuthority.identity(PeerSecret.parse(WatchedFiles.text(bytes)));
    } catch (BadCredentialsException e) {
      throw new BadCredentialsException(file + ": " + e.getMessage());
    }
  }

  /** Current tokens, another table after each change; null while access control is off. */
  public Supplier<TokenTable> tokens() {
    return tokens == null ? null : () -> valid;
  }

  /**
   * Creates an engine for each connection to the HTTP port; null while connections are not
   * encrypted.
   */
  public Supplier<SSLEngine> https() {
    return identity == null ? null : () -> identity.current().server(false);
  }

  /**
   * Creates engines for connections between nodes, by the secret if there is one, otherwise by the
   * TLS files; empty while these connections are not encrypted.
   */
  public Optional<SSLEngineProvider> peers() {
    return Optional.ofNullable(peers);
  }

  /** Number of changed files that are invalid and not in use; normally 0. */
  public int staleFiles() {
    return (int) watched().filter(WatchedFiles::isStale).count();
  }

  /**
   * Seconds until this node's certificate expires, negative afterwards; NaN without a certificate.
   */
  public double certificateSeconds() {
    return identity == null
        ? Double.NaN
        : Duration.between(Instant.now(), identity.current().expires()).toSeconds();
  }

  private Stream<WatchedFiles<?>> watched() {
    return Stream.<WatchedFiles<?>>of(tokens, identity, secrets).filter(Objects::nonNull);
  }

  private void look() {
    watched().forEach(WatchedFiles::look);
    if (tokens != null) {
      valid = tokens.current().at(Instant.now());
    }
    if (peers != null) {
      peers.look();
    }
    if (identity != null) {
      remind(identity.current().expires(), Instant.now());
    }
  }

  /**
   * Reminds of the certificate's end: once a day in its last week, and when it is over. Open
   * connections outlive it, so nothing else would tell.
   *
   * @return whether it did
   */
  boolean remind(Instant end, Instant now) {
    if (now.isBefore(nextReminder) || end.isAfter(now.plus(WEEK))) {
      return false;
    }
    Instant tomorrow = now.plus(DAY);
    nextReminder = end.isAfter(now) && end.isBefore(tomorrow) ? end : tomorrow;
    if (end.isAfter(now)) {
      LOG.warn(
          "The certificate of this node expires at {}: put a new one and its key where the old"
              + " ones are; no restart",
          end);
    } else {
      LOG.error(
          "The certificate of this node expired at {}: peers and clients make no new connection"
              + " to it, open ones go on. Put a new one and its key where the old ones are; no"
              + " restart",
          end);
    }
    return true;
  }

  @Override
  public void close() {
    if (looking != null) {
      looking.shutdownNow();
    }
  }

  /**
   * Warns of credentials that every user of the machine can read, or tokens that every user can add
   * to. They are not refused: containers mount files that belong to root with mode 0644, and have
   * no other users. A group is left alone, since it is how such files are shared with a node.
   */
  private static final class FileAccess {
    private FileAccess() {}

    static List<String> warnings(SecuritySettings settings) {
      List<String> found = new ArrayList<>();
      settings.secretFile().flatMap(FileAccess::readable).ifPresent(found::add);
      settings.tls().flatMap(tls -> readable(tls.key())).ifPresent(found::add);
      settings
          .tokensFile()
          .filter(file -> has(file, PosixFilePermission.OTHERS_WRITE))
          .map(file -> "Every user of this machine can add tokens to " + file + ": chmod o-w it")
          .ifPresent(found::add);
      return found;
    }

    private static Optional<String> readable(Path file) {
      return has(file, PosixFilePermission.OTHERS_READ)
          ? Optional.of(
              "Every user of this machine can read " + file + ": chmod o= it, or mount it as 0440")
          : Optional.empty();
    }

    private static boolean has(Path file, PosixFilePermission permission) {
      try {
        Set<PosixFilePermission> all = Files.getPosixFilePermissions(file);
        return all.contains(permission);
      } catch (IOException | UnsupportedOperationException e) {
        return false; // a file that can't be read is refused when it is opened
      }
    }
  }
}
