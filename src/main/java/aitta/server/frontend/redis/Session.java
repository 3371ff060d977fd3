package aitta.server.frontend.redis;

import aitta.api.ClientName;
import aitta.core.fairness.Tenant;
import aitta.core.model.RedisBuckets;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.redis.channel.PubSubTopic.Kind;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.Authorization;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Principal;
import aitta.server.support.security.Role;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The state that a client connection keeps between commands. Only one command at a time may use the
 * session.
 */
final class Session {
  static final String NO_TOKEN = "NOAUTH Authentication required.";

  private static final AtomicLong LAST_ID = new AtomicLong();

  private final long id = LAST_ID.incrementAndGet();
  private final long openedNanos = System.nanoTime();
  private final ClientConnection client;
  private final CommandRunner runner;
  private final ConnectionMemory memory;
  private final Runnable wake;
  private volatile Authorization authorization = Authorization.ANYONE; // replaced by reset()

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
  private volatile boolean isDisplaced;
  private final Subscriptions subscriptions = new Subscriptions(this);
  private final Transactions transactions = new Transactions(this);
  private volatile boolean isOver;
  private volatile boolean isExpired;
  private final BlockingState blockingState = new BlockingState();

  /**
   * Creates the session of a new connection.
   *
   * @param wake makes the connection's {@link RedisConnection} check this session again, for
   *     example after {@link #kill}; must not block
   */
  Session(ClientConnection client, CommandRunner runner, ConnectionMemory memory, Runnable wake) {
    this.client = client;
    this.runner = runner;
    this.memory = memory;
    this.wake = wake;
    reset();
  }

