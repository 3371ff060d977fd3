package aitta.server.frontend.http.request;

import aitta.api.ProblemType;
import aitta.api.text.Json;
import aitta.server.frontend.http.response.Refusal;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.util.Locale;

/** Parses JSON request bodies strictly: duplicate fields and trailing content are errors. */
public final class JsonBodies {
  private static final ObjectReader READER =
      Json.MAPPER
          .readerFor(JsonNode.class)
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .with(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY);

  private JsonBodies() {}

  /** Refuses, with 415, a body that is compressed or is not declared as JSON in UTF-8. */
  public static void checkType(ApiCall call) throws Refusal {
    String encoding = ContentTypeText.encoding(call);
    if (!encoding.isEmpty() && !encoding.equalsIgnoreCase("identity")) {
      throw new Refusal(
          ProblemType.UNSUPPORTED_MEDIA_TYPE,
          "the body is sent with Content-Encoding " + encoding + "; send the JSON uncompressed");
    }
    String type = ContentTypeText.of(call).toLowerCase(Locale.ROOT);
    int semicolon = type.indexOf(';');
    String plain = (semicolon < 0 ? type : type.substring(0, semicolon)).trim();
    int charset = type.indexOf("charset=");
    boolean utf8 = charset < 0 || type.startsWith("utf-8", charset + 8);
    if (!plain.equals("application/json") || !utf8 && !type.startsWith("\"utf-8\"", charset + 8)) {
      throw new Refusal(
          ProblemType.UNSUPPORTED_MEDIA_TYPE,
          "the body is sent as " + type + "; it must be application/json in UTF-8");
    }
  }

  /** Parses a JSON object. For malformed JSON, the error message gives the line and column. */
  public static JsonNode object(byte[] bytes) throws Refusal {
    JsonNode node;
    try {
      node = READER.readTree(bytes);
    } catch (IOException e) {
      throw malformed(e);
    }
    if (node == null || !node.isObject()) {
      throw Refusal.invalid("the JSON body must be an object");
    }
    return node;
  }

  public static Refusal malformed(IOException failure) {
    if (!(failure instanceof JsonProcessingException e)) {
      return Refusal.invalid("the JSON body is malformed: " + failure.getMessage());
    }
    JsonLocation at = e.getLocation();
    String where = at == null ? "" : " in line " + at.getLineNr() + ", column " + at.getColumnNr();
    return Refusal.invalid("the JSON body is malformed" + where + ": " + message(e));
  }

  /** Returns Jackson's error message without the parts that describe Jackson's internals. */
  private static String message(JsonProcessingException e) {
    String message = e.getOriginalMessage();
    return message.replaceAll(" \\(start marker at .*| for `ObjectNode`: not allowed when .*", "");
  }
}
