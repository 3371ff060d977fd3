package aitta.server.frontend.http;

import aitta.api.Problem;
import aitta.server.frontend.connection.ClientConnection;
import aitta.server.frontend.http.limit.BodyMemory;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.support.memory.Permit;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Charges large responses to the account for replies until they have been sent, so that slow
 * clients cannot exhaust the heap. Small responses are not charged.
 */
final class LargeResponses {
  /**
   * The number of bytes written to the socket at a time. A response of up to this size counts as
   * small.
   */
  static final int CHUNK_BYTES = 128 * 1024;

  private static final Problem DROPPED =
      Problem.quorumNotMet(
          1, 0, "this node has no memory for the response; the request may have been done");

  private LargeResponses() {}

  /**
   * Reserves memory for a response until the response has been sent or the connection has closed.
   * If the account is full, the response to a read is replaced with a 429, unless the read has
   * waited for its memory already. A write has been executed, so its response is replaced with a
   * 503 only once its tenant can borrow no more.
   */
  static HttpResponse counted(ApiCall call, HttpResponse response) {
    Permit room = call.responseMemory();
    if (!(response.entity() instanceof HttpEntity.Strict strict)
        || strict.getData().size() <= CHUNK_BYTES
        || call.method().equals("HEAD")) {
      room.release();
      return response;
    }
    ByteString bytes = strict.getData();
    boolean mayOverdraw = !call.isRead() || room.bytes() > 0;
    long missing = Math.max(0, bytes.size() - room.bytes());
    if (!(mayOverdraw ? room.tryOverdraw(missing) : room.tryAcquire(bytes.size()))) {
      room.release();
      return Problems.response(call.isRead() ? BodyMemory.exhausted() : new Refusal(DROPPED));
    }
    call.client().setAwaiting(room, true);
    ClientConnection.Transfer download = call.client().beginTransfer();
    Runnable release =
        () -> {
          download.end();
          call.client().setAwaiting(room, false);
          room.release();
        };
    call.client().whenClosed(release);
    Source<ByteString, NotUsed> parts =
        Source.from(parts(bytes))
            .watchTermination((nothing, sent) -> {
              sent.whenComplete((done, failure) -> call.client().runCloseActionNow(release));
              return nothing;
            });
    return response.withEntity(HttpEntities.create(strict.getContentType(), bytes.size(), parts));
  }

  private static List<ByteString> parts(ByteString bytes) {
    List<ByteString> parts = new ArrayList<>(bytes.size() / CHUNK_BYTES + 1);
    for (int at = 0; at < bytes.size(); at += CHUNK_BYTES) {
      parts.add(bytes.slice(at, Math.min(bytes.size(), at + CHUNK_BYTES)));
    }
    return parts;
  }
}
