/** The process as the operating system sees it: signals, and log files that are rotated. */
package aitta.server.support.process;
