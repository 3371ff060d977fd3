package aitta.server.frontend.http.response;

import aitta.api.SiblingList;
import aitta.core.version.ClientView;
import aitta.core.version.Version;

/** Converts siblings (concurrent versions of a key) to their JSON documents. */
public final class SiblingsJson {
  private SiblingsJson() {}

  public static SiblingList of(ClientView.Several several, long nowMillis) {
    return new SiblingList(
        several.versions().stream().map(one -> of(one, nowMillis, true)).toList());
  }

  /**
   * Converts one version. It must come from a {@link ClientView}, which has already applied expiry.
   */
  public static SiblingList.Sibling of(Version version, long nowMillis, boolean withValue) {
    boolean live = !version.deleted();
    long expires = version.expiresAtMillis();
    return new SiblingList.Sibling(
        version.etag(),
        version.contentType(),
        version.contentEncoding().isEmpty() ? null : version.contentEncoding(),
        HttpDates.json(Math.min(version.lastModifiedMillis(), nowMillis)),
        expires == 0 ? null : HttpDates.json(expires),
        live ? null : Boolean.TRUE,
        live && withValue ? version.value() : null);
  }
}
