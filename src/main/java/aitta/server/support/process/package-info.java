/** Integration with the operating system: signal handling and external log rotation. */
package aitta.server.support.process;
