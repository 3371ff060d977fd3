/**
 * The cluster services that the eventual and the strong storage engine both build on: membership,
 * the ring, range handoff, messages between nodes, and replicated settings. Dynamo, SOSP 2007,
 * sections 4.2, 4.8 and 4.9.
 *
 * <p>The layers above reach these services through {@code NodeContext}. Nothing in this package
 * depends on either engine.
 */
package aitta.server.cluster;
