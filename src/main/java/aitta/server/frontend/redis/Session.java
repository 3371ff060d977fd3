package aitta.server.frontend.redis;

import aitta.api.ClientName;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.redis.channel.Topic.Kind;
import aitta.server.frontend.redis.command.CommandRequest.Watched;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.Principal;
import aitta.server.support.security.Protection;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state that a client connection keeps between commands. Only one command at a time may use the
 * session.
 */
final class Session {
  private static final AtomicLong LAST_ID = new AtomicLong();

  private final long id = LAST_ID.incrementAndGet();
  private final long openedNanos = System.nanoTime();
  private final InetSocketAddress address;
  private final InetSocketAddress localAddress;
  private final RedisTraffic traffic;
  private final Runnable wake;
  private final Protection protection;
  private final @Nullable Supplier<ClusterNodes> nodes;
  private final Supplier<ConnectionMemory.Loan> loans;
  private @Nullable String token; // null until the client has authenticated
  private @Nullable TokenTable knownTo; // the token table from which the principal was looked up

  // These fields are volatile because CLIENT LIST reads them from other connections.
  private volatile @Nullable Principal principal;
  private volatile String name;
  private volatile String library = "";
  private volatile String libraryVersion = "";
  private volatile int protocol;
  private volatile int database;
  private volatile @Nullable Command
      last; // the last command; null if it was unknown or there was none
  private volatile long lastNanos = openedNanos;
  private volatile boolean isKilled;
  private volatile boolean isDismissed;
  private final Subscriptions subscriptions;
  private final Map<ByteBuffer, Watched> watched = new LinkedHashMap<>(); // indexed by Redis key
  private ConnectionMemory.@Nullable Loan watchedLoan; // null while no key is watched
  private @Nullable String watchedBucket; // the bucket of all watched keys
  private volatile Transactions.@Nullable QueuedCommands
      queuedCommands; // null outside of a transaction
  private volatile boolean isOver;
  private volatile boolean isExpired;
  private final BlockingState blockingState = new BlockingState();

  /**
   * Creates the session of a new connection.
   *
   * @param nodes the topology shown to Redis Cluster clients; null on the non-cluster port
   * @param loans creates memory reservations for state that outlives a command
   * @param wake makes the connection's {@link RedisConnection} check this session again, for
   *     example after {@link #kill}; must not block
   */
  Session(
      ClientConnection client,
      Protection protection,
      @Nullable Supplier<ClusterNodes> nodes,
      RedisTraffic traffic,
      Supplier<ConnectionMemory.Loan> loans,
      Runnable wake) {
    this.address = client.address();
    this.localAddress = client.localAddress();
    this.traffic = traffic;
    this.wake = wake;
    this.loans = loans;
    this.protection = protection;
    this.nodes = nodes;
    this.subscriptions = new Subscriptions(traffic, loans, wake);
    reset();
  }

  /** Restores the state of a new connection, which includes logging the client out. */
  void reset() {
    token = null;
    knownTo = null;
    principal = null;
    name = "";
    protocol = 2;
    database = 0;
    if (queuedCommands != null) {
      Objects.requireNonNull(endTransaction()).giveBack();
    }
    unwatch();
    subscriptions.clear();
  }

  long id() {
    return id;
  }

  /**
   * Records that a command has expired during a pause of the process. The commands that follow it
   * may be just as old, so they are refused too, and the connection then closes.
   */
  void expire() {
    isExpired = true;
  }

  boolean isExpired() {
    return isExpired;
  }

  RedisTraffic traffic() {
    return traffic;
  }

  /** Returns the client's address as {@code host:port}. */
  String address() {
    return textOf(address);
  }

  /** Returns the local address of the connection as {@code host:port}. */
  String localAddress() {
    return textOf(localAddress);
  }

