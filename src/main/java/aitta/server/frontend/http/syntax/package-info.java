/**
 * Parses the parts of a request: the raw target, query parameters, cursors, and header values.
 *
 * <p>Keys are percent-decoded exactly once and never normalized. Malformed input is refused with a
 * message that names the parameter or header.
 */
package aitta.server.frontend.http.syntax;
