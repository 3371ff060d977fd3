/** The surroundings of the process: signal handling, log rotation and log filtering. */
package aitta.server.support.process;
