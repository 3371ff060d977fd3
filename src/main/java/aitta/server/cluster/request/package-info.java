/**
 * What both engines need to run a client's request across nodes: an actor that runs many requests
 * as state machines ({@code RequestActor}), admission control, and the observed health of peers.
 *
 * <p>Invariants: every request gets exactly one outcome, by its timeout; the number of requests in
 * progress is bounded; a response reaches a coordinator only while its id is open.
 */
package aitta.server.cluster.request;
