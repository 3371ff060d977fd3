/**
 * The state of one request ({@code ApiCall}) and the steps that all handlers share: checking
 * access, reading the body, and recording metrics.
 *
 * <p>Access is checked before any of the body is read. Content types and values must be stored byte
 * for byte, so this package reads the raw headers wherever Pekko's parsed headers would lose
 * information.
 */
package aitta.server.frontend.http.request;
