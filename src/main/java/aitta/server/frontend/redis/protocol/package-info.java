/**
 * The Redis serialization protocol (RESP), versions 2 and 3: parsing commands, and writing replies
 * and errors. Nothing here knows about connections or data. The Dynamo paper has no counterpart.
 *
 * <p>The parser allocates memory only for bytes that have arrived, never for a length that a client
 * has merely announced.
 */
package aitta.server.frontend.redis.protocol;
