package aitta.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Fuzzes HTTP batches. Each input is sent as a plain batch and as an atomic batch. The test encodes
 * text between backticks in base64, so that the search can vary the values.
 */
class BatchFuzzTest extends FuzzTest {
  private static final String JSON = "\nContent-Type: application/json";

  private static final Pattern VALUE = Pattern.compile("`([^`]*)`");

  private NodeUnderTest node;

  @Override
  protected void open(Path directory) throws IOException {
    node = new NodeUnderTest(directory);
  }

  @Override
  protected List<String> seeds() {
    String put = "{'op':'put','bucket':'redis-0','key':";
    String get = "{'op':'get','bucket':'redis-0','key':";
    String row = put + "'stream','stream':";
    return Stream.of(
            "{'op':'put','bucket':'barn','key':'a%2F','value':'eA==','contentType':'text/plain',"
                + "'contentEncoding':'gzip','ttl':'30d','context':'none'}",
            "{'op':'get','bucket':'barn','key':'rye'},{'op':'delete','bucket':'barn','key':'a'}",
            "{'op':'add','bucket':'redis-0','key':'map','map':'a','number':'0.5'}",
            put + "'value','value':'Mg==','ifMatch':'*','idempotencyKey':'a'}," + get + "'value'}",
            put + "'set','set':'d','ifNoneMatch':'\\'1-1\\''}," + get + "'set'}",
            put + "'ranking','ranking':'d','value':'`2.5E70`'}," + get + "'ranking'}",
            put + "'list','list':'3','value':'eA=='}," + get + "'list','list':'0'}",
            put + "'stream','stream':'7-0','value':'`a=%31`'}," + get + "'stream','stream':'1-1'}",
            row + "'','value':'`last=9-0&deleted=0-0&added=7`'}," + get + "'stream'}",
            row + "'group:g','value':'`delivered=1-1&read=1`'}," + get + "'stream'}",
            row + "'consumer:1:g:anna','value':'`seen=7`'}," + get + "'stream'}",
            row
                + "'pending:1-1:g','value':'`consumer=a&time=7&deliveries=1`'},"
                + get
                + "'stream'}")
        .map(operations -> ("{'operations':[" + operations + "]}").replace('\'', '"'))
        .toList();
  }

  @Override
  protected List<String> words() {
    return List.of("null", "true", "[]", "{}", "\\u0000", "\\ud800", "\"put\"", "\"delete\"");
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    String batch =
        VALUE
            .matcher(text(input))
            .replaceAll(value -> Base64.getEncoder().encodeToString(bytes(value.group(1))));
    if (!node.accepts("POST /v1/batch" + JSON, batch)) {
      return false;
    }
    node.send("POST /v1/batch?atomic=true" + JSON, batch);
    return true;
  }

  @Override
  protected void close() throws IOException {
    node.close();
  }
}
