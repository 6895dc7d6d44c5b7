package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.networknt.schema.Error;
import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Validates a definition against the DSL's JSON Schema from the workflow library, patched with
 * later additions to the DSL. Each task is validated against the schema of its kind, without its
 * subtasks. Otherwise the nested {@code oneOf} would report dozens of errors for one mistake and
 * take time exponential in the depth.
 */
final class DslSchemaValidator {
  private static final String ID = "https://serverlessworkflow.io/schemas/1.0.1/workflow.yaml";

  private static final Map<String, String> CALLS =
      Map.of("http", "CallHTTP", "openapi", "CallOpenAPI", "a2a", "CallA2A");

  private final Schema workflowSchema;
  private final Map<String, Schema> taskSchemas;

  private DslSchemaValidator(Schema workflowSchema, Map<String, Schema> taskSchemas) {
    this.workflowSchema = workflowSchema;
    this.taskSchemas = Map.copyOf(taskSchemas);
  }

  static DslSchemaValidator load() {
    try (InputStream in = DslSchemaValidator.class.getResourceAsStream("/schema/workflow.yaml")) {
      if (in == null) {
        throw new IllegalStateException(
            "The workflow library does not contain schema/workflow.yaml.");
      }
      String yaml = new String(in.readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
      String text =
          upgradeSchema(DefinitionSourceParser.parse(yaml, yaml.length() * 4, yaml.length()))
              .toString();
      SchemaRegistry registry =
          SchemaRegistry.withDefaultDialect(
              SpecificationVersion.DRAFT_2020_12, builder -> builder.schemas(Map.of(ID, text)));
      Schema workflowSchema = registry.getSchema(SchemaLocation.of(ID), text, InputFormat.JSON);
      Map<String, Schema> taskSchemas = new HashMap<>();
      for (String kind :
          List.of(
              "do", "for", "fork", "try", "set", "switch", "raise", "wait", "emit", "listen",
              "run")) {
        taskSchemas.put(kind, part(workflowSchema, "/$defs/" + kind + "Task"));
      }
      JsonNode calls = workflowSchema.getSchemaNode().at("/$defs/callTask/oneOf");
      for (int i = 0; i < calls.size(); i++) {
        taskSchemas.put(
            calls.path(i).path("title").asText(),
            part(workflowSchema, "/$defs/callTask/oneOf/" + i));
      }
      return new DslSchemaValidator(workflowSchema, taskSchemas);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (DefinitionSourceParser.UnreadableSourceException e) {
      throw new IllegalStateException("The workflow library's schema could not be parsed.", e);
    }
  }

  /** The registry would parse and keep the whole document again for each part. */
  private static Schema part(Schema document, String pointer) {
    Schema part = document.getSubSchema(SchemaLocation.Fragment.of(pointer));
    part.initializeValidators();
    return part;
  }

  /**
   * Upgrades the DSL 1.0.1 schema to 1.0.3: process arguments may be a list as well as a map, every
   * process may have standard input, and containers may have a pull policy. It also allows our
   * field {@code tls} in an endpoint and an OpenAPI call.
   */
  private static JsonNode upgradeSchema(JsonNode schema) {
    for (JsonNode kind : schema.at("/$defs/runTask/allOf/1/properties/run/oneOf")) {
      for (JsonNode process : kind.path("properties")) {
        if (process.path("properties") instanceof ObjectNode properties
            && properties.has("environment")) {
          properties.putObject("arguments").putArray("type").add("array").add("object");
          properties.putObject("stdin");
          if (properties.has("image")) {
            properties
                .putObject("pullPolicy")
                .putArray("enum")
                .add("ifNotPresent")
                .add("always")
                .add("never");
          }
        }
      }
    }
    for (JsonNode fields : schema.findParents("authentication")) {
      if (fields.has("uri") || fields.has("operationId")) {
        ((ObjectNode) fields).putObject("tls");
      }
    }
    return schema;
  }

  /** Validates everything except the tasks. */
  void validateHeader(DefinitionNode root, DefinitionValidator validator) {
    ObjectNode header = root.node().deepCopy();
    header.set("do", JsonNodeFactory.instance.arrayNode());
    if (header.path("use") instanceof ObjectNode use) {
      use.remove(List.of("functions", "extensions")); // Their tasks are validated individually.
    }
    EventTimeExpressions.replaceWithLiteral(header.path("schedule"));
    report(workflowSchema, header, "", List.of("/do"), validator);
  }

  /** Validates one task without its subtasks. */
  void validateTask(DefinitionNode task, String kind, DefinitionValidator validator) {
    String name =
        kind.equals("call") ? CALLS.getOrDefault(task.at("call").text(), "CallFunction") : kind;
    Optional<Schema> schema = Optional.ofNullable(taskSchemas.get(name));
    schema.ifPresent(
        it ->
            report(
                it,
                withoutSubtasks(task.node()),
                task.pointer(),
                List.of("/do", "/try", "/fork/branches", "/catch/do", "/foreach/do"),
                validator));
  }

  private static JsonNode withoutSubtasks(JsonNode task) {
    ObjectNode copy = Json.object();
    task.properties().forEach(it -> copy.set(it.getKey(), it.getValue()));
    for (String list : List.of("do", "try")) {
      if (copy.has(list)) {
        copy.set(list, JsonNodeFactory.instance.arrayNode());
      }
    }
    clearList(copy, "fork", "branches");
    clearList(copy, "catch", "do");
    clearList(copy, "foreach", "do");
    for (String kind : List.of("emit", "listen")) {
      if (copy.has(kind)) {
        copy.set(kind, EventTimeExpressions.replaceWithLiteral(copy.get(kind).deepCopy()));
      }
    }
    return copy;
  }

  private static void clearList(ObjectNode task, String parent, String list) {
    if (task.path(parent) instanceof ObjectNode object && object.has(list)) {
      ObjectNode copy = object.deepCopy();
      copy.set(list, JsonNodeFactory.instance.arrayNode());
      task.set(parent, copy);
    }
  }

  private static void report(
      Schema schema,
      JsonNode node,
      String base,
      List<String> nested,
      DefinitionValidator validator) {
    List<Error> errors = new ArrayList<>(schema.validate(node));
    errors.sort(Comparator.comparingInt(DslSchemaValidator::depth).reversed());
    for (Error error : errors) {
      String pointer = base + error.getInstanceLocation();
      if (!validator.hasErrorNear(pointer, nested.stream().map(base::concat).toList())) {
        validator.addError(
            pointer, "is not valid according to the DSL's schema: " + error.getMessage());
      }
    }
  }

  private static int depth(Error error) {
    return error.getInstanceLocation().getNameCount();
  }
}
