/**
 * The validated, immutable settings of the HTTP server, including the host names that it accepts.
 */
package aitta.server.frontend.http.settings;
