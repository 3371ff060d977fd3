package aitta.server.cluster.peer.message;

import aitta.core.strong.row.Notice;
import java.util.List;

/** Messages between nodes for clients of Redis that publish and listen to channels. */
public final class ChannelMessage {
  private ChannelMessage() {}

  /** Question to those who listen at a node. */
  public sealed interface OfListeners extends PeerMessage.Question {}

  /** Gives messages to those who listen. Answered by {@link Delivered}. */
  public record Deliver(long id, List<Notice.Published> messages) implements OfListeners {
    public Deliver {
      messages = List.copyOf(messages);
    }
  }

  /**
   * Tells which messages a node wants from now on. Answered by an empty {@link Delivered}.
   *
   * @param start number of the actor system of that node, counted on its data directory
   * @param version higher for what it has wanted later since then
   * @param slots bits of the slots in which its listeners have channels
   */
  public record Want(long id, long start, long version, long[] slots) implements OfListeners {}

  /**
   * Asks which channels or patterns have listeners.
   *
   * @param kind as the channels number them
   * @param names the ones that are meant, one character per byte; empty for all that match
   * @param pattern as Redis has them, one character per byte
   */
  public record AskListeners(long id, String bucket, int kind, List<String> names, String pattern)
      implements OfListeners {
    public AskListeners {
      names = List.copyOf(names);
    }
  }

  /**
   * Answer to {@link Deliver} and {@link Want}.
   *
   * @param listeners number of those who get each message
   */
  public record Delivered(long id, long[] listeners) implements PeerMessage.Reply {}

  /** A change of the script cache. The response is an empty {@link Delivered}. */
  public sealed interface OfScripts extends OfListeners {}

  /** Adds a Lua script to the cache of the receiver. */
  public record LoadScript(long id, byte[] text) implements OfScripts {}

  /** Empties the script cache of the receiver. */
  public record FlushScripts(long id) implements OfScripts {}

  /** A channel or pattern with the number of its listeners. */
  public record Heard(String name, long listeners) {}

  /** Answer to {@link AskListeners}. */
  public record Listeners(long id, List<Heard> heard) implements PeerMessage.Reply {
    public Listeners {
      heard = List.copyOf(heard);
    }
  }
}
