package aitta.fuzz;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Fuzzes the paths, queries, headers and JSON bodies of the HTTP API. An input has the method and
 * the target, one line per header, an empty line, and the body.
 */
class HttpFuzzTest extends FuzzTest {
  private static final String JSON = "\nContent-Type: application/json\n\n";

  private NodeUnderTest node;

  @Override
  protected void open(Path directory) throws IOException {
    node = new NodeUnderTest(directory);
  }

  @Override
  protected List<String> seeds() {
    String barn = " /v1/buckets/barn";
    String strong = " /v1/buckets/redis-0/keys/";
    return List.of(
        "GET" + barn + "/keys/rye?r=1&strict=true&timeout=60s\nAccept: multipart/mixed;q=0.5, */*",
        "GET" + barn + "/keys/rye?explain=true\nX-Request-Id: a-1\nOrigin: http://localhost",
        "HEAD" + barn + "/keys/oats\nIf-None-Match: W/\"a-1\", \"5f3-1\"",
        "GET" + barn + "/keys/oats\nIf-Modified-Since: Sun, 06 Nov 1994 08:49:37 GMT",
        "PUT" + barn + "/keys/%00%2F?ttl=1h&w=all&return=body\nContent-Encoding: gzip\n\nx",
        "PUT" + barn + "/keys/a\nContent-Type: text/plain; charset=utf-8; a=\"b\"\n\nx",
        "DELETE" + barn + "/keys/a\ntraceparent: 00-" + "1".repeat(32) + "-1111111111111111-01",
        "GET" + barn + "/keys?prefix=r&after=a&limit=1&include=value",
        "GET" + barn + "/keys?include=meta\nAccept: application/x-ndjson",
        "GET" + barn + "/changes?since=0&values=true&part=1/2\nAccept: text/event-stream",
        "DELETE" + barn + "/keys?prefix=old",
        "PUT" + strong + "value\nIf-None-Match: \"1-1\", \"a\"\nIdempotency-Key: a\n\n7",
        "PUT" + strong + "ranking/ranking/d\nIf-None-Match: *\n\n-0.25",
        "DELETE" + strong + "set/set/a\nIf-Match: *",
        "POST" + strong + "map/map/a/add?number=1.5&ttl=30d",
        "POST" + strong + "ranking/ranking/b/add?number=-3",
        "POST" + strong + "value/touch?ttl=3650d",
        "GET" + strong + "ranking/ranking?order=highest&min=-1&max=2.5&limit=1",
        "GET" + strong + "list/list?after=0",
        "GET" + strong + "stream/stream?after=1-1",
        "GET" + strong + "map",
        "PUT /v1/buckets/b"
            + JSON
            + "{\"r\":1,\"w\":\"all\",\"conflicts\":\"latest\",\"ttl\":\"1d\"}",
        "GET /v1/buckets?include=size&prefix=b",
        "GET /v1/conflicts?bucket=barn",
        "GET /v1/cluster/locate?bucket=barn&key=rye",
        "GET /v1/cluster/metrics?last=2",
        "PUT /v1/cluster/settings" + JSON + "{\"repair.rate\":\"8MiB\"}",
        "POST /v1/cluster/backup" + JSON + "{\"name\":\"b\",\"every\":\"1d\",\"keep\":\"7d\"}",
        "GET /docs/index.html");
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    String[] parts = (text(input) + (text(input).contains("\n\n") ? "" : "\n\n")).split("\n\n", 2);
    return node.accepts(parts[0], parts[1]);
  }

  @Override
  protected void close() throws IOException {
    node.close();
  }
}
