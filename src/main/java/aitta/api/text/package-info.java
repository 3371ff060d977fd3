/**
 * The syntax of keys, durations, backup names and JSON in the HTTP API, and of environment
 * variables.
 */
package aitta.api.text;
