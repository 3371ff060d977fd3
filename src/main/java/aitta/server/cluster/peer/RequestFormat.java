package aitta.server.cluster.peer;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.raft.Confirmation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the requests that are forwarded to the leader of a range. The encoding is a kind byte
 * followed by the request in {@link ColdFormat}. Redis commands, which are frequent, and batches of
 * requests use a compact field-by-field encoding instead.
 */
final class RequestFormat {
  private static final List<Class<? extends Request>> KINDS =
      List.of(Request.Read.class, Request.ReadParts.class, Request.Write.class);

  private static final int COMMANDS = 16;
  private static final int BATCH = 17;
  private static final int BLOCKING = 18; // Redis commands that may block, such as BLPOP
  // The request kind for Redis commands that carry a deduplication id, so that they can be retried.
  private static final int RETRIABLE = 19;

  // Whether the commands write, only read, or are a retry of a write.
  private static final int CHANGE = 0;
  private static final int READ = 1;
  private static final int REPEATED = 2;

  private RequestFormat() {}

  static void write(Request request, Output out) {
    if (request instanceof Request.RunCommands run) {
      int kind = run.waiter() != null ? BLOCKING : run.dedupId() != null ? RETRIABLE : COMMANDS;
      boolean isRepeated = kind == RETRIABLE && run.dedupId().isRepeated();
      PeerFormat.writeKey(run.key(), out.putByte(kind))
          .putBytes(run.commands())
          .putByte(run.isRead() ? READ : isRepeated ? REPEATED : CHANGE)
          .putVarint(run.timeout().toMillis());
      if (run.waiter() != null) {
        write(run.waiter(), out);
      } else if (run.dedupId() != null) {
        out.putLong(run.dedupId().node()).putVarint(run.dedupId().number());
        out.putVarint(run.dedupId().sequence());
      }
    } else if (request instanceof Request.Batch several) {
      out.putByte(BATCH).putVarint(several.timeout().toMillis());
      out.putVarint(several.requests().size());
      several.requests().forEach(one -> write(one, out));
    } else {
      out.putByte(KINDS.indexOf(request.getClass()))
          .putBytes(ColdFormat.RECORDS.encode(request, request.getClass()));
    }
  }

  static Request read(Input in) {
    int kind = in.getByte();
    if (kind == COMMANDS || kind == BLOCKING || kind == RETRIABLE) {
      Key key = PeerFormat.readKey(in);
      byte[] commands = in.getBytes();
      int what = in.getByte();
      Duration timeout = Duration.ofMillis(in.getVarint());
      Request.Waiter waiter = kind == BLOCKING ? readWaiter(in) : null;
      Request.DedupId dedupId =
          kind == RETRIABLE
              ? new Request.DedupId(
                  in.getLong(), (int) in.getVarint(), in.getVarint(), what == REPEATED)
              : null;
      return new Request.RunCommands(key, commands, what == READ, timeout, waiter, dedupId);
    }
    if (kind == BATCH) {
      Duration timeout = Duration.ofMillis(in.getVarint());
      List<Request> requests = new ArrayList<>();
      for (int left = in.getCount(2); left > 0; left--) {
        requests.add(read(in));
      }
      if (requests.isEmpty()) {
        throw new MalformedException("a batch must contain at least one request");
      }
      return new Request.Batch(requests, timeout);
    }
    if (kind >= KINDS.size()) {
      throw new MalformedException("unknown kind of forwarded request: " + kind);
    }
    return ColdFormat.RECORDS.decode(in.getBytes(), KINDS.get(kind));
  }

  /** Writes a flag byte, followed by the confirmation if there is one. */
  static void writeConfirmation(@Nullable Confirmation confirmation, Output out) {
    if (confirmation == null) {
      out.putByte(0);
    } else {
      out.putByte(1).putVarint(confirmation.epoch()).putVarint(confirmation.term());
    }
  }

  /** Reads the optional confirmation that follows a request. */
  static @Nullable Confirmation readConfirmation(Input in) {
    boolean isPresent = in.remaining() > 0 && in.getByte() == 1;
    return isPresent ? new Confirmation((int) in.getVarint(), in.getVarint()) : null;
  }

  private static void write(Request.Waiter waiter, Output out) {
    out.putLong(waiter.id()).putVarint(waiter.number()).putVarint(waiter.maxMillis());
    out.putVarint(waiter.waitedMillis()).putVarint(waiter.replyId());
  }

  private static Request.Waiter readWaiter(Input in) {
    return new Request.Waiter(
        in.getLong(), in.getVarint(), in.getVarint(), in.getVarint(), in.getVarint());
  }
}
