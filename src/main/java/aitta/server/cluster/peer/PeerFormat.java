package aitta.server.cluster.peer;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Outcome;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Digest;
import aitta.core.version.Dot;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;

/**
 * Encodes and decodes {@link Envelope}s. Messages that read and write objects have a compact
 * format; all others use {@link ColdFormat}.
 *
 * <p>In format 2, an envelope consists of:
 *
 * <ol>
 *   <li>a version byte and the sender's node id;
 *   <li>the sender's startup time, the send time and the timeout, as varints;
 *   <li>a byte for the kind of message, where 64 and above are responses;
 *   <li>the request id;
 *   <li>the message's required fields, followed by optional fields that an older sender may omit;
 *       see {@link aitta.core.codec}.
 * </ol>
 *
 * <p>The request id precedes the fields, so it is readable even if this node does not know the
 * kind. An unknown request is refused with a typed response, and an unknown response is treated as
 * a refusal.
 */
public final class PeerFormat {
  private static final int FORMAT = 2;
  private static final int COLD_REQUEST = 0;
  private static final int FIRST_REPLY = 64;
  private static final int COLD_REPLY = FIRST_REPLY;

  private PeerFormat() {}

  /** Returns the encoded size of a message in bytes, excluding its envelope. */
  public static int sizeOf(PeerMessage message) {
    Output out = new Output(256);
    write(message, out);
    return out.size();
  }

  public static byte[] encode(Envelope envelope) {
    return output(envelope).toBytes();
  }

  /** Returns the same bytes as {@link #encode}, without copying the values in the message. */
  static Rope encodeAsRope(Envelope envelope) {
    return output(envelope).toRope();
  }

  private static Output output(Envelope envelope) {
    Output out = new Output(256);
    out.putByte(FORMAT).putString(envelope.from().value());
    out.putVarint(envelope.startMillis())
        .putVarint(envelope.sentMillis())
        .putVarint(envelope.budgetMillis());
    write(envelope.message(), out);
    return out;
  }

  private static void write(PeerMessage message, Output out) {
    if (ColdFormat.has(message)) {
      boolean isReply = message instanceof PeerMessage.PeerResponse;
      start(out, isReply ? COLD_REPLY : COLD_REQUEST, message).putRaw(ColdFormat.encode(message));
    } else {
      switch (message) {
        case PeerMessage.PeerRequest request -> writeRequest(request, out);
        case PeerMessage.PeerResponse response -> writeReply(response, out);
      }
    }
  }

  private static void writeRequest(PeerMessage.PeerRequest message, Output out) {
    if (message instanceof EventualMessage.Fetch fetch) {
      writeKey(fetch.key(), start(out, 1, fetch)).putVarint(fetch.maxBytes());
      out.putVarint(fetch.epoch());
    } else if (message instanceof EventualMessage.Store store) {
      SiblingsFormat.write(store.siblings(), writeKey(store.key(), start(out, 2, store)));
      out.putLong(store.incarnation()).putVarint(store.seqNr()).putVarint(store.epoch());
    } else if (message instanceof EventualMessage.FetchContext fetch) {
      writeKey(fetch.key(), start(out, 7, fetch)).putVarint(fetch.epoch());
    } else if (message instanceof EventualMessage.FetchHint fetch) {
      writeNodes(fetch.owners(), writeKey(fetch.key(), start(out, 5, fetch)));
      out.putByte(fetch.full() ? 1 : 0);
    } else if (message instanceof StrongMessage.ForwardToLeader ask) {
      RequestFormat.write(ask.request(), start(out, 8, ask).putVarint(ask.range()));
      RequestFormat.writeConfirmation(ask.confirmation(), out);
      RequestFormat.writeTenant(ask.tenant(), out);
    } else if (message instanceof StrongMessage.RaftPayload raftPayload) {
      start(out, 9, raftPayload).putVarint(raftPayload.range()).putRope(raftPayload.message());
    } else if (message instanceof EventualMessage.StoreHint hint) {
      writeNodes(hint.targets(), writeKey(hint.key(), start(out, 6, hint)));
      SiblingsFormat.write(hint.siblings(), out);
    } else {
      throw Invariant.unexpectedType(PeerMessage.PeerRequest.class, message);
    }
  }

