package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.SettingsType;
import java.util.List;
import java.util.Optional;

/**
 * Reads a definition that has {@code settings} instead of {@code do}. It becomes an ordinary
 * workflow that returns the settings unchanged, so nothing after deployment knows this form.
 */
record SettingsReader(List<SettingsType> types) {
  private static final String FIELD = "settings";
  private static final String EXPRESSION = "${";

  /** Returns the errors in the settings of a definition, of which most have none. */
  List<ValidationError> findErrors(JsonNode source) {
    String name = source.at("/document/name").asText();
    Optional<SettingsType> type = types.stream().filter(it -> it.name().equals(name)).findFirst();
    if (!isPlain(source)) {
      return type.filter(it -> it.namespace().equals(source.at("/document/namespace").asText()))
          .map(it -> findErrorsInTask(it, source))
          .orElse(List.of());
    }
    if (type.isEmpty()) {
      String message =
          "no extension reads settings with the name '%s'; the known names are %s"
              .formatted(name, types.stream().map(SettingsType::name).toList());
      return List.of(new ValidationError("/document/name", message));
    }
    List<ValidationError> mistakes = type.get().findMistakes(source.path(FIELD));
    return below(
        "/" + FIELD, mistakes.isEmpty() ? type.get().findFailures(source.path(FIELD)) : mistakes);
  }

  /** Settings may also be a single {@code set}, with a schema of their author's choice. */
  private static List<ValidationError> findErrorsInTask(SettingsType type, JsonNode source) {
    String pointer = SettingsType.STORED_AT;
    if (source.path("do").size() != 1
        || source.at("/do/0/settings").size() != 1
        || source.path("output").has("as")
        || source.has("evaluate")
        || source.has("use")
        || !(source.at(pointer) instanceof ObjectNode settings)) {
      return List.of();
    }
    JsonNode schema = source.at("/output/schema/document");
    List<ValidationError> errors =
        schema.isObject()
            ? ArgumentSchemaValidator.findCertainErrors(
                schema, settings, "", it -> it.contains(EXPRESSION))
            : List.of();
    ObjectNode constants = settings.deepCopy().removeIf(it -> it.toString().contains(EXPRESSION));
    return below(pointer, errors.isEmpty() ? type.findFailures(constants) : errors);
  }

  /** Returns the workflow that a definition stands for. */
  static JsonNode toWorkflow(JsonNode source) {
    if (!isPlain(source)) {
      return source;
    }
    ObjectNode workflow = source.deepCopy();
    JsonNode settings = workflow.remove(FIELD);
    JsonNode template =
        settings.isEmpty()
            ? literal(settings)
            : Json.mapTexts(settings, it -> it.asText().contains(EXPRESSION) ? literal(it) : it);
    workflow.putArray("do").addObject().putObject(FIELD).set("set", template);
    return workflow;
  }

  private static JsonNode literal(JsonNode value) {
    return TextNode.valueOf("${ " + value + " }");
  }

  private static boolean isPlain(JsonNode source) {
    return source.has(FIELD) && !source.has("do");
  }

  private static List<ValidationError> below(String pointer, List<ValidationError> errors) {
    return errors.stream()
        .map(it -> new ValidationError(pointer + it.pointer(), it.message()))
        .toList();
  }
}
