/**
 * Utilities for futures, threads and actor supervision. This package depends on no other part of
 * Aitta.
 */
package aitta.server.support.concurrent;
