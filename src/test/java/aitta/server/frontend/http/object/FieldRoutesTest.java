package aitta.server.frontend.http.object;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.frontend.http.syntax.Cursor;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests reading a whole map from a strong bucket while other clients change the map. */
class FieldRoutesTest {
  private static final String PATH = "/v1/buckets/b/keys/k";
  private static final Key KEY = Key.of("b", "k");

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @BeforeEach
  void writeAField() throws Exception {
    http.backend.makeStrong("b");
    http.sendWithBody("PUT " + PATH + "/map/rye", "12");
  }

  /** Builds an unconditional write; a null value deletes. */
  private static Request.Write write(Key key, String value) {
    Request.Content content =
        value == null
            ? null
            : new Request.Content(value.getBytes(StandardCharsets.UTF_8), "a/b", "", 0);
    return new Request.Write(
        key,
        content,
        Request.Supersedes.AllKnown.INSTANCE,
        null,
        ConsistencyLevel.QUORUM,
        false,
        false,
        Duration.ofSeconds(1));
  }

  /**
   * Reads the object over HTTP, which takes several store requests. After each of these requests,
   * the next of the given writes is applied.
   */
  private static RawConnection.Response readDuring(Request.Write... writes) throws Exception {
    Queue<Request.Write> pending = new ArrayDeque<>(List.of(writes));
    http.backend.script =
        request -> {
          var outcome = CompletableFuture.completedFuture(http.backend.execute(request));
          if (!pending.isEmpty()) {
            http.backend.execute(pending.remove());
          }
          return outcome;
        };
    return http.send("GET " + PATH);
  }

  @Test
  void readReturnsTheNewValueIfAMapIsConcurrentlyOverwrittenWithAPlainValue() throws Exception {
    assertThat(readDuring(write(KEY, "value")).text()).isEqualTo("value");
  }

  @Test
  void readReturnsOnlyTheNewFieldsIfAMapIsConcurrentlyDeletedAndRecreated() throws Exception {
    RawConnection.Response response = readDuring(write(KEY, null), write(KEY.inMap("oats"), "9"));
    assertThat(response.status()).isEqualTo(200);
    assertThat(response.text()).contains("oats").doesNotContain("rye");
  }

  @Test
  void listCursorMustNameAnIndex() throws Exception {
    for (long index : new long[] {-1, -2, Long.MIN_VALUE}) {
      assertThat(listFrom(index, 10).status()).isEqualTo(400);
    }
    assertThat(listFrom(0, 5).text()).contains("parameter 'cursor' is malformed");
    assertThat(listFrom(0, 10).status()).isNotEqualTo(400);
  }

  private static RawConnection.Response listFrom(long index, int length) throws Exception {
    byte[] position = ByteBuffer.allocate(10).put(PartKind.LIST.code()).putLong(index).array();
    String cursor = Cursor.encode(new String(position, 0, length, StandardCharsets.ISO_8859_1));
    return http.send("GET " + PATH + "/list?cursor=" + cursor);
  }
}
