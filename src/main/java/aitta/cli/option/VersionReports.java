package aitta.cli.option;

import static aitta.cli.output.Report.row;

import aitta.api.text.Json;
import aitta.cli.output.Report;
import aitta.client.Field;
import aitta.client.ReadResult;
import aitta.client.StoredVersion;
import aitta.client.WriteResult;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/** Converts the results of reads and writes into printable reports. */
public final class VersionReports {
  private static final List<String> HEADING =
      List.of("ETAG", "SIZE", "TYPE", "MODIFIED", "EXPIRES");

  private VersionReports() {}

  public static Report of(ReadResult result) {
    if (result instanceof ReadResult.Fields fields) {
      return of(fields);
    }
    List<List<String>> rows = new ArrayList<>();
    ObjectNode document = Json.MAPPER.createObjectNode();
    if (result instanceof ReadResult.Found found) {
      rows.add(shown(found.version()));
      document.setAll(json(found.version()));
    } else if (result instanceof ReadResult.Siblings siblings) {
      document.put("etag", siblings.etag());
      siblings.versions().forEach(version -> rows.add(shown(version)));
      siblings.versions().forEach(version -> document.withArray("siblings").add(json(version)));
    }
    return new Report(HEADING, rows, document.put("context", result.context()));
  }

  private static Report of(ReadResult.Fields page) {
    List<List<String>> rows = new ArrayList<>();
    ObjectNode document = Json.MAPPER.createObjectNode().put("kind", page.kind().label());
    ArrayNode fields = document.putArray("fields");
    for (Field field : page.fields()) {
      String name = field.key().encodedPart();
      ObjectNode json = fields.addObject().put("field", name).put("etag", field.etag());
      json.put("value", field.value().bytes());
      rows.add(row(name, field.etag(), field.value().bytes().length));
    }
    return new Report(List.of("FIELD", "ETAG", "SIZE"), rows, document);
  }

  public static Report of(WriteResult written) {
    ObjectNode document = Json.MAPPER.createObjectNode();
    if (written.etag() != null) {
      document.put("etag", written.etag());
    }
    return new Report(
        List.of("ETAG", "CONTEXT"),
        List.of(row(written.etag(), written.context())),
        document.put("context", written.context()));
  }

  private static List<String> shown(StoredVersion version) {
    return version.value() == null
        ? row(version.etag(), "deleted", null, version.lastModified(), version.expires())
        : row(
            version.etag(),
            version.value().bytes().length,
            version.value().contentType(),
            version.lastModified(),
            version.expires());
  }

  private static ObjectNode json(StoredVersion version) {
    ObjectNode json = Json.MAPPER.createObjectNode().put("etag", version.etag());
    if (version.value() == null) {
      json.put("deleted", true);
    } else {
      json.put("contentType", version.value().contentType());
      if (version.value().contentEncoding() != null) {
        json.put("contentEncoding", version.value().contentEncoding());
      }
    }
    if (version.lastModified() != null) {
      json.put("lastModified", version.lastModified().toString());
    }
    if (version.expires() != null) {
      json.put("expires", version.expires().toString());
    }
    return version.value() == null ? json : json.put("value", version.value().bytes());
  }
}
