package aitta.server.frontend.redis.command;

import aitta.core.strong.row.Meter;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/** Runs clients' scripts on the leader of their key range. Implementations are thread-safe. */
public interface ScriptRunner {
  /** The callback through which a script executes Redis commands. */
  interface Host {
    /**
     * Executes a command and returns its RESP-encoded reply, which may be an error.
     *
     * @param protocol the RESP version of the reply
     */
    byte[] run(List<byte[]> command, int protocol);
  }

  /**
   * Runs a script. If the script itself raises an error, its earlier writes are kept, as in Redis.
   *
   * @param meter bounds the script's time and memory; its errors propagate to the caller, which
   *     rolls back the writes
   * @throws aitta.server.frontend.redis.protocol.RedisError if the script overflows the stack in a
   *     command
   */
  Reply run(byte[] text, List<byte[]> keys, List<byte[]> arguments, Host host, Meter meter);
}
