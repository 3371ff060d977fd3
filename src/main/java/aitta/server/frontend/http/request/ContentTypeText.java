package aitta.server.frontend.http.request;

import aitta.core.version.Version;
import aitta.server.frontend.http.response.Refusal;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentType;

/** Checks content types and encodings against the grammar, and keeps them as text. */
public final class ContentTypeText {
  private static final String TOKEN = "[!#$%&'*+\\-.^_`|~0-9A-Za-z]++";
  private static final String QUOTED = "\"(?:[ -!#-\\[\\]-~]++|\\\\[ -~])*+\"";

  /** Nothing in it goes back, so that no text takes long. The RFC allows empty parameters. */
  private static final Pattern MEDIA_TYPE =
      Pattern.compile(
          "T/T(?: *+; *+(?:T=(?:T|Q))?+)*+ *+".replace("T", TOKEN).replace("Q", QUOTED));

  private ContentTypeText() {}

  /** Content type of the request's body; {@code application/octet-stream} where none is given. */
  public static String of(ApiCall call) throws Refusal {
    String sent = call.contentType();
    if (sent == null) {
      ContentType multipart = call.request().entity().getContentType();
      return multipart.mediaType().isMultipart() ? multipart.toString() : Version.DEFAULT_TYPE;
    }
    return checked("header Content-Type", sent);
  }

  /**
   * Checks a content type.
   *
   * @param name of the header or field, for the refusal
   */
  public static String checked(String name, String type) throws Refusal {
    if (!isMediaType(type)) {
      throw Refusal.invalid(
          name
              + " is '"
              + Refusal.shown(type)
              + "'; it must be type/subtype, with parameters as ;name=value");
    }
    return type;
  }

  /** Content encoding of the request's body; empty where none is given. */
  public static String encoding(ApiCall call) throws Refusal {
    return checkedEncoding("header Content-Encoding", call.contentEncoding());
  }

  /**
   * Checks a content encoding.
   *
   * @param name of the header or field, for the refusal
   * @param encoding null for none
   */
  public static String checkedEncoding(String name, String encoding) throws Refusal {
    if (encoding == null || encoding.isBlank()) {
      return "";
    }
    for (String coding : encoding.split(",", -1)) {
      if (!coding.matches("[ \t]*" + TOKEN + "[ \t]*")) {
        throw Refusal.invalid(name + " must be names of codings separated by commas, such as gzip");
      }
    }
    return encoding;
  }

  /** Whether {@code text} is a media type with parameters. RFC 9110, section 8.3.1. */
  static boolean isMediaType(String text) {
    return MEDIA_TYPE.matcher(text).matches();
  }
}
