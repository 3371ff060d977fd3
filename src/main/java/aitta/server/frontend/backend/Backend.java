package aitta.server.frontend.backend;

import aitta.api.ClusterReport;
import aitta.api.DeletionReport;
import aitta.api.ExplainReport;
import aitta.api.LocateReport;
import aitta.api.LossReport;
import aitta.api.MetricsReport;
import aitta.api.RepairReport;
import aitta.api.RingReport;
import aitta.core.feed.FeedCursors;
import aitta.core.model.Key;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.ContextTokens;
import aitta.server.cluster.request.Caller;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;

/**
 * The rest of the node, as the HTTP edge sees it. Called from many threads; nothing here may block.
 * A stage that fails and a call that throws are both answered as an internal error.
 */
public interface Backend {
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
  NodeReply<DeletionReport> startDeletion(String bucket, String prefix, String to);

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

  CompletionStage<NodeReply<ClusterReport>> cluster();

  CompletionStage<NodeReply<RingReport>> ring();

  CompletionStage<NodeReply<LocateReport>> locate(Key key);

  /**
   * Last readings of the metrics that the console plots.
   *
   * @param node as the client gave it; null for this node
   * @return a reply of null for an unknown node
   */
  CompletionStage<NodeReply<MetricsReport>> metrics(String node, int count);

  /**
   * Makes a node hand off its data and stop.
   *
   * @param node an id, as the client gave it
   * @param force also where fewer nodes than replicas are left
   * @param dryRun changes nothing, and reports what would move
   */
  CompletionStage<NodeReply<MemberOutcome>> leave(String node, boolean force, boolean dryRun);

  /**
   * Removes a dead node from the cluster for good.
   *
   * @param force also where it is alive, fewer nodes than replicas are left, or ranges lose a
   *     majority of their owners
   */
  CompletionStage<NodeReply<MemberOutcome>> remove(String node, boolean force, boolean dryRun);

  /** Number of key ranges, Q. */
  int ranges();

  /**
   * Makes the reachable owners compare their replicas now.
   *
   * @param range one of the Q ranges; -1 for all
   */
  CompletionStage<NodeReply<Done>> repair(int range);

  /**
   * Lets a range that waits for lost owners go on with the data that is left.
   *
   * @param range one of the Q ranges; -1 for all {@link #lostRanges}
   */
  CompletionStage<NodeReply<LossReport>> acceptLoss(int range);

  /**
   * The ranges of which nobody can be reached who has caught up: a loss can be accepted for them.
   *
   * @param range the one to look at; -1 for all
   */
  CompletionStage<NodeReply<RepairReport>> lostRanges(int range);

  CompletionStage<NodeReply<RepairReport>> repairs();

  /** Operators' requests about the cluster. Called only while {@link #notReadyBecause} is null. */
  Administration administration();

  /** Channels of clients of Redis. Called only while {@link #notReadyBecause} is null. */
  Channels channels();

  /**
   * Reports which versions of a key each owner and fallback node holds. Ends by {@code timeout}.
   */
  CompletionStage<NodeReply<ExplainReport>> explain(Key key, Duration timeout);
}
