/**
 * Redis Pub/Sub across the cluster: the subscribers on this node, and the forwarding of messages to
 * other nodes. Nothing is written to disk. The Dynamo paper has no counterpart.
 *
 * <p>Each node has its own {@linkplain aitta.server.frontend.redis.channel.Listeners subscribers},
 * and sends the other nodes a {@linkplain aitta.server.frontend.redis.channel.SubscriptionInterests
 * summary of their topics}: one bit for each of 1,024 hash slots of channel names. A message is
 * forwarded to the nodes that have announced its slot, and to nodes that have announced nothing
 * yet. A range leader publishes {@linkplain aitta.server.frontend.redis.channel.KeyEvents keyspace
 * notifications} once a change is committed.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Delivery is at most once. A subscriber may miss messages while nodes join or fail.
 *   <li>The messages of one publisher arrive in order, because its next command starts only after
 *       the interested nodes have the previous message.
 *   <li>A subscription is confirmed only after all reachable nodes know about it, so the subscriber
 *       receives what is published after the confirmation.
 * </ul>
 */
package aitta.server.frontend.redis.channel;
