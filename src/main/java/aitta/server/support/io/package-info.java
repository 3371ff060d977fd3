/**
 * Helpers for folders on the local disk and for loading native libraries. They know nothing about
 * the data that Aitta stores, and their methods block.
 */
package aitta.server.support.io;
