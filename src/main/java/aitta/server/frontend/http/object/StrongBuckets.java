package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.response.Refusal;

/** Refuses operations that an eventual bucket does not support, before they are submitted. */
final class StrongBuckets {
  private StrongBuckets() {}

  /** Refuses the request if it needs a strong bucket and its bucket is eventual. */
  static void check(Request request, BucketProperties bucket) throws Refusal {
    if (request.needsStrongBucket()) {
      require(request.key(), bucket);
    }
  }

  /** Refuses an operation on the key unless its bucket is strong. */
  static void require(Key key, BucketProperties bucket) throws Refusal {
    if (!bucket.strong()) {
      throw OutcomeResponses.refusal(new Outcome.StrongBucketRequired(key.bucket()));
    }
  }
}
