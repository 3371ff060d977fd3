package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/** Runs scripts of clients, at the leader of their keys. Safe for use by many threads. */
public interface ScriptRunner {
  /** What a script can have done. */
  interface Host {
    /**
     * Runs a command, and returns its reply or error.
     *
     * @param protocol version of the protocol for the reply
     */
    byte[] run(List<byte[]> command, int protocol);
  }

  /**
   * Runs a script. What it has changed stays if it ends with an error of its own.
   *
   * @param check called often; ends the script by whatever it throws, so that all is undone
   * @throws aitta.server.frontend.redis.protocol.RedisError if the script needs too much
   */
  Reply run(byte[] text, List<byte[]> keys, List<byte[]> arguments, Host host, Runnable check);
}
