package aitta.cli.transfer;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads items from a stream, which the caller closes. */
@FunctionalInterface
interface ItemReader {
  /**
   * Reads the next item.
   *
   * @return the item, or null at the end of the input
   * @throws IOException if reading fails or an item is malformed; the message identifies the item
   *     and the reason
   */
  @Nullable Item read() throws IOException;
}
