/**
 * The state of one request ({@code ApiCall}) and the steps that all handlers share: checking
 * access, reading the body, and recording metrics.
 *
 * <p>Access is checked before any of the body is read. Content types and values are kept byte for
 * byte, so Pekko's models of them are bypassed where they would lose information.
 */
package aitta.server.frontend.http.request;
