/**
 * Builds HTTP responses: common headers, JSON bodies, and problem documents (RFC 9457).
 *
 * <p>A handler refuses a request by throwing a {@code Refusal}, which carries its problem document.
 * Any other exception is a bug: it is logged, and the client sees only the id of the log entry.
 */
package aitta.server.frontend.http.response;
