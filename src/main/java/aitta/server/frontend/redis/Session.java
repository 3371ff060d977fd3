package aitta.server.frontend.redis;

import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.Caller.RequestTrace;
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
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** What a connection remembers between commands. Used by one command at a time. */
final class Session {
  private static final AtomicLong LAST_ID = new AtomicLong();

  private final long id = LAST_ID.incrementAndGet();
  private final long openedNanos = System.nanoTime();
  private final InetSocketAddress address;
  private final InetSocketAddress localAddress;
  private final RedisTraffic traffic;
  private final Runnable wake;
  private final Caller caller;
  private final Protection protection;
  private final Supplier<ClusterNodes> nodes;
  private final Supplier<HeldMemory.Loan> loans;
  private String token; // null before a valid one was sent
  private TokenTable knownTo; // table in which the token was looked up last
  private volatile Principal principal; // like all that follows and is volatile, shown to others
  private volatile String name;
  private volatile String library = "";
  private volatile String libraryVersion = "";
  private volatile int protocol;
  private volatile int database;
  private volatile Command last; // null before the first, and for unknown ones
  private volatile long lastNanos = openedNanos;
  private volatile boolean isKilled;
  private final Subscriptions subscriptions;
  private final Map<ByteBuffer, Watched> watched = new LinkedHashMap<>(); // by key
  private HeldMemory.Loan watchedLoan; // null while there are none
  private String watchedBucket; // that all of them are in
  private volatile Transactions.Waiting waiting; // null outside of a transaction
  private boolean isOver;
  private final Waiting rest = new Waiting();

  /**
   * @param nodes that clients of a Redis cluster see; null on the port for other clients
   * @param loans for what the connection keeps beyond a command
   * @param wake has the connection look at {@link #isKilled}; must not block
   */
  Session(
      ClientConnection client,
      Protection protection,
      Supplier<ClusterNodes> nodes,
      RedisTraffic traffic,
      Supplier<HeldMemory.Loan> loans,
      Runnable wake) {
    this.address = client.address();
    this.localAddress = client.localAddress();
    this.traffic = traffic;
    this.wake = wake;
    this.loans = loans;
    this.caller = new Caller(RequestTrace.NONE, client::hasNotGivenUp);
    this.protection = protection;
    this.nodes = nodes;
    this.subscriptions = new Subscriptions(traffic, loans, wake);
    reset();
  }

  /** Forgets everything, also the token. */
  void reset() {
    token = null;
    knownTo = null;
    principal = null;
    name = "";
    protocol = 2;
    database = 0;
    if (waiting != null) {
      endTransaction().giveBack();
    }
    unwatch();
    subscriptions.clear();
  }

  long id() {
    return id;
  }

  Caller caller() {
    return caller;
  }

  RedisTraffic traffic() {
    return traffic;
  }

  /** Address of the client, with its port. */
  String address() {
    return textOf(address);
  }

  /** Address at which the client has reached this node, with its port. */
  String localAddress() {
    return textOf(localAddress);
  }

