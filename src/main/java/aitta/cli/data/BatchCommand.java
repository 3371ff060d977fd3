package aitta.cli.data;

import static aitta.cli.output.Report.row;

import aitta.api.text.DurationText;
import aitta.api.text.Json;
import aitta.api.text.KeyText;
import aitta.api.wire.BatchRequest;
import aitta.cli.option.ExitCodes;
import aitta.cli.option.ReadFlags;
import aitta.cli.option.VersionReports;
import aitta.cli.output.OutputFormat;
import aitta.cli.output.Printer;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchOptions;
import aitta.client.BatchResult;
import aitta.client.ReadOptions;
import aitta.client.ReadResult;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code aitta batch}: executes many operations, which it reads as one JSON document per line. */
@Command(
    name = "batch",
    description = {
      "Execute many operations from a file or standard input.",
      "Each line is one JSON operation as in the API's /v1/batch, for example:",
      "  {\"op\":\"put\",\"bucket\":\"barn\",\"key\":\"rye\",\"value\":\"dHdlbHZl\"}",
      "Keys are percent-encoded and values are base64. Results are printed in the same"
          + " order, one per line.",
      "Fields, add, ifMatch and ifNoneMatch need a strong bucket.",
      "The operations are independent. Exit code 1 means that at least one failed."
    })
public final class BatchCommand extends DataSubcommand {
  /**
   * The maximum number of input characters per batch request. The server accepts requests of 16
   * MiB, and the margin leaves room for encoding overhead.
   */
  private static final long MAX_REQUEST_CHARACTERS = 8 * 1024 * 1024;

