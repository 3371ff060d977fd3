package aitta.server.frontend.http.response;

import aitta.api.SiblingList;
import aitta.core.version.ClientView;
import aitta.core.version.Version;
import java.util.ArrayList;
import java.util.List;

/** Shows concurrent versions as JSON. */
public final class SiblingsJson {
  private SiblingsJson() {}

  public static SiblingList of(ClientView.Several several, long nowMillis) {
    List<SiblingList.Sibling> siblings = new ArrayList<>(several.versions().size());
    for (Version version : several.versions()) {
      siblings.add(of(version, nowMillis));
    }
    return new SiblingList(siblings);
  }

  /** Shows one version of a {@link ClientView}, which has judged its expiry. */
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
