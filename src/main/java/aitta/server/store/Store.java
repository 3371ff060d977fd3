package aitta.server.store;

import aitta.api.DeletionReport;
import aitta.api.ExplainReport;
import aitta.core.feed.FeedCursors;
import aitta.core.model.Key;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ContextTokens;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.store.admin.Administration;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * The data of the cluster, as the HTTP and Redis front ends see it. Callers do not know which
 * engine serves a bucket, or which nodes own a key.
 *
 * <p>All methods are thread-safe and do not block. Expected failures are outcomes; a stage that
 * fails is a bug, except for the exceptions that a method names. While {@link #notReadyBecause} is
 * not null, only {@link #submit}, {@link #release}, {@link #properties}, {@link #ranges} and {@link
 * #administration} may be called.
 */
public interface Store {
  /**
   * Carries out a request on one key. Ends by the request's timeout; one with a {@link
   * Request.Waiter} once there is something for that.
   *
   * @param caller client of the request; its trace records the steps until the request ends
   */
  CompletionStage<Outcome> submit(Request request, Caller caller);

  /**
   * Lets a client wait no longer whose request may have to wait: it soon has an outcome.
   *
   * @param client id of the {@link Request.Waiter}; an unknown one is ignored
   * @param isGone whether it wants no answer, so that nothing may be taken for it
   */
  void release(long client, boolean isGone);

  /** Reads one page of a listing. Ends by the request's timeout. */
  CompletionStage<ListOutcome> list(ListRequest request);

  /** Opens a feed of a bucket's changes. Ends by the request's timeout. */
  CompletionStage<FeedOutcome> follow(FeedRequest request);

  /** Codec of the cursors of feeds. Called only while {@link #notReadyBecause} is null. */
  FeedCursors feedCursors();

  /**
   * Starts to delete all keys of a bucket with a prefix.
   *
   * @param prefix one character per byte
   * @param to first row behind the keys, see {@link ListRequest}
   * @return a reply of null where too many deletions are already running
   */
  CompletionStage<NodeReply<DeletionReport>> startDeletion(String bucket, String prefix, String to);

  /** Progress of a deletion that any node started; null where the id is unknown. */
  CompletionStage<NodeReply<DeletionReport>> deletion(String id);

  /** Current properties of a bucket; the defaults for one that was never used. */
  BucketProperties properties(String bucket);

  /**
   * Changes the properties of a bucket, durably and for the whole cluster.
   *
   * @return all properties; fails with {@link TooManySettingsException}, which the client is told
   */
  CompletionStage<NodeReply<BucketProperties>> changeProperties(String bucket, BucketUpdate change);

  /** Codec of context tokens. Called only while {@link #notReadyBecause} is null. */
  ContextTokens tokens();

  /**
   * Reason why this node does not serve requests, as a sentence for an operator; null while it
   * does.
   */
  String notReadyBecause();

  /** Number of key ranges, Q. */
  int ranges();

  /** Returns the interface for operators' requests. */
  Administration administration();

  /**
   * Reports which versions of a key each owner and fallback node holds. Ends by {@code timeout}.
   */
  CompletionStage<NodeReply<ExplainReport>> explain(Key key, Duration timeout);
}
