package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.testing.TestLimits;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One client of any language, which several threads may call at once. */
interface ClientDriver extends AutoCloseable {
  enum Language {
    JAVA,
    PYTHON,
    JAVASCRIPT;

    ClientDriver connect(Settings settings) throws IOException {
      return switch (this) {
        case JAVA -> new JavaDriver(settings);
        case PYTHON -> ProcessDriver.python(settings);
        case JAVASCRIPT -> ProcessDriver.javaScript(settings);
      };
    }
  }

  /** The client keeps its defaults for all other settings. */
  record Settings(List<String> urls, String token, Path authorities, Duration deadline) {}

  enum Op {
    GET,
    PUT,
    DELETE,
    /** Adds the value to a comma-separated set, with a merge function. */
    ADD_ITEM,
    INCREMENT,
    /** Increments a number with a compare-and-set loop. */
    COMPARE_AND_INCREMENT,
    INCREMENT_IN_BATCH,
    PUT_IN_BATCH,
    /** Lists the bucket's keys in small pages. */
    LIST,
    /** Follows the bucket's feed from its beginning, and responds only if the feed fails. */
    WATCH,
    /** Returns the keys that the feed has reported so far. */
    WATCHED
  }

  /** Keys are percent-encoded in requests and responses. */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Request(
      Op op,
      String bucket,
      String key,
      String value,
      String context,
      boolean once,
      boolean ifAbsent) {
    static Request of(Op op, String bucket) {
      return new Request(op, bucket, null, null, null, false, false);
    }

    static Request of(Op op, Key key) {
      return of(op, key, null);
    }

    static Request of(Op op, Key key, String value) {
      return new Request(op, key.bucket(), key.encodedName(), value, null, false, false);
    }

    Request after(String read) {
      return new Request(op, bucket, key, value, read, once, ifAbsent);
    }

    Request withIdempotencyKey() {
      return new Request(op, bucket, key, value, context, true, ifAbsent);
    }

    Request onlyIfAbsent() {
      return new Request(op, bucket, key, value, context, once, true);
    }
  }

  /**
   * The outcome of a request.
   *
   * @param type the class of a read's result, such as {@code Siblings}
   * @param error the class of the error without its suffix, such as {@code NoAnswer}, or null
   */
  record Response(
      String type,
      List<String> values,
      boolean hasDelete,
      String context,
      String error,
      String message,
      boolean mayHaveTakenEffect) {}

  CompletableFuture<Response> start(Request request);

  /** Waits for the response, which can be an error. */
  default Response attempt(Request request) {
    return start(request).orTimeout(2L * TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS).join();
  }

  /** Waits for the response, and fails the test if it is an error. */
  default Response call(Request request) {
    Response response = attempt(request);
    assertThat(response.error()).as("%s: %s", request, response.message()).isNull();
    return response;
  }

  @Override
  void close();
}