  private static String textOf(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  /** Describes the client for reports. */
  ClientName clientName() {
    Principal known = principal;
    return ClientName.of("redis", address, known == null ? null : known.id(), name);
  }

  int clientPort() {
    return address.getPort();
  }

  int port() {
    return localAddress.getPort();
  }

  /** Returns the id of the client's token, or {@code default} if access control is disabled. */
  String user() {
    Principal known = principal;
    return !requiresToken() ? "default" : known == null ? "" : known.id();
  }

  /** Records the start of a command for {@code CLIENT LIST}. */
  void begins(@Nullable Command command, long nowNanos) {
    last = command;
    lastNanos = nowNanos;
  }

  void library(String value) {
    library = value;
  }

  void libraryVersion(String value) {
    libraryVersion = value;
  }

  /** Closes the connection as soon as possible. May be called from any thread. */
  void kill() {
    isKilled = true;
    wake.run();
  }

  /**
   * Closes the connection once the running commands have their replies, or at once if the client is
   * blocked. May be called from any thread.
   */
  void dismiss() {
    isDismissed = true;
    if (blockingState.isBlocked()) {
      isKilled = true;
    }
    wake.run();
  }

  boolean wasOpenedBefore(long nanos) {
    return openedNanos - nanos < 0;
  }

  boolean isDismissed() {
    return isDismissed;
  }

  boolean isKilled() {
    return isKilled;
  }

  /** Makes the connection check its state and permissions again. Any thread may call this. */
  void wake() {
    wake.run();
  }

  Subscriptions subscriptions() {
    return subscriptions;
  }

  /**
   * Returns whether the client has subscriptions although its token no longer grants read access.
   */
  boolean isUnauthorizedSubscriber() {
    if (subscriptions.isEmpty()) {
      return false;
    }
    Principal known = principal();
    return known == null || !known.may(Role.READER, bucket());
  }

  /**
   * Returns whether the client is in RESP2 subscriber mode. Most commands are then forbidden,
   * because RESP2 cannot distinguish pushed messages from replies.
   */
  boolean isInSubscriberMode() {
    return protocol == 2 && !subscriptions.isEmpty();
  }

  /** Returns this connection's line of {@code CLIENT LIST}, with the fields that apply to Aitta. */
  String described() {
    long now = System.nanoTime();
    Command command = last;
    Transactions.QueuedCommands queued = queuedCommands;
    return String.join(
        " ",
        "id=" + id,
        "addr=" + address(),
        "laddr=" + localAddress(),
        "name=" + name,
        "age=" + TimeUnit.NANOSECONDS.toSeconds(now - openedNanos),
        "idle=" + TimeUnit.NANOSECONDS.toSeconds(now - lastNanos),
        "flags=" + (blockingState.isBlocked() ? "b" : subscriptions.isEmpty() ? "N" : "P"),
        "db=" + database,
        "sub=" + subscriptions.of(Set.of(Kind.CHANNEL)).size(),
        "psub=" + subscriptions.of(Set.of(Kind.PATTERN)).size(),
        "ssub=" + subscriptions.of(Set.of(Kind.SHARDED)).size(),
        "multi=" + (queued == null ? -1 : queued.size()),
        "cmd=" + (command == null ? "NULL" : command.name().toLowerCase(Locale.ROOT)),
        "user=" + user(),
        "redir=-1",
        "resp=" + protocol,
        "lib-name=" + library,
        "lib-ver=" + libraryVersion);
  }

  /** Returns whether the client is connected to the Redis Cluster port. */
  boolean isClusterPort() {
    return nodes != null;
  }

  /** Returns the current topology. Must be called only on the Redis Cluster port. */
  ClusterNodes nodes() {
    return Objects.requireNonNull(nodes).get();
  }

  boolean isEncrypted() {
    return protection.tls() != null;
  }

  boolean requiresToken() {
    return protection.tokens() != null;
  }

  /**
   * Returns the authenticated principal, or null if the client has no valid token. The token is
   * checked again whenever the token table changes, because it may have been revoked.
   */
  @Nullable Principal principal() {
    if (!requiresToken()) {
      return Principal.ANYONE;
    }
    TokenTable valid = Objects.requireNonNull(protection.tokens()).get();
    if (valid != knownTo) {
      principal = token == null ? null : valid.authenticate(token);
      knownTo = valid;
    }
    return principal;
  }

  /**
   * Returns the principal of a running command.
   *
   * @throws RedisError if the token was revoked while the command waited
   */
  Principal authenticated() {
    Principal current = principal();
    if (current == null) {
      throw new RedisError("NOAUTH Authentication required.");
    }
    return current;
  }

  /**
   * Authenticates the client with a token, and returns whether the token was valid.
   *
   * @param user the id of the token, or {@code default}
   */
  boolean authenticate(String user, String sent) {
    Principal known = Objects.requireNonNull(protection.tokens()).get().authenticate(sent);
    if (known == null || !user.equals("default") && !user.equals(known.id())) {
      refused("AUTH", 401);
      return false;
    }
    token = sent;
    knownTo = null;
    return true;
  }

  /** Records a refused command in the audit log, with the equivalent HTTP status. */
  void refused(String command, int status) {
    protection
        .audit()
        .accept(
            new AuditEvent(
                Instant.now(),
                principal == null ? null : principal.id(),
                address(),
                command,
                bucket(),
                null,
                status,
                "redis-" + id,
                List.of()));
  }

  String name() {
    return name;
  }

  void name(String chosen) {
    name = chosen;
  }

  /** Returns the RESP version of the connection: 2 or 3. */
  int protocol() {
    return protocol;
  }

  void protocol(int chosen) {
    protocol = chosen;
  }

  void select(int number) {
    if (number != database && !subscriptions.isEmpty() && requiresToken()) {
      throw new RedisError(
          "ERR each database has its own channels; unsubscribe before selecting another database");
    }
    database = number;
  }

  int database() {
    return database;
  }

  /** Returns the name of the bucket that stores the selected database. */
  String bucket() {
    return bucketOf(database);
  }

  String bucketOf(int number) {
    return isClusterPort() ? DataCommands.CLUSTER_BUCKET : BucketProperties.redisBucket(number);
  }

  /** Returns the state of the client's blocking command. May be called from any thread. */
  BlockingState blockingState() {
    return blockingState;
  }

  Transactions.@Nullable QueuedCommands queuedCommands() {
    return queuedCommands;
  }

  void beginTransaction() {
    queuedCommands = new Transactions.QueuedCommands(loans.get(), database, watchedBucket());
  }

  /** Leaves the transaction, unwatches all keys, and returns the queued commands. */
  Transactions.@Nullable QueuedCommands endTransaction() {
    Transactions.QueuedCommands ended = queuedCommands;
    queuedCommands = null;
    unwatch();
    return ended;
  }

  /** Discards the open transaction, and selects the database that was in use before it. */
  void discardTransaction() {
    Transactions.QueuedCommands ended = Objects.requireNonNull(endTransaction());
    ended.giveBack();
    database = ended.databaseBefore();
  }

  /** Returns the watched keys. A change to any of them aborts the next transaction. */
  List<Watched> watched() {
    return List.copyOf(watched.values());
  }

  /** Adds watched keys. Fails without adding any if they would exceed the memory limit. */
  void watch(String bucket, List<Watched> keys) {
    List<byte[]> added =
        keys.stream()
            .map(Watched::key)
            .filter(key -> !watched.containsKey(ByteBuffer.wrap(key)))
            .toList();
    watchedLoan = watchedLoan == null ? loans.get() : watchedLoan;
    if (!added.isEmpty()) {
      watchedLoan.takeCommand(added);
    }
    watchedBucket = bucket;
    keys.forEach(one -> watched.putIfAbsent(ByteBuffer.wrap(one.key()), one));
  }

  void unwatch() {
    watched.clear();
    if (watchedLoan != null) {
      watchedLoan.release();
      watchedLoan = null;
    }
  }

  /** Marks the open transaction, if any, as failed, so that {@code EXEC} will abort it. */
  void failTransaction() {
    if (queuedCommands != null) {
      queuedCommands.fail();
    }
  }

  @Nullable String watchedBucket() {
    return watched.isEmpty() ? null : watchedBucket;
  }

  /** Returns whether the connection must close after the current reply, as after {@code QUIT}. */
  boolean isOver() {
    return isOver;
  }

  void end() {
    isOver = true;
  }
}
