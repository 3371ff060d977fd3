package aitta.server.frontend.http.response;

import aitta.api.SiblingList;
import aitta.core.version.ClientView;
import aitta.core.version.Version;
import java.util.ArrayList;
import java.util.List;

/** Converts siblings (concurrent versions of a key) to their JSON documents. */
public final class SiblingsJson {
  private SiblingsJson() {}

  public static SiblingList of(ClientView.Several several, long nowMillis) {
    List<SiblingList.Sibling> siblings = new ArrayList<>(several.versions().size());
    for (Version version : several.versions()) {
      siblings.add(of(version, nowMillis));
    }
    return new SiblingList(siblings);
  }

  /**
   * Converts one version. It must come from a {@link ClientView}, which has already applied expiry.
   */
  public static SiblingList.Sibling of(Version version, long nowMillis) {
    boolean live = !version.deleted();
    long expires = version.expiresAtMillis();
    return new SiblingList.Sibling(
        version.etag(),
        version.contentType(),
        version.contentEncoding().isEmpty() ? null : version.contentEncoding(),
        HttpDates.json(Math.min(version.lastModifiedMillis(), nowMillis)),
        expires == 0 ? null : HttpDates.json(expires),
        live ? null : Boolean.TRUE,
        live ? version.value() : null);
  }
}
