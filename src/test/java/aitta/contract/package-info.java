/**
 * Tests of what the HTTP API, the Redis protocol, the Java client and the command line promise.
 * They share three complete nodes that run in the test JVM, and inject no faults.
 */
package aitta.contract;
