package aitta.server.frontend.http.request;

import aitta.core.version.Version;
import aitta.server.frontend.http.response.Refusal;
import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.jspecify.annotations.Nullable;

/**
 * Validates Content-Type and Content-Encoding values against the HTTP grammar without normalizing
 * them.
 */
public final class ContentTypeText {
  private static final String TOKEN = "[!#$%&'*+\\-.^_`|~0-9A-Za-z]++";
  private static final String QUOTED = "\"(?:[ -!#-\\[\\]-~]++|\\\\[ -~])*+\"";

  /**
   * Matches a media type with its parameters, which RFC 9110 allows to be empty. All quantifiers
   * are possessive, so no input can cause catastrophic backtracking.
   */
  private static final Pattern MEDIA_TYPE =
      Pattern.compile(
          "T/T(?: *+; *+(?:T=(?:T|Q))?+)*+ *+".replace("T", TOKEN).replace("Q", QUOTED));

  private ContentTypeText() {}

  /**
   * Returns the content type of the request body, or {@code application/octet-stream} if none was
   * sent.
   */
  public static String of(ApiCall call) throws Refusal {
    String sent = call.contentType();
    if (sent == null) {
      ContentType multipart = call.request().entity().getContentType();
      return multipart.mediaType().isMultipart() ? multipart.toString() : Version.DEFAULT_TYPE;
    }
    return checked("header Content-Type", sent);
  }

  /**
   * Returns {@code type} if it is a valid media type.
   *
   * @param name the name of the header or JSON field, for the error message
   */
  public static String checked(String name, String type) throws Refusal {
    if (!isMediaType(type)) {
      throw Refusal.invalid(
          "%s is '%s'; it must be type/subtype, with parameters as ;name=value"
              .formatted(name, Refusal.truncate(type)));
    }
    return type;
  }

  /** Returns the content encoding of the request body, or an empty string if none was sent. */
  public static String encoding(ApiCall call) throws Refusal {
    return checkedEncoding("header Content-Encoding", call.contentEncoding());
  }

  /**
   * Returns {@code encoding} if it is valid, or an empty string if it is null or blank.
   *
   * @param name the name of the header or JSON field, for the error message
   */
  public static String checkedEncoding(String name, @Nullable String encoding) throws Refusal {
    if (encoding == null || encoding.isBlank()) {
      return "";
    }
    for (String coding : encoding.split(",", -1)) {
      if (!coding.matches("[ \t]*" + TOKEN + "[ \t]*")) {
        throw Refusal.invalid(
            name + " must be a comma-separated list of content codings, such as gzip");
      }
    }
    return encoding;
  }

  /** Whether {@code text} is a media type with parameters. RFC 9110, section 8.3.1. */
  static boolean isMediaType(String text) {
    return text.equals(Version.DEFAULT_TYPE) || MEDIA_TYPE.matcher(text).matches();
  }
}
