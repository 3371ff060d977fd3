/**
 * Shows operators what clients are doing: the busiest keys and clients, and the slow requests.
 *
 * <p>Each node records the requests that it receives from clients, in memory and within fixed
 * bounds. The nodes exchange these records only when an operator asks for a report. Values are
 * never recorded, and names that clients choose are escaped and shortened before they are stored.
 */
package aitta.server.store.activity;
