/**
 * The simulated nodes, which run the production actors, and the network and gossip between them.
 */
package aitta.simulation.cluster;
