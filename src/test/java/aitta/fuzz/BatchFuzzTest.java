package aitta.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Fuzzes HTTP batches. Each input is sent as a plain batch and as an atomic batch. */
class BatchFuzzTest extends FuzzTest {
  private static final String JSON = "\nContent-Type: application/json";

  private NodeUnderTest node;

  @Override
  protected void open(Path directory) throws IOException {
    node = new NodeUnderTest(directory);
  }

  @Override
  protected List<String> seeds() {
    String put = "{'op':'put','bucket':'redis-0','key':";
    String get = "{'op':'get','bucket':'redis-0','key':";
    return Stream.of(
            "{'op':'put','bucket':'barn','key':'a%2F','value':'eA==','contentType':'text/plain',"
                + "'contentEncoding':'gzip','ttl':'30d','context':'none'}",
            "{'op':'get','bucket':'barn','key':'rye'},{'op':'delete','bucket':'barn','key':'a'}",
            "{'op':'add','bucket':'redis-0','key':'map','map':'a','number':'0.5'}",
            put + "'value','value':'Mg==','ifMatch':'*','idempotencyKey':'a'}," + get + "'value'}",
            put + "'set','set':'d','ifNoneMatch':'\\'1-1\\''}," + get + "'set'}",
            put + "'ranking','ranking':'d','value':'Mg=='}," + get + "'ranking'}",
            put + "'list','list':'3','value':'eA=='}," + get + "'list','list':'0'}",
            put + "'stream','stream':'7-0','value':'YT0x'}," + get + "'stream','stream':'1-1'}",
            get + "'stream','stream':''}," + get + "'stream','stream':'group:g'}",
            get + "'stream','stream':'consumer:1:g:anna'}",
            get + "'stream','stream':'pending:1-1:g'}")
        .map(operations -> ("{'operations':[" + operations + "]}").replace('\'', '"'))
        .toList();
  }

  @Override
  protected List<String> words() {
    return List.of("null", "true", "[]", "{}", "\\u0000", "\\ud800", "\"put\"", "\"delete\"");
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    if (!node.accepts("POST /v1/batch" + JSON, text(input))) {
      return false;
    }
    node.send("POST /v1/batch?atomic=true" + JSON, text(input));
    return true;
  }

  @Override
  protected void close() throws IOException {
    node.close();
  }
}
