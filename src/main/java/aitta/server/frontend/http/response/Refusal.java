package aitta.server.frontend.http.response;

import aitta.api.Problem;
import aitta.api.ProblemType;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpHeader;

/**
 * Thrown to reject a request with a problem document. It has no stack trace, because it signals an
 * expected error rather than a bug.
 */
public final class Refusal extends Exception {
  private static final int SHOWN = 64;

  private final Problem problem;
  private final List<HttpHeader> headers;

  public Refusal(Problem problem, HttpHeader... headers) {
    super(problem.detail(), null, false, false);
    this.problem = problem;
    this.headers = List.of(headers);
  }

  public Refusal(ProblemType type, String detail, HttpHeader... headers) {
    this(Problem.of(type, detail), headers);
  }

  /** Truncates client input so that it can be quoted in an error message. */
  public static String truncate(String sent) {
    return sent.length() <= SHOWN ? sent : sent.substring(0, SHOWN) + "…";
  }

  public static Refusal invalid(String detail) {
    return new Refusal(ProblemType.INVALID_REQUEST, detail);
  }

  /**
   * Returns a copy of this error that includes the index of the failed operation in an atomic
   * batch.
   */
  public Refusal ofOperation(int index) {
    return new Refusal(problem.ofOperation(index), headers.toArray(HttpHeader[]::new));
  }

  public Problem problem() {
    return problem;
  }

  /** Returns additional response headers, such as {@code Allow}. */
  public List<HttpHeader> headers() {
    return headers;
  }
}
