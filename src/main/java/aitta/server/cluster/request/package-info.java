/**
 * Infrastructure that both engines use to execute a client's request across nodes: an actor that
 * runs many requests as state machines ({@code RequestActor}), and the observed health of peers.
 *
 * <p>Invariants: every request gets exactly one outcome within its timeout. The number of requests
 * in progress is bounded, and so is the size of the writes that are being replicated. A response
 * reaches a coordinator only while its request id is open.
 */
package aitta.server.cluster.request;
