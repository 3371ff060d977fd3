package aitta.server.frontend.redis.command;

import java.util.List;

/** Builds the RESP2 requests of a cluster administrator, without a reservation or a quota. */
public final class CommandRequests {
  private CommandRequests() {}

  /** Returns a request that allows values of 1 MiB. */
  public static CommandRequest of(boolean isTransaction, List<List<byte[]>> commands) {
    return of(1 << 20, isTransaction, commands);
  }

  public static CommandRequest of(
      int maxValueBytes, boolean isTransaction, List<List<byte[]>> commands) {
    return new CommandRequest(
        2, 0, maxValueBytes, 1L << 30, isTransaction, List.of(), commands, false, 0, "", null);
  }
}