  private static void writeReply(PeerMessage.PeerResponse message, Output out) {
    if (message instanceof PeerMessage.Forwarded forwarded) {
      writeForwarded(forwarded, out);
    } else if (message instanceof EventualMessage.DataReply data) {
      SiblingsFormat.write(data.siblings(), start(out, 65, data));
      out.putByte(data.caughtUp() ? 1 : 0);
    } else if (message instanceof EventualMessage.DigestReply reply) {
      reply.digest().writeTo(start(out, 66, reply));
      out.putByte(reply.caughtUp() ? 1 : 0);
    } else if (message instanceof EventualMessage.ContextReply reply) {
      writeContext(reply.context(), start(out, 69, reply)).putByte(reply.caughtUp() ? 1 : 0);
    } else if (message instanceof EventualMessage.Stored stored) {
      start(out, 67, stored).putLong(stored.newestTimestamp());
      out.putByte((stored.caughtUp() ? 1 : 0) | (stored.concurrent() ? 2 : 0))
          .putLong(stored.incarnation())
          .putVarint(stored.seqNr());
    } else if (message instanceof EventualMessage.HintStored stored) {
      writeNodes(stored.targets(), start(out, 68, stored));
    } else if (message instanceof PeerMessage.Refused refused) {
      start(out, 70, refused).putByte(refused.reason().ordinal()).putString(refused.detail());
    } else if (message instanceof PeerMessage.InProgress inProgress) {
      writeContext(inProgress.made(), start(out, 72, inProgress).putVarint(inProgress.proceedId()));
    } else if (message instanceof RangeMessage.Piece piece) {
      writePiece(piece, start(out, 80, piece));
    } else if (message instanceof PeerMessage.Proceed) {
      start(out, 71, message);
    } else {
      throw Invariant.unexpectedType(PeerMessage.PeerResponse.class, message);
    }
  }

  /** Returns whether a forwarded outcome is frequent enough to have a compact format. */
  static boolean isCompact(Outcome outcome) {
    return outcome instanceof Outcome.CommandsDone
        || outcome instanceof Outcome.ReadDone
        || outcome instanceof Outcome.WriteDone done && !done.seen().abbreviated();
  }

  private static void writeForwarded(PeerMessage.Forwarded forwarded, Output out) {
    if (forwarded.outcome() instanceof Outcome.ReadDone done) {
      SiblingsFormat.write(done.siblings(), start(out, 75, forwarded));
      out.putVarint(done.answered()).putVarint(done.n()).putByte(done.hasFields() ? 1 : 0);
    } else if (forwarded.outcome() instanceof Outcome.WriteDone done) {
      SiblingsFormat.write(done.siblings(), start(out, 76, forwarded));
      done.dot().writeTo(out);
      writeContext(done.seen(), out).putVarint(done.answered()).putVarint(done.n());
    } else if (forwarded.outcome() instanceof Outcome.CommandsDone done) {
      start(out, 74, forwarded).putBytes(done.reply());
    } else {
      throw Invariant.unexpectedType(Outcome.class, forwarded.outcome());
    }
    out.putVarint(forwarded.executingMicros()).putVarint(forwarded.replicatingMicros());
  }

  private static PeerMessage.Forwarded readForwarded(long id, Input in, Outcome outcome) {
    return new PeerMessage.Forwarded(id, outcome, in.optional().getVarint(), in.getVarint());
  }

  private static void writePiece(RangeMessage.Piece piece, Output out) {
    out.putVarint(piece.collections()).putVarint(piece.nextBytes());
    out.putVarint(piece.siblings().size());
    piece.siblings().forEach(key -> SiblingsFormat.write(key.siblings(), writeKey(key.key(), out)));
  }

  private static RangeMessage.Piece readPiece(long id, Input in) {
    long collections = in.getVarint();
    long nextBytes = in.getVarint();
    List<RangeMessage.KeySiblings> keys =
        in.getList(
            8, () -> new RangeMessage.KeySiblings(Key.readFrom(in), SiblingsFormat.read(in)));
    return new RangeMessage.Piece(id, collections, nextBytes, keys);
  }

  private static Output writeContext(ClientContext context, Output out) {
    context.context().writeTo(out.putLong(context.timestamp()));
    return out;
  }

  private static ClientContext readContext(Input in) {
    long timestamp = in.getLong();
    return new ClientContext(Context.readFrom(in), timestamp);
  }

  private static Output start(Output out, int kind, PeerMessage message) {
    return out.putByte(kind).putVarint(message.id());
  }

  /**
   * Decodes an envelope. If the header is valid but the message is not, the envelope contains a
   * {@link PeerMessage.Unreadable} in place of a request, or a {@link PeerMessage.Refused} in place
   * of a response.
   *
   * @throws MalformedException if the bytes do not start with a valid envelope header
   */
  public static Envelope decode(byte[] bytes) {
    return decode(Rope.of(bytes));
  }

