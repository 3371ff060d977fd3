package aitta.server.frontend.http.message;

import org.apache.pekko.http.impl.settings.ParserSettingsImpl;
import org.apache.pekko.http.javadsl.settings.ParserSettings;
import org.apache.pekko.http.scaladsl.model.MediaType;
import scala.Option;
import scala.runtime.AbstractFunction2;

/**
 * Makes Pekko pass on the Content-Type of a request as it was sent. Pekko parses this header
 * itself, and its model drops some charsets, renames others, sorts parameters and removes
 * duplicates. A type that its parser rejects stays text; so this parser rejects every type.
 *
 * <p>{@code multipart} types never reach this class. Pekko still parses them, and drops their
 * charset, which means nothing.
 *
 * <p>Pekko's public settings accept a list of types only, not the function behind it; hence the use
 * of an internal class.
 */
public final class RawContentTypes extends AbstractFunction2<String, String, Option<MediaType>> {

  /** Ends the parsing of one header. A single instance without a stack is reused. */
  private static final class LeftAsText extends RuntimeException {

    LeftAsText() {
      super("content types are left as text", null, false, false);
    }
  }

  private static final LeftAsText LEFT_AS_TEXT = new LeftAsText();

  @Override
  public Option<MediaType> apply(String mainType, String subType) {
    throw LEFT_AS_TEXT;
  }

  public static ParserSettings in(ParserSettings settings) {
    ParserSettingsImpl known = (ParserSettingsImpl) settings;
    return known.copy(
        known.maxUriLength(),
        known.maxMethodLength(),
        known.maxResponseReasonLength(),
        known.maxHeaderNameLength(),
        known.maxHeaderValueLength(),
        known.maxHeaderCount(),
        known.maxContentLengthSetting(),
        known.maxToStrictBytes(),
        known.maxChunkExtLength(),
        known.maxChunkSize(),
        known.maxCommentParsingDepth(),
        known.uriParsingMode(),
        known.cookieParsingMode(),
        known.illegalHeaderWarnings(),
        known.ignoreIllegalHeaderFor(),
        known.errorLoggingVerbosity(),
        known.illegalResponseHeaderNameProcessingMode(),
        known.illegalResponseHeaderValueProcessingMode(),
        known.conflictingContentTypeHeaderProcessingMode(),
        known.headerValueCacheLimits(),
        known.includeTlsSessionInfoHeader(),
        known.includeSslSessionAttribute(),
        known.modeledHeaderParsing(),
        known.customMethods(),
        known.customStatusCodes(),
        new RawContentTypes());
  }
}
