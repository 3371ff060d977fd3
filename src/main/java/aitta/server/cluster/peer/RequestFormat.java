package aitta.server.cluster.peer;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.core.raft.Confirmation;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the requests that are forwarded to the leader of a range. The encoding is a kind byte
 * followed by the request in {@link ColdFormat}. The frequent requests (Redis commands, reads and
 * unconditional overwrites) and batches of requests use a cheaper field-by-field encoding instead.
 */
final class RequestFormat {
  private static final List<Class<? extends Request>> KINDS =
      List.of(Request.Read.class, Request.ReadFields.class, Request.Write.class);

  private static final int COMMANDS = 16;
  private static final int BATCH = 17;
  private static final int BLOCKING = 18; // Redis commands that may block, such as BLPOP
  // The request kind for Redis commands that carry a deduplication id, so that they can be retried.
  private static final int RETRIABLE = 19;
  private static final int VALUE_READ = 20;
  private static final int OVERWRITE = 21;

  // Whether the commands write, only read, or are a retry of a write.
  private static final int CHANGE = 0;
  private static final int READ = 1;
  private static final int REPEATED = 2;

  private RequestFormat() {}

  static void write(Request request, Output out) {
    switch (request) {
      case Request.RunCommands run -> {
        int kind = run.waiter() != null ? BLOCKING : run.dedupId() != null ? RETRIABLE : COMMANDS;
        boolean isRepeated =
            kind == RETRIABLE && Objects.requireNonNull(run.dedupId()).isRepeated();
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
      }
      case Request.Read read -> writeValueRead(read, out.putByte(VALUE_READ));
      case Request.Write write when isOverwrite(write) ->
          writeOverwrite(write, out.putByte(OVERWRITE));
      case Request.Batch several -> {
        out.putByte(BATCH).putVarint(several.timeout().toMillis());
        out.putVarint(several.requests().size());
        several.requests().forEach(one -> write(one, out));
      }
      case Request.Write _, Request.ReadFields _ ->
          out.putByte(KINDS.indexOf(request.getClass()))
              .putBytes(ColdFormat.RECORDS.encode(request, request.getClass()));
    }
  }

  static Request read(Input in) {
    int kind = in.getByte();
    if (kind == COMMANDS || kind == BLOCKING || kind == RETRIABLE) {
      Key key = Key.readFrom(in);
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
    if (kind == VALUE_READ) {
      return readValueRead(in);
    }
    if (kind == OVERWRITE) {
      return readOverwrite(in);
    }
    if (kind == BATCH) {
      Duration timeout = Duration.ofMillis(in.getVarint());
      List<Request> requests = in.getList(2, () -> read(in));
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

  private static void writeValueRead(Request.Read read, Output out) {
    PeerFormat.writeKey(read.key(), out).putByte(read.r().number()).putByte(read.strict() ? 1 : 0);
    out.putVarint(read.timeout().toMillis()).endRecord();
  }

  private static Request.Read readValueRead(Input in) {
    Request.Read read =
        new Request.Read(
            Key.readFrom(in), readLevel(in), in.getByte() == 1, Duration.ofMillis(in.getVarint()));
    in.endRecord();
    return read;
  }

  private static boolean isOverwrite(Request.Write write) {
    return write.replacesAll()
        && write.precondition() == null
        && write.content() != null
        && !write.content().isPresent();
  }

  private static void writeOverwrite(Request.Write write, Output out) {
    Request.Content content = Objects.requireNonNull(write.content());
    out.putBytes(content.value())
        .putString(content.contentType())
        .putString(content.contentEncoding());
    out.putVarint(content.expiresAtMillis()).putVarint(content.ttlMillis());
    PeerFormat.writeKey(write.key(), out).putByte(write.w().number());
    out.putByte(write.strict() ? 1 : 0).putByte(write.latest() ? 1 : 0);
    out.putVarint(write.timeout().toMillis()).putString(write.id()).endRecord();
  }

  private static Request.Write readOverwrite(Input in) {
    Request.Content content =
        new Request.Content(
            in.getBytes(),
            in.getString(),
            in.getString(),
            in.getVarint(),
            Request.Content.Use.GIVEN,
            in.getVarint());
    Request.Write write =
        new Request.Write(
            Key.readFrom(in),
            content,
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            readLevel(in),
            in.getByte() == 1,
            in.getByte() == 1,
            Duration.ofMillis(in.getVarint()),
            in.getString());
    in.endRecord();
    return write;
  }

  private static ConsistencyLevel readLevel(Input in) {
    return new ConsistencyLevel((byte) in.getByte());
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

  static void writeTenant(Tenant tenant, Output out) {
    out.putString(tenant.equals(Tenant.SYSTEM) ? "" : tenant.name());
  }

  /** Reads the optional tenant that follows a confirmation. */
  static Tenant readTenant(Input in) {
    String name = in.optional().getString();
    return name.isEmpty() ? Tenant.SYSTEM : new Tenant(name);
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
