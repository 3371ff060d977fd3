/** The process as a whole: the build that it runs, signal handling and external log rotation. */
package aitta.server.support.process;