  private static final ObjectReader OPERATIONS =
      Json.MAPPER
          .readerFor(BatchRequest.Operation.class)
          .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "File of operations; omit it or use - for standard input.")
  private @Nullable Path file;

  @Option(
      names = "--size",
      paramLabel = "N",
      defaultValue = "100",
      description = "Operations per request, 1 to 1000 (default: ${DEFAULT-VALUE}).")
  private int size;

  @Option(
      names = "--w",
      paramLabel = "N",
      description = "Replicas that must store a write, as for put.")
  private @Nullable String w;

  @Mixin private ReadFlags read;

  private boolean failed;
  private long done; // The number of the last input line that was sent.

  @Override
  protected int run(AittaClient client) throws IOException {
    if (size < 1 || size > 1000) {
      throw usageError("--size must be from 1 to 1000, not " + size);
    }
    Printer printer = printer(OutputFormat.TABLE);
    printer.begin(List.of("STATUS", "BUCKET", "KEY", "ETAG", "DETAIL"));
    boolean standard = file == null || file.toString().equals("-");
    try (InputStream in = standard ? console().in() : Files.newInputStream(file);
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8.newDecoder()))) {
      List<BatchOperation> operations = new ArrayList<>(size);
      long characters = 0;
      long number = 0;
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        number++;
        if (line.isBlank()) {
          continue;
        }
        List<BatchOperation> more = operations(line, number);
        boolean isFull =
            operations.size() + more.size() > size
                || characters + line.length() > MAX_REQUEST_CHARACTERS;
        if (isFull && !operations.isEmpty()) {
          send(client, operations, printer);
          done = number - 1;
          characters = 0;
        }
        operations.addAll(more);
        characters += line.length();
      }
      send(client, operations, printer);
    } finally {
      if (done > 0) {
        printer.end(); // Print the results so far even if a later line is invalid.
      }
    }
    printer.end();
    return failed ? ExitCodes.FAILED : ExitCodes.OK;
  }

  private void send(AittaClient client, List<BatchOperation> operations, Printer printer) {
    ReadOptions reads = read.options();
    BatchOptions options = new BatchOptions(reads.r(), w, reads.strict(), reads.timeout());
    List<BatchResult> results = client.batch(operations, options);
    for (int i = 0; i < results.size(); i++) {
      print(operations.get(i).key(), results.get(i), printer);
    }
    operations.clear();
  }

  /** Parses the operations on one input line. A line usually has exactly one. */
  private List<BatchOperation> operations(String line, long number) {
    try (MappingIterator<BatchRequest.Operation> all = OPERATIONS.readValues(line)) {
      return all.readAll().stream().map(BatchCommand::operation).toList();
    } catch (IOException | RuntimeException e) {
      String why =
          e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage();
      String before =
          done == 0 ? "nothing was done" : "the operations up to line " + done + " were sent";
      throw usageError("line " + number + " is not an operation: " + why + "; " + before);
    }
  }

  private static BatchOperation operation(BatchRequest.Operation read) {
    if (read.op() == null || read.bucket() == null || read.key() == null) {
      throw new IllegalArgumentException("the fields op, bucket and key are required");
    }
    if (read.op().equals("put") && read.value() == null && read.set() == null) {
      throw new IllegalArgumentException("a put requires a value in base64");
    }
    boolean isPut = read.op().equals("put");
    boolean isAdd = read.op().equals("add");
    if (!isPut && isAny(read.value(), read.contentType(), read.contentEncoding())
        || !isPut && !isAdd && read.ttl() != null) {
      throw new IllegalArgumentException(
          "value, contentType and contentEncoding are valid only for a put, and ttl only"
              + " for a put or an add");
    }
    if (isAdd != (read.number() != null)) {
      throw new IllegalArgumentException(
          "the field number is required for an add and not allowed for other operations");
    }
    if ((read.op().equals("get") || isAdd)
        && isAny(read.context(), read.ifMatch(), read.ifNoneMatch())) {
      throw new IllegalArgumentException(
          "context, ifMatch and ifNoneMatch are valid only for writes (put and delete)");
    }
    if (read.op().equals("get") && read.idempotencyKey() != null) {
      throw new IllegalArgumentException("idempotencyKey is valid only for writes");
    }
    Key key = key(read);
    return switch (read.op()) {
      case "get" -> BatchOperation.get(key);
      case "delete" -> new BatchOperation.Delete(key, options(read));
      case "put" -> {
        String type = read.contentType() == null ? Value.OCTET_STREAM : read.contentType();
        byte[] bytes = read.value() == null ? new byte[0] : read.value();
        Value value = new Value(bytes, type, read.contentEncoding());
        yield new BatchOperation.Put(key, value, options(read));
      }
      case "add" -> new BatchOperation.Add(key, new BigDecimal(read.number()), options(read));
      default ->
          throw new IllegalArgumentException(
              "op must be get, put, delete or add, not " + read.op());
    };
  }

  private static Key key(BatchRequest.Operation read) {
    Key key =
        new Key(
            Objects.requireNonNull(read.bucket()),
            KeyText.decode(Objects.requireNonNull(read.key())));
    Map<PartKind, String> parts = new EnumMap<>(PartKind.class);
    parts.put(PartKind.MAP, read.map());
    parts.put(PartKind.SET, read.set());
    parts.put(PartKind.RANKING, read.ranking());
    parts.put(PartKind.LIST, read.list());
    parts.put(PartKind.STREAM, read.stream());
    parts.values().removeIf(Objects::isNull);
    if (parts.size() > 1) {
      throw new IllegalArgumentException(
          "map, set, ranking, list and stream cannot be used together");
    }
    return parts.entrySet().stream()
        .map(part -> key.part(part.getKey(), KeyText.decode(part.getValue())))
        .findAny()
        .orElse(key);
  }

  private static boolean isAny(@Nullable Object... fields) {
    return Stream.of(fields).anyMatch(Objects::nonNull);
  }

  private static WriteOptions options(BatchRequest.Operation read) {
    WriteOptions options = WriteOptions.DEFAULT.once(read.idempotencyKey());
    if (read.ttl() != null) {
      Duration ttl = DurationText.parse(read.ttl());
      if (ttl == null) {
        throw new IllegalArgumentException(
            "ttl must be a duration such as 15m or 7d, not " + read.ttl());
      }
      options = options.ttl(ttl);
    }
    Stream<String> basis = Stream.of(read.context(), read.ifMatch(), read.ifNoneMatch());
    if (basis.filter(Objects::nonNull).count() > 1) {
      throw new IllegalArgumentException(
          "context, ifMatch and ifNoneMatch cannot be used together");
    }
    if (read.context() != null) {
      boolean nothing = read.context().isEmpty() || read.context().equals("none");
      return nothing ? options.beside() : options.after(read.context());
    }
    if (read.ifNoneMatch() != null) {
      if (!read.ifNoneMatch().equals("*")) {
        throw new IllegalArgumentException(
            "ifNoneMatch of a write must be *, not " + read.ifNoneMatch());
      }
      return options.ifAbsent();
    }
    if (read.ifMatch() == null) {
      return options;
    }
    String[] tags = read.ifMatch().replace("\"", "").split(", *");
    return options.ifMatch(tags[0].equals("*") ? new String[0] : tags);
  }

  private void print(Key key, BatchResult result, Printer printer) {
    ObjectNode json = Json.MAPPER.createObjectNode();
    json.put("bucket", key.bucket()).put("key", key.encodedName());
    int status;
    String etag = null;
    String detail = null;
    if (result instanceof BatchResult.Done done) {
      status = 204;
      etag = done.written().etag();
      json.setAll((ObjectNode) VersionReports.of(done.written()).document());
    } else if (result instanceof BatchResult.Read read) {
      status = status(read.result());
      etag = read.result() instanceof ReadResult.Found found ? found.version().etag() : null;
      detail = status == 300 ? read.result().values().size() + " live versions" : null;
      json.setAll((ObjectNode) VersionReports.of(read.result()).document());
    } else {
      BatchResult.Failed refused = (BatchResult.Failed) result;
      failed = true;
      status = refused.problem().status();
      detail = refused.problem().getMessage();
      json.set("problem", Json.MAPPER.valueToTree(refused.problem().problem()));
    }
    printer.entry(
        row(status, key.bucket(), key.encodedName(), etag, detail), json.put("status", status));
  }

  private static int status(ReadResult result) {
    if (result instanceof ReadResult.Missing) {
      return 404;
    }
    return result instanceof ReadResult.Siblings ? 300 : 200;
  }
}
