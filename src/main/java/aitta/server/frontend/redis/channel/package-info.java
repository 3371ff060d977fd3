/**
 * Channels of clients of Redis: who listens at this node, and the way of a message to all nodes.
 * Nothing of it is stored, nor touches the disk.
 *
 * <p>Each node has its own {@linkplain aitta.server.frontend.redis.channel.Listeners listeners},
 * and tells the others roughly {@linkplain aitta.server.frontend.redis.channel.Wanted what they
 * want}: a bit for each of a thousand slots of names. A message goes to the nodes that want its
 * slot, and to those that have not said anything yet. A leader {@linkplain
 * aitta.server.frontend.redis.channel.KeyEvents tells of keys} that have changed once that is
 * decided.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A listener gets a message once, or not at all. It may miss some while nodes come and go.
 *   <li>Who publishes one message after the other is heard in that order: the next one begins once
 *       the nodes that want the first have it.
 *   <li>A client is told that it listens once all nodes in reach know that: what others publish
 *       from then on reaches it.
 * </ul>
 */
package aitta.server.frontend.redis.channel;
