/**
 * Utilities that all other server packages may use: configuration, security, metrics, clocks,
 * throttling and serialization. They depend on no other part of the server.
 */
package aitta.server.support;
