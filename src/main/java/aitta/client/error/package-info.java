/**
 * The exceptions of the Java client. All extend {@link aitta.client.error.AittaException}, which
 * reports whether the failed call may nevertheless have taken effect.
 */
@NullMarked
package aitta.client.error;

import org.jspecify.annotations.NullMarked;
