package aitta.server.frontend.http.response;

import aitta.api.Problem;
import aitta.api.ProblemType;
import java.util.List;
import org.apache.pekko.http.javadsl.model.HttpHeader;

/** Refuses a request with a problem document. Carries no stack, since it is no defect. */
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

  /** Cuts what a client has sent to a length that a refusal can quote. */
  public static String shown(String sent) {
    return sent.length() <= SHOWN ? sent : sent.substring(0, SHOWN) + "…";
  }

  public static Refusal invalid(String detail) {
    return new Refusal(ProblemType.INVALID_REQUEST, detail);
  }

  /** Copies this for the whole of an atomic batch, given the operation that is refused. */
  public Refusal ofOperation(int index) {
    return new Refusal(problem.ofOperation(index), headers.toArray(HttpHeader[]::new));
  }

  public Problem problem() {
    return problem;
  }

  /** Headers for this problem only, such as {@code Allow}. */
  public List<HttpHeader> headers() {
    return headers;
  }
}
