/** What the JDK does not do with stages and threads in one call. Knows no other part of Aitta. */
package aitta.server.support.concurrent;
