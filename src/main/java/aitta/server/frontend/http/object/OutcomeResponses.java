package aitta.server.frontend.http.object;

import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.core.quorum.Outcome;
import aitta.server.frontend.http.limit.InFlightRequests;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;

/** Translates unsuccessful outcomes to refusals. */
final class OutcomeResponses {
  private OutcomeResponses() {}

  /**
   * Refusal for an outcome.
   *
   * @param outcome one of those that say that something was not done, but for {@code
   *     PreconditionFailed}
   */
  static Refusal refusal(Outcome outcome) {
    if (outcome instanceof Outcome.QuorumNotMet few) {
      return new Refusal(Problem.quorumNotMet(few.required(), few.received(), few.detail()));
    }
    if (outcome instanceof Outcome.TooManySiblings many) {
      return new Refusal(
          ProblemType.TOO_MANY_SIBLINGS,
          String.format(
              "with this write the key would have %s siblings of %s bytes together; nothing was"
                  + " done. Read them, and write with the context of that answer to reconcile"
                  + " them",
              many.count(), many.bytes()));
    }
    if (outcome instanceof Outcome.WrongKind wrong) {
      return new Refusal(
          ProblemType.WRONG_KIND,
          "the object is "
              + wrong.detail()
              + "; nothing was done. "
              + (wrong.isOfRedis()
                  ? "Programs made for Redis read and change it"
                  : "Delete it first, or use another key"));
    }
    if (outcome instanceof Outcome.StrongBucketRequired required) {
      return new Refusal(ProblemType.STRONG_BUCKET_REQUIRED, required.detail());
    }
    if (outcome instanceof Outcome.TooLarge large) {
      return new Refusal(
          Problem.valueTooLarge(
              large.maxBytes(),
              "with this value the answer would have more than "
                  + large.maxBytes()
                  + " bytes of values; nothing was done. Read it alone"));
    }
    if (outcome instanceof Outcome.InvalidContext invalid) {
      return WriteConditions.invalidContext(invalid.detail());
    }
    if (outcome instanceof Outcome.Overloaded overloaded) {
      return InFlightRequests.overloaded(overloaded.detail());
    }
    if (outcome instanceof Outcome.Busy busy) {
      return Problems.busy(busy.detail());
    }
    if (outcome instanceof Outcome.NotReady notReady) {
      return Problems.notReady(notReady.detail());
    }
    throw new IllegalArgumentException("no refusal: " + outcome);
  }
}
