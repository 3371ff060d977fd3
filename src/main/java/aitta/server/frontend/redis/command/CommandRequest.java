package aitta.server.frontend.redis.command;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Redis commands that a node forwards to the leader of their key range, together with the sender's
 * settings that the leader needs to execute them.
 *
 * @param protocol the RESP version in which to encode the replies
 * @param ttlMillis the default TTL for values that are written without a TTL; 0 means no expiry
 * @param maxValueBytes the maximum size of a value
 * @param maxBytes the memory budget for the replies
 * @param isTransaction true if the commands run atomically and their replies form one array. False
 *     if they are a pipeline, in which case the leader may run only the first few
 * @param watched the keys under WATCH; if any has changed, no command is executed
 * @param emitsMissAndNewEvents whether the keyspace events {@code keymiss} and {@code new} are
 *     enabled
 * @param reservedBytes the room that the sender has reserved for a command's reply, or 0 for any
 *     size. A command with a larger reply is rolled back, and its outcome is {@code TooLarge}
 * @param tenant the name of the client's token, which owns the scripts of this request and may kill
 *     no others. It is empty for a cluster administrator, and if the sender runs release 2.1.0
 * @param overQuota null unless a quota of the database is reached
 */
public record CommandRequest(
    int protocol,
    long ttlMillis,
    int maxValueBytes,
    long maxBytes,
    boolean isTransaction,
    List<Watched> watched,
    List<List<byte[]>> commands,
    boolean emitsMissAndNewEvents,
    long reservedBytes,
    String tenant,
    @Nullable OverQuota overQuota) {
  private static final int FORMAT = 1;

  /**
   * A key under WATCH.
   *
   * @param change the sequence number of the key's last change at the time of WATCH; 0 if the key
   *     did not exist
   */
  public record Watched(byte[] key, long change) {}

  /** Returns a copy with the given reservation for the reply. */
  public CommandRequest reserving(long bytes) {
    return new CommandRequest(
        protocol,
        ttlMillis,
        maxValueBytes,
        maxBytes,
        isTransaction,
        watched,
        commands,
        emitsMissAndNewEvents,
        bytes,
        tenant,
        overQuota);
  }

  /** Returns a copy for a database whose quota is reached. */
  public CommandRequest limitedBy(OverQuota quota) {
    return new CommandRequest(
        protocol,
        ttlMillis,
        maxValueBytes,
        maxBytes,
        isTransaction,
        watched,
        commands,
        emitsMissAndNewEvents,
        reservedBytes,
        tenant,
        quota);
  }

  /** Returns a copy that runs as a transaction with the given watched keys. */
  public CommandRequest asTransaction(List<Watched> seen) {
    return new CommandRequest(
        protocol,
        ttlMillis,
        maxValueBytes,
        maxBytes,
        true,
        seen,
        commands,
        emitsMissAndNewEvents,
        reservedBytes,
        tenant,
        overQuota);
  }

  /** Returns a copy that holds only the given command. */
  public CommandRequest with(List<byte[]> command) {
    return new CommandRequest(
        protocol,
        ttlMillis,
        maxValueBytes,
        maxBytes,
        isTransaction,
        watched,
        List.of(command),
        emitsMissAndNewEvents,
        reservedBytes,
        tenant,
        overQuota);
  }

  public byte[] encode() {
    long size = 64 + tenant.length();
    for (List<byte[]> command : commands) {
      for (byte[] argument : command) {
        size += argument.length + 3;
      }
    }
    Output out = new Output((int) size);
    out.putByte(FORMAT).putVarint(protocol).putVarint(ttlMillis).putVarint(maxValueBytes);
    out.putVarint(maxBytes).putByte(isTransaction ? 1 : 0).putVarint(watched.size());
    watched.forEach(one -> out.putBytes(one.key()).putVarint(one.change()));
    out.putVarint(commands.size());
    for (List<byte[]> command : commands) {
      out.putVarint(command.size());
      command.forEach(out::putBytes);
    }
    out.putByte(emitsMissAndNewEvents ? 1 : 0);
    if (reservedBytes != 0 || !tenant.isEmpty() || overQuota != null) {
      out.putVarint(reservedBytes).putString(tenant);
    }
    if (overQuota != null) {
      out.putString(overQuota.detail()).putVarint(overQuota.scriptAllowance());
    }
    return out.toBytes();
  }

  public static CommandRequest decode(byte[] encoded) {
    Input in = new Input(encoded).expectFormat(FORMAT, "commands of Redis");
    int protocol = (int) in.getVarint();
    long ttlMillis = in.getVarint();
    int maxValueBytes = (int) in.getVarint();
    long maxBytes = in.getVarint();
    boolean isTransaction = in.getByte() == 1;
    List<Watched> watched = in.getList(2, () -> new Watched(in.getBytes(), in.getVarint()));
    List<List<byte[]>> commands = in.getList(2, () -> in.getList(1, in::getBytes));
    return new CommandRequest(
        protocol,
        ttlMillis,
        maxValueBytes,
        maxBytes,
        isTransaction,
        watched,
        commands,
        in.getByte() == 1,
        in.optional().getVarint(),
        in.getString(),
        readOverQuota(in));
  }

  private static @Nullable OverQuota readOverQuota(Input in) {
    OverQuota quota = new OverQuota(in.getString(), in.getVarint());
    return quota.detail().isEmpty() ? null : quota;
  }
}
