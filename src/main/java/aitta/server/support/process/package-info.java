/** The surroundings of the process: signal handling, external log rotation and log filtering. */
package aitta.server.support.process;