  static Envelope decode(Rope bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "a message");
    try {
      NodeId from = new NodeId(in.getString());
      long start = in.getVarint();
      long sent = in.getVarint();
      int budget = (int) Math.min(in.getVarint(), Integer.MAX_VALUE);
      return new Envelope(from, start, sent, budget, read(in.getByte(), in.getVarint(), in));
    } catch (IllegalArgumentException e) {
      throw new MalformedException(e.getMessage());
    }
  }

  private static PeerMessage read(int kind, long id, Input in) {
    try {
      if (kind == COLD_REQUEST || kind == COLD_REPLY) {
        return ColdFormat.decode(in.getRaw(in.remaining()));
      }
      return kind < FIRST_REPLY ? readRequest(kind, id, in) : readReply(kind, id, in);
    } catch (MalformedException | IllegalArgumentException e) {
      String why = "a message that this node cannot read: " + e.getMessage();
      return kind < FIRST_REPLY
          ? new PeerMessage.Unreadable(id, why)
          : new PeerMessage.Refused(id, PeerMessage.Reason.NOT_UNDERSTOOD, why);
    }
  }

  private static PeerMessage readRequest(int kind, long id, Input in) {
    return switch (kind) {
      case 1 -> new EventualMessage.Fetch(id, Key.readFrom(in), intOf(in.optional()), intOf(in));
      case 2 ->
          new EventualMessage.Store(
              id,
              Key.readFrom(in),
              SiblingsFormat.read(in),
              in.optional().getLong(),
              in.getVarint(),
              intOf(in));
      case 5 ->
          new EventualMessage.FetchHint(
              id, Key.readFrom(in), readNodes(in), in.optional().getByte() == 1);
      case 6 ->
          new EventualMessage.StoreHint(
              id, Key.readFrom(in), new HashSet<>(readNodes(in)), SiblingsFormat.read(in));
      case 7 -> new EventualMessage.FetchContext(id, Key.readFrom(in), intOf(in.optional()));
      case 8 ->
          new StrongMessage.ForwardToLeader(
              id,
              intOf(in),
              RequestFormat.read(in),
              RequestFormat.readConfirmation(in),
              RequestFormat.readTenant(in));
      case 9 -> new StrongMessage.RaftPayload(id, intOf(in), in.getRope());
      default -> throw new MalformedException("unknown request kind " + kind);
    };
  }

  private static PeerMessage readReply(int kind, long id, Input in) {
    return switch (kind) {
      case 65 ->
          new EventualMessage.DataReply(id, SiblingsFormat.read(in), in.optional().getByte() == 1);
      case 66 ->
          new EventualMessage.DigestReply(id, Digest.readFrom(in), in.optional().getByte() == 1);
      case 67 -> readStored(id, in);
      case 68 -> new EventualMessage.HintStored(id, new HashSet<>(readNodes(in)));
      case 69 ->
          new EventualMessage.ContextReply(id, readContext(in), in.optional().getByte() == 1);
      case 70 -> new PeerMessage.Refused(id, reason(in.getByte()), in.optional().getString());
      case 71 -> new PeerMessage.Proceed(id);
      case 72 -> new PeerMessage.InProgress(id, in.getVarint(), readContext(in));
      case 74 -> readForwarded(id, in, new Outcome.CommandsDone(in.getBytes()));
      case 75 ->
          readForwarded(
              id,
              in,
              new Outcome.ReadDone(
                  SiblingsFormat.read(in), intOf(in), intOf(in), in.getByte() == 1));
      case 76 ->
          readForwarded(
              id,
              in,
              new Outcome.WriteDone(
                  SiblingsFormat.read(in),
                  Dot.readFrom(in),
                  readContext(in),
                  intOf(in),
                  intOf(in)));
      case 80 -> readPiece(id, in);
      default -> throw new MalformedException("unknown response kind " + kind);
    };
  }

  private static EventualMessage.Stored readStored(long id, Input in) {
    long newest = in.getLong();
    int flags = in.getByte();
    return new EventualMessage.Stored(
        id, newest, (flags & 1) != 0, (flags & 2) != 0, in.getLong(), in.getVarint());
  }

  private static int intOf(Input in) {
    long value = in.getVarint();
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw new MalformedException(
          "a message field must fit in a non-negative int, but is " + Long.toUnsignedString(value));
    }
    return (int) value;
  }

  private static PeerMessage.Reason reason(int ordinal) {
    PeerMessage.Reason[] all = PeerMessage.Reason.values();
    return ordinal < all.length ? all[ordinal] : PeerMessage.Reason.NOT_UNDERSTOOD;
  }

  static Output writeKey(Key key, Output out) {
    key.writeTo(out);
    return out;
  }

  static void writeNodes(Collection<NodeId> nodes, Output out) {
    out.putVarint(nodes.size());
    nodes.forEach(node -> out.putString(node.value()));
  }

  static List<NodeId> readNodes(Input in) {
    return in.getList(2, () -> new NodeId(in.getString()));
  }
}
