/**
 * The payload format of DUMP and RESTORE, which is the encoding of one value in Redis's RDB files.
 * Migration tools use it to copy keys between Redis and Aitta.
 *
 * <p>Payloads come from clients, so the reader checks every length and reports a malformed payload
 * as a Redis error.
 */
package aitta.server.frontend.redis.datatype.dump;
