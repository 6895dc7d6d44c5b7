package io.signalbox.architecture;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the lists of fields in the reference of resources equal to the OpenAPI document. */
final class ResourcesPageTest {
  private static final String DOCUMENT =
      "http-api/src/main/resources/io/signalbox/http/openapi.yaml";
  private static final String MARKER = "<!-- generated:%s -->\n";
  private static final Pattern LIST = Pattern.compile(MARKER.formatted("(\\w+)") + "(?:- .*\n)*");
  private static final YAMLMapper YAML = new YAMLMapper();

  /** The gateway sets these fields, or the page's introduction covers them. */
  private static final Set<String> COMMON =
      Set.of("version", "digest", "createdAt", "source", "shadowed", "ownership");

  @Test
  void thePageListsEveryField() throws IOException {
    JsonNode document = YAML.readTree(CompiledClasses.repository().resolve(DOCUMENT).toFile());

    GeneratedPages.assertCurrent("resources.md", page -> generate(page, document));
  }

  @Test
  void aListHasTheWritableFieldsWithTheirConstraints() throws IOException {
    JsonNode document =
        YAML.readTree(
            """
            components:
              schemas:
                Terms: {description: See docs/guides/terms.md#quorum.}
                Thing:
                  required: [mode]
                  properties:
                    name: {type: string}
                    usage: {readOnly: true, description: The gateway counts it.}
                    mode: {enum: [a, b]}
                    terms: {$ref: '#/components/schemas/Terms'}
                    parts:
                      maxItems: 2000
                      items:
                        properties:
                          size: {default: 1, description: In bytes.}
                          width: {type: integer}
                          terms: {$ref: '#/components/schemas/Terms'}
            """);
    String marker = MARKER.formatted("Thing");

    assertThat(generate(marker + "- `old`\n\nText.\n", document))
        .isEqualTo(
            marker
                + """
                - `mode` (required; `a`, `b`)
                - `terms`: See [guides/terms.md](../guides/terms.md#quorum).
                - `parts` (at most 2,000)
                - `parts[].size` (default 1): In bytes.
                - `parts[].width`, `parts[].terms`

                Text.
                """);
    assertThatThrownBy(() -> generate(MARKER.formatted("Gone"), document))
        .hasMessageContaining("Gone");
  }

  private static String generate(String page, JsonNode document) {
    Set<String> seen = new HashSet<>();
    return LIST.matcher(page)
        .replaceAll(
            found -> {
              String name = found.group(1);
              JsonNode schema = document.requiredAt("/components/schemas/" + name);
              String list =
                  list(document, seen, "", schema.has("items") ? schema.path("items") : schema);
              return Matcher.quoteReplacement(MARKER.formatted(name) + list);
            });
  }

  /**
   * Lists the fields of an object. A nested field does not repeat a description that the page has
   * had, and those without one share the last line.
   */
  private static String list(JsonNode document, Set<String> seen, String prefix, JsonNode object) {
    var lines = new StringBuilder();
    List<String> plain = new ArrayList<>();
    for (Map.Entry<String, JsonNode> entry : object.path("properties").properties()) {
      String name = entry.getKey();
      JsonNode field = entry.getValue();
      boolean required =
          object.path("required").valueStream().anyMatch(it -> it.asText().equals(name));
      String constraints = constraints(field, required);
      String text = description(document, field);
      boolean isLabel = !required && text.isEmpty() && Set.of("name", "description").contains(name);
      if (field.path("readOnly").asBoolean()
          || (prefix.isEmpty() && (COMMON.contains(name) || isLabel))) {
        continue;
      }
      boolean isNew = !text.isEmpty() && seen.add(text);
      String path = prefix + name;
      String children =
          list(document, seen, path + ".", field)
              + list(document, seen, path + "[].", field.path("items"))
              + list(document, seen, path + ".NAME.", field.path("additionalProperties"));
      if (isNew || (prefix.isEmpty() && !(constraints + text).isEmpty())) {
        lines.append("- `%s`%s%s\n".formatted(path, constraints, text));
      } else if (children.isEmpty()) {
        plain.add("`" + path + "`" + constraints);
      }
      lines.append(children);
    }
    return lines + (plain.isEmpty() ? "" : "- " + String.join(", ", plain) + "\n");
  }

  /** A field without a description has that of the schema to which it refers. */
  private static String description(JsonNode document, JsonNode field) {
    JsonNode source = field;
    if (!field.has("description") && field.has("$ref")) {
      source = document.requiredAt(field.path("$ref").asText().substring(1));
    }
    String text = source.path("description").asText().strip();
    return text.isEmpty() ? "" : ": " + GeneratedPages.markdown(text);
  }

  private static String constraints(JsonNode field, boolean required) {
    List<String> parts = new ArrayList<>();
    if (required) {
      parts.add("required");
    }
    JsonNode values = field.has("items") ? field.at("/items/enum") : field.path("enum");
    if (!values.isEmpty()) {
      parts.add(values.valueStream().map(it -> "`" + it.asText() + "`").collect(joining(", ")));
    }
    if (field.has("default")) {
      parts.add("default " + field.path("default").asText());
    }
    if (field.path("minimum").asLong() > 1) {
      parts.add(String.format(Locale.ROOT, "at least %,d", field.path("minimum").asLong()));
    }
    Stream.of("maximum", "maxItems", "maxProperties", "maxLength")
        .filter(field::has)
        .forEach(
            it -> parts.add(String.format(Locale.ROOT, "at most %,d", field.path(it).asLong())));
    return parts.isEmpty() ? "" : " (" + String.join("; ", parts) + ")";
  }
}
