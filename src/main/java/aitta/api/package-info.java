/**
 * JSON documents of the HTTP API, shared by server, client and command line, and the types of
 * errors.
 *
 * <p>Invariants: a record has exactly the fields of the API contract, with the same names and
 * order. Readers ignore unknown fields, so an older client works with a newer node; the server is
 * strict about requests (see {@code aitta.server.frontend.http}).
 *
 * <p>The Dynamo paper only has {@code get()} and {@code put()} with a context (section 4.1); the
 * HTTP form of contexts, conflicts and quorums is Aitta's own.
 */
package aitta.api;
