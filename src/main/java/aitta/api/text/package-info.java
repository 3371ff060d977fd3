/** The syntax of keys, durations, backup names and JSON in the HTTP API. */
package aitta.api.text;
