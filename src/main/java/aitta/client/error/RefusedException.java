package aitta.client.error;

import aitta.api.Problem;
import aitta.api.ProblemType;
import java.util.Optional;

/**
 * Thrown if the cluster rejected a request. {@link #problem} gives the reason. Problem types that
 * programs commonly handle separately have their own subclasses.
 */
public class RefusedException extends AittaException {
  private static final long serialVersionUID = 1L;
  private final transient Problem problem;

  public RefusedException(Problem problem, boolean mayHaveTakenEffect) {
    super(text(problem), mayHaveTakenEffect, null);
    this.problem = problem;
  }

  private static String text(Problem problem) {
    String name = problem.title() == null ? "status " + problem.status() : problem.title();
    return problem.detail() == null ? name : name + ": " + problem.detail();
  }

  /** Returns the cluster's error response. */
  public Problem problem() {
    return problem;
  }

  /**
   * Returns the type of the problem, or an empty result if this version of the client does not know
   * the type.
   */
  public Optional<ProblemType> type() {
    return ProblemType.of(problem.type());
  }

  public int status() {
    return problem.status();
  }
}
