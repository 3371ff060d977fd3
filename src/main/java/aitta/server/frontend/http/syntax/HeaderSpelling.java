package aitta.server.frontend.http.syntax;

import aitta.core.model.NearestName;
import java.util.Map;
import java.util.Optional;

/**
 * Recognizes misspellings of Aitta's own request headers. A node ignores unknown headers, but a
 * write whose causal context is ignored replaces values that its client has not seen.
 */
public final class HeaderSpelling {
  private static final Map<String, String> KNOWN =
      Map.of(
          "aitta-cluster", "Aitta-Cluster",
          "aitta-context", "Aitta-Context",
          "aitta-expires", "Aitta-Expires");

  /**
   * Three edits would match the headers of other products, such as Akka-Cluster. The name of a new
   * header must differ from the known ones by more than this, or older nodes refuse it.
   */
  private static final int MAX_EDITS = 2;

  private HeaderSpelling() {}

  /** Returns the header that a lower-case name misspells, if there is one. */
  public static Optional<String> correctionOf(String name) {
    String plain = (name.startsWith("x-") || name.startsWith("x_")) ? name.substring(2) : name;
    return KNOWN.containsKey(name)
        ? Optional.empty()
        : NearestName.nearest(plain.replace('_', '-').replace('.', '-'), KNOWN.keySet(), MAX_EDITS)
            .map(KNOWN::get);
  }
}
