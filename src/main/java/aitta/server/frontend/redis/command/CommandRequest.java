package aitta.server.frontend.redis.command;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.List;

/**
 * Commands on their way to the leader of their keys, with all that it has to know of the node that
 * sends them.
 *
 * @param protocol version of the protocol in which it replies
 * @param ttlMillis time to live of values for which none is given; 0 for ever
 * @param maxValueBytes largest value
 * @param maxBytes what the replies may take in memory
 * @param isTransaction whether the commands run atomically, with an array for all their replies.
 *     Otherwise they are a pipeline, of which the leader runs a prefix
 * @param watched keys that must not have changed since; else nothing is done
 * @param hasSeldomEvents whether somebody wants to be told of keys that are new or were not found
 */
public record CommandRequest(
    int protocol,
    long ttlMillis,
    int maxValueBytes,
    long maxBytes,
    boolean isTransaction,
    List<Watched> watched,
    List<List<byte[]>> commands,
    boolean hasSeldomEvents) {
  private static final int FORMAT = 1;

  /**
   * A key with its last change.
   *
   * @param change 0 where there was no object
   */
  public record Watched(byte[] key, long change) {}

  /** Copies this as a transaction. */
  public CommandRequest asTransaction(List<Watched> seen) {
    return new CommandRequest(
        protocol, ttlMillis, maxValueBytes, maxBytes, true, seen, commands, hasSeldomEvents);
  }

  /** Copies this with one other command. */
  public CommandRequest with(List<byte[]> command) {
    return new CommandRequest(
        protocol,
        ttlMillis,
        maxValueBytes,
        maxBytes,
        isTransaction,
        watched,
        List.of(command),
        hasSeldomEvents);
  }

  public byte[] encode() {
    long size = 64;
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
    out.putByte(hasSeldomEvents ? 1 : 0);
    return out.toBytes();
  }

  public static CommandRequest decode(byte[] encoded) {
    Input in = new Input(encoded).expectFormat(FORMAT, "commands of Redis");
    int protocol = (int) in.getVarint();
    long ttlMillis = in.getVarint();
    int maxValueBytes = (int) in.getVarint();
    long maxBytes = in.getVarint();
    boolean isTransaction = in.getByte() == 1;
    List<Watched> watched = new ArrayList<>();
    for (int i = in.getCount(2); i > 0; i--) {
      watched.add(new Watched(in.getBytes(), in.getVarint()));
    }
    List<List<byte[]>> commands = new ArrayList<>();
    for (int i = in.getCount(2); i > 0; i--) {
      int size = in.getCount(1);
      List<byte[]> command = new ArrayList<>(size);
      for (int j = 0; j < size; j++) {
        command.add(in.getBytes());
      }
      commands.add(command);
    }
    return new CommandRequest(
        protocol,
        ttlMillis,
        maxValueBytes,
        maxBytes,
        isTransaction,
        watched,
        commands,
        in.getByte() == 1);
  }
}
