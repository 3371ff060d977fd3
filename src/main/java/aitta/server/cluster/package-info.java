/**
 * What both engines stand on: membership, the ring and its handoff, messages between nodes, and
 * replicated settings. Dynamo, SOSP 2007, sections 4.2, 4.8 and 4.9.
 *
 * <p>{@code NodeContext} gives the layers above access to these. Nothing here knows either engine.
 */
package aitta.server.cluster;
