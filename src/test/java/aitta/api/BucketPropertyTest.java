package aitta.api;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class BucketPropertyTest {
  private static final int REPLICAS = 3;

  @Test
  void openApiSchemaListsEveryProperty() throws IOException {
    try (InputStream file = getClass().getResourceAsStream("/aitta/http/openapi.json")) {
      JsonNode bucket = Json.MAPPER.readTree(file).at("/components/schemas/Bucket/properties");
      List<String> labels =
          Arrays.stream(BucketProperty.values()).map(BucketProperty::label).toList();
      assertThat(bucket.fieldNames()).toIterable().containsExactlyElementsOf(labels);
    }
  }

  @ParameterizedTest
  @EnumSource
  void apiDocsShowTheDefaultValue(BucketProperty property) throws IOException {
    Object first = property.json(property.defaultValue());
    assertThat(Files.readString(Path.of("src/site/markdown/http-api.md")))
        .containsPattern("[{,]\"" + property.label() + "\":" + Json.text(first) + "[},]");
  }

  @ParameterizedTest
  @EnumSource
  void defaultValueOfEachPropertyPassesTextAndJsonValidation(BucketProperty property) {
    Object first = property.defaultValue();
    assertThat(property.text(first)).isEmpty();
    assertThat(property.acceptsJsonType(property.json(first))).isTrue();
    if (first != null) {
      assertThat(property.parse(first.toString(), REPLICAS).get()).isEqualTo(first);
    }
  }
}
