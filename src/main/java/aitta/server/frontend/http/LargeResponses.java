package aitta.server.frontend.http;

import aitta.server.frontend.http.limit.InFlightRequests;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Counts the bytes of large answers until their clients have taken them, so that slow readers can't
 * fill the memory. Small answers are not counted.
 */
final class LargeResponses {
  /** Bytes written to the socket at a time. */
  static final int PART = 128 * 1024;

  private final InFlightRequests inFlight;

  LargeResponses(InFlightRequests inFlight) {
    this.inFlight = inFlight;
  }

  /**
   * Counts an answer's bytes until it is sent, or its connection has ended. A read without room is
   * refused instead; the outcome of a write is always sent.
   */
  HttpResponse counted(ApiCall call, HttpResponse answer) {
    if (!(answer.entity() instanceof HttpEntity.Strict strict)
        || strict.getData().size() <= PART
        || call.method().equals("HEAD")) {
      return answer;
    }
    ByteString bytes = strict.getData();
    InFlightRequests.Room room = inFlight.room();
    if (!call.isRead()) {
      room.hold(bytes.size());
    } else {
      try {
        room.grow(bytes.size());
      } catch (Refusal noRoom) {
        return Problems.answer(noRoom);
      }
    }
    Runnable over = room::giveBack;
    call.atEnd(over);
    Source<ByteString, NotUsed> parts =
        Source.from(parts(bytes))
            .watchTermination(
                (nothing, sent) -> {
                  sent.whenComplete((done, failure) -> call.over(over));
                  return nothing;
                });
    return answer.withEntity(HttpEntities.create(strict.getContentType(), bytes.size(), parts));
  }

  private static List<ByteString> parts(ByteString bytes) {
    List<ByteString> parts = new ArrayList<>(bytes.size() / PART + 1);
    for (int at = 0; at < bytes.size(); at += PART) {
      parts.add(bytes.slice(at, Math.min(bytes.size(), at + PART)));
    }
    return parts;
  }
}