  /** Restores the state of a new connection, which includes logging the client out. */
  void reset() {
    authorizeBy(
        requiresToken()
            ? new Authorization(runner.protection().tokens(), "")
            : Authorization.ANYONE);
    principal = null;
    name = "";
    protocol = 2;
    database = 0;
    transactions.clear();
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

  CommandRunner runner() {
    return runner;
  }

  ConnectionMemory memory() {
    return memory;
  }

  /** Returns the client's address as {@code host:port}. */
  String address() {
    return textOf(client.address());
  }

  /** Returns the local address of the connection as {@code host:port}. */
  String localAddress() {
    return textOf(client.localAddress());
  }

  private static String textOf(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  /** Describes the client for reports. */
  ClientName clientName() {
    Principal known = principal;
    return ClientName.of("redis", client.address(), known == null ? null : known.id(), name);
  }

  ClientConnection client() {
    return client;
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

  /**
   * Makes room for another client. The running commands get their replies, and the connection then
   * closes with an error that says why. May be called from any thread.
   */
  void displace() {
    isDisplaced = true;
    wake.run();
  }

  boolean isDisplaced() {
    return isDisplaced;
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

  /** Makes the connection check its state again. Any thread may call this. */
  void wake() {
    wake.run();
  }

  Subscriptions subscriptions() {
    return subscriptions;
  }

  /**
   * Records that no command is running and no reply is unsent. Unless a command has left something
   * open, the connection then needs no permission, and stays open if its token is revoked.
   */
  void allRepliesSent() {
    if (!hasOpenState()) {
      authorization.forgetChecks();
    }
  }

  /** Returns whether the session has state that outlasts the command that was authorized for it. */
  private boolean hasOpenState() {
    return !subscriptions.isEmpty() || !transactions.isEmpty();
  }

  private void authorizeBy(Authorization next) {
    client.stopRelyingOn(authorization);
    authorization = next;
    client.belongTo(
        Principal.tenantOf(
            requiresToken() ? next.principal() : Principal.ANYONE, client.address()));
    client.relyOn(next);
  }

  /** Returns the object through which all access checks of this client must go. */
  Authorization permissions() {
    return authorization;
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
        "sub=" + subscriptions.of(Kind.CHANNEL).size(),
        "psub=" + subscriptions.of(Kind.PATTERN).size(),
        "ssub=" + subscriptions.of(Kind.SHARDED).size(),
        "multi=" + transactions.size(),
        "cmd=" + (command == null ? "NULL" : command.name().toLowerCase(Locale.ROOT)),
        "user=" + user(),
        "redir=-1",
        "resp=" + protocol,
        "lib-name=" + library,
        "lib-ver=" + libraryVersion);
  }

  /** Returns whether the client is connected to the Redis Cluster port. */
  boolean isClusterPort() {
    return runner.nodes() != null;
  }

  /** Returns the current topology. Must be called only on the Redis Cluster port. */
  ClusterNodes nodes() {
    return Objects.requireNonNull(runner.nodes()).get();
  }

  boolean requiresToken() {
    return runner.protection().tokens() != null;
  }

  /**
   * Returns the authenticated principal, or null if the client has no valid token. The token is
   * checked again whenever the token table changes, because it may have been revoked.
   */
  @Nullable Principal principal() {
    if (!requiresToken()) {
      return Principal.ANYONE;
    }
    Principal current = authorization.principal();
    principal = current;
    return current;
  }

  /**
   * Repeats the access checks of the unfinished commands. Closing the connection does not stop a
   * command that has waited, which would otherwise still reach the store.
   *
   * @throws RedisError if the token was revoked or has lost a role in the meantime
   */
  void readmit() {
    if (!authorization.holds()) {
      throw new RedisError(
          principal() == null
              ? NO_TOKEN
              : "NOPERM the token has lost a role that this connection was using");
    }
  }

  /**
   * Checks that the client has a role on the selected database.
   *
   * @throws RedisError if it does not
   */
  void require(Role role, String command) {
    if (!authorization.may(role, bucket())) {
      throw new RedisError(forbid(role, command));
    }
  }

  /** Returns the name of the client's token, or an empty string for a cluster administrator. */
  String scriptOwner() {
    Principal known = principal();
    if (known == null) {
      throw new RedisError(NO_TOKEN);
    }
    return known.mayEverywhere(Role.ADMIN) ? "" : known.id();
  }

  /** Returns the tenant whose shares this client uses. It changes when the client authenticates. */
  Tenant tenant() {
    return Principal.tenantOf(principal(), client().address());
  }

  /**
   * Authenticates the client with a token, and returns whether the token was valid.
   *
   * @param user the id of the token, or {@code default}
   */
  boolean authenticate(String user, String sent) {
    Authorization next = new Authorization(runner.protection().tokens(), sent);
    Principal known = next.principal();
    if (known == null || !user.equals("default") && !user.equals(known.id())) {
      refused("AUTH", 401);
      return false;
    }
    if (hasOpenState()) {
      next.takeOver(authorization);
    }
    authorizeBy(next);
    principal = known;
    return true;
  }

  /** Records a refused command in the audit log, with the equivalent HTTP status. */
  void refused(String command, int status) {
    AuditEvent event =
        new AuditEvent(
            Instant.now(),
            principal == null ? null : principal.id(),
            address(),
            command,
            bucket(),
            null,
            status,
            "redis-" + id,
            List.of());
    runner.protection().audit().accept(event);
  }

  /** Records that the client lacks a role on its database, and returns the text of the error. */
  String forbid(Role role, String command) {
    return forbid(
        command,
        String.format(
            "lacks the role %s on database %d; select another database, or ask for the grant %s",
            role.word(), database(), new Grant(role, bucket())));
  }

  /** Records that a command needs a cluster administrator, and returns the text of the error. */
  String forbid(String command) {
    return forbid(
        command,
        String.format(
            "has no permissions to run the '%s' command, which needs the role admin on all buckets",
            command.toLowerCase(Locale.ROOT)));
  }

  private String forbid(String command, String reason) {
    if (principal() == null) {
      return NO_TOKEN; // The token was revoked while the command ran.
    }
    refused(command, 403);
    return "NOPERM User " + user() + " " + reason;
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
    return isClusterPort() ? DataCommands.CLUSTER_BUCKET : RedisBuckets.of(number);
  }

  /** Returns the state of the client's blocking command. May be called from any thread. */
  BlockingState blockingState() {
    return blockingState;
  }

  Transactions transactions() {
    return transactions;
  }

  /** Returns whether the connection must close after the current reply, as after {@code QUIT}. */
  boolean isOver() {
    return isOver;
  }

  void end() {
    isOver = true;
  }
}