  private static String textOf(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  int port() {
    return localAddress.getPort();
  }

  /** Id of the client's token; {@code default} without access control. */
  String user() {
    Principal known = principal;
    return !asksForTokens() ? "default" : known == null ? "" : known.id();
  }

  /**
   * Notes a command that begins.
   *
   * @param command null for an unknown one
   */
  void begins(Command command, long nowNanos) {
    last = command;
    lastNanos = nowNanos;
  }

  void library(String told) {
    library = told;
  }

  void libraryVersion(String told) {
    libraryVersion = told;
  }

  /** Ends the connection as soon as it can. For any thread. */
  void kill() {
    isKilled = true;
    wake.run();
  }

  boolean isKilled() {
    return isKilled;
  }

  /** Has the connection look again whether it may go on. For any thread. */
  void lookAgain() {
    wake.run();
  }

  Subscriptions subscriptions() {
    return subscriptions;
  }

  /** Whether the client has to leave, as it listens to what it may not hear any more. */
  boolean listensWithoutRight() {
    if (subscriptions.isEmpty()) {
      return false;
    }
    Principal known = principal();
    return known == null || !known.may(Role.READER, bucket());
  }

  /** Whether the client can do nothing but listen: it could not tell messages from replies. */
  boolean onlyListens() {
    return protocol == 2 && !subscriptions.isEmpty();
  }

  /** Describes the connection as Redis does, as far as there is such a thing here. */
  String described() {
    long now = System.nanoTime();
    Command command = last;
    Transactions.Waiting queued = waiting;
    return String.join(
        " ",
        "id=" + id,
        "addr=" + address(),
        "laddr=" + localAddress(),
        "name=" + name,
        "age=" + TimeUnit.NANOSECONDS.toSeconds(now - openedNanos),
        "idle=" + TimeUnit.NANOSECONDS.toSeconds(now - lastNanos),
        "flags=" + (rest.isOn() ? "b" : subscriptions.isEmpty() ? "N" : "P"),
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

  /** Whether the client spreads its commands over a cluster. */
  boolean isOfCluster() {
    return nodes != null;
  }

  /** Nodes as such a client sees them now. */
  ClusterNodes nodes() {
    return nodes.get();
  }

  boolean isEncrypted() {
    return protection.tls() != null;
  }

  boolean asksForTokens() {
    return protection.tokens() != null;
  }

  /** The client by its token; null without a valid one. It may have been withdrawn since. */
  Principal principal() {
    if (!asksForTokens()) {
      return Principal.ANYONE;
    }
    TokenTable valid = protection.tokens().get();
    if (valid != knownTo) {
      principal = token == null ? null : valid.authenticate(token);
      knownTo = valid;
    }
    return principal;
  }

  /**
   * Takes a token from now on, if it is valid.
   *
   * @param user id of the token, or {@code default}
   */
  boolean authenticate(String user, String sent) {
    Principal known = protection.tokens().get().authenticate(sent);
    if (known == null || !user.equals("default") && !user.equals(known.id())) {
      refused("AUTH", 401);
      return false;
    }
    token = sent;
    knownTo = null;
    return true;
  }

  /** Notes a refused command in the audit log. */
  void refused(String command, int status) {
    protection
        .audit()
        .keep(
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

  /** Version of the protocol: 2 or 3. */
  int protocol() {
    return protocol;
  }

  void protocol(int chosen) {
    protocol = chosen;
  }

  void select(int number) {
    if (number != database && !subscriptions.isEmpty() && asksForTokens()) {
      throw new RedisError("ERR each database has its own channels; UNSUBSCRIBE comes first");
    }
    database = number;
  }

  /** Bucket that is the chosen database. */
  String bucket() {
    return bucketOf(database);
  }

  String bucketOf(int number) {
    return isOfCluster() ? DataCommands.CLUSTER_BUCKET : "redis-" + number;
  }

  /** Whether its command waits for others, and how that ends. For any thread. */
  Waiting rest() {
    return rest;
  }

  /** Commands of a transaction that wait; null outside of one. */
  Transactions.Waiting waiting() {
    return waiting;
  }

  void beginTransaction() {
    waiting = new Transactions.Waiting(loans.get(), database, watchedBucket());
  }

  /** Ends a transaction, and returns what has waited. */
  Transactions.Waiting endTransaction() {
    Transactions.Waiting ended = waiting;
    waiting = null;
    unwatch();
    return ended;
  }

  /** Ends a transaction of which nothing was done. */
  void giveUpTransaction() {
    Transactions.Waiting ended = endTransaction();
    ended.giveBack();
    database = ended.databaseBefore();
  }

  /** Keys that must not change before the next transaction. */
  List<Watched> watched() {
    return List.copyOf(watched.values());
  }

  /** Adds keys to those. Fails, and adds none, if there is no memory for them. */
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
      watchedLoan.giveBack();
      watchedLoan = null;
    }
  }

  /** Notes that a command was refused: if a transaction is open, none of it will run. */
  void failTransaction() {
    if (waiting != null) {
      waiting.fail();
    }
  }

  /** Bucket of the watched keys; null if there are none. */
  String watchedBucket() {
    return watched.isEmpty() ? null : watchedBucket;
  }

  /** Whether the client has said goodbye. */
  boolean isOver() {
    return isOver;
  }

  void end() {
    isOver = true;
  }
}
