package aitta.core.request;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Request.Content;
import aitta.core.request.Request.Supersedes;
import aitta.core.version.ClientContext;
import aitta.core.version.Precondition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestTest {
  private static final Key KEY = Key.of("b", "k");
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Content VALUE = new Content(new byte[] {'1'}, "text/plain", "", 0);
  private static final Supersedes ALL = Supersedes.AllKnown.INSTANCE;

  private static Request read(Key key) {
    return new Request.Read(key, ConsistencyLevel.QUORUM, true, TIMEOUT);
  }

  private static Request write(Key key, Content content, Supersedes seen, Precondition condition) {
    return new Request.Write(
        key, content, seen, condition, ConsistencyLevel.QUORUM, true, false, TIMEOUT);
  }

  @Test
  void plainGetPutAndDeleteDoNotRequireAStronglyConsistentBucket() {
    assertThat(
            List.of(
                read(KEY),
                write(KEY, VALUE, ALL, null),
                write(KEY, VALUE.withTtl(TIMEOUT, 1), Supersedes.Nothing.INSTANCE, null),
                write(KEY, null, new Supersedes.Exactly(ClientContext.NOTHING), null)))
        .noneMatch(Request::needsStrongBucket);
  }

  @Test
  void conditionalWritesBatchesAndDataTypeOperationsRequireAStronglyConsistentBucket() {
    FieldRange fields = new FieldRange(FieldOrder.NAME, new byte[0], new byte[0], 1);
    assertThat(
            List.of(
                read(KEY.inMap("field")),
                write(KEY.inMap("field"), VALUE, ALL, null),
                new Request.ReadFields(KEY, fields, TIMEOUT),
                write(KEY, VALUE, Supersedes.Increment.INSTANCE, null),
                write(KEY, Content.present(1), ALL, null),
                write(KEY, VALUE, ALL, Precondition.NothingLive.INSTANCE),
                write(KEY, null, ALL, Precondition.SomethingLive.INSTANCE),
                new Request.Batch(List.of(read(KEY)), TIMEOUT),
                new Request.RunCommands(KEY, new byte[1], true, TIMEOUT)))
        .allMatch(Request::needsStrongBucket);
  }
}
