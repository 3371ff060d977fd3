package aitta.server.eventual.replica;

import aitta.core.feed.KnownFeedPositions;
import aitta.server.eventual.replica.RangeReplica.Event;

/** The replica learned where change feeds can resume; see {@link ChangeFeed}. */
public record FeedPositionsRecorded(KnownFeedPositions places) implements Event {}
