package aitta.server.support.internals;

import org.apache.pekko.http.impl.settings.ParserSettingsImpl;
import org.apache.pekko.http.javadsl.settings.ParserSettings;
import org.apache.pekko.http.scaladsl.model.MediaType;
import scala.Option;
import scala.runtime.AbstractFunction2;

/**
 * Makes Pekko HTTP preserve the Content-Type of a request exactly as it was sent, as the API
 * contract requires. Pekko's parser for this header drops some charsets, renames others, sorts
 * parameters and removes duplicates. Pekko keeps the raw text of a header that fails to parse, so
 * this class installs a media type lookup that fails for every type.
 *
 * <p>{@code multipart} types never reach the lookup. Pekko still parses them and drops their
 * charset, which has no meaning.
 *
 * <p>Pekko's public settings accept only a list of custom types, not the lookup function. {@code
 * ContractHeadersIT.contentTypeIsKeptWithAllItsParameters} fails if an upgrade breaks this class.
 */
public final class RawContentTypes extends AbstractFunction2<String, String, Option<MediaType>> {

  /** Aborts the parsing of one header. A single instance without a stack trace is reused. */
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

  /** Returns a copy of the parser settings that leaves Content-Type headers unparsed. */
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
