package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.ApprovalView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The data that an approval task offers to edit. The request stores it in the place of a call's
 * arguments, so an edit is hashed, voted on and journalled like that of a tool call.
 */
public record EditableData(JsonNode data, JsonNode schema) {
  private static final int MAX_FIELDS = 50;

  /** Returns whether the step is an approval that offers data. */
  public static boolean isOffered(WorkflowStep step) {
    return RejectionRule.isApproval(step)
        && step.task() instanceof WorkflowTask.Call call
        && isOffered(call.with());
  }

  private static boolean isOffered(JsonNode with) {
    return with.has("data") || with.has("schema");
  }

  /**
   * Reads the evaluated arguments of an approval task.
   *
   * @throws IllegalArgumentException if the data or the schema is not usable
   */
  public static Optional<EditableData> read(JsonNode with) {
    if (!isOffered(with)) {
      return Optional.empty();
    }
    JsonNode data = with.has("data") ? with.get("data") : Json.object();
    if (!data.isObject()) {
      throw new IllegalArgumentException(
          "The data of an approval must be an object, such as {text: ...}.");
    }
    JsonNode schema = with.has("schema") ? with.get("schema") : inferSchema(data);
    Optional<String> error = findSchemaError(schema);
    if (error.isPresent()) {
      throw new IllegalArgumentException("The schema of the approval " + error.get() + ".");
    }
    return Optional.of(new EditableData(data, schema));
  }

  static Optional<String> findSchemaError(JsonNode schema) {
    return schema.path("properties").isObject() && schema.get("properties").size() <= MAX_FIELDS
        ? DataSchemaValidator.findSchemaError(schema)
        : Optional.of(
            "must list the fields of the form, at most " + MAX_FIELDS + ", as properties");
  }

  /** Without a schema, every field can be edited and keeps its type. */
  private static JsonNode inferSchema(JsonNode data) {
    ObjectNode schema = Json.object().put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    for (var field : data.properties()) {
      ObjectNode property = properties.putObject(field.getKey());
      if (!field.getValue().isNull()) {
        property.put("type", field.getValue().getNodeType().name().toLowerCase(Locale.ROOT));
        schema.withArrayProperty("required").add(field.getKey());
      }
    }
    return schema;
  }

  /** Returns why this version of the data cannot be approved. Only the form's fields may change. */
  public static List<ValidationError> validate(ApprovalView approval, JsonNode edited) {
    JsonNode schema = approval.termsOrDefault().schema().orElseThrow();
    var errors = new ArrayList<>(ArgumentSchemaValidator.validate(schema, edited, "/arguments"));
    for (List<String> path : approval.changedPaths(edited)) {
      String name = path.getFirst();
      JsonNode property = schema.path("properties").path(name);
      if (property.isMissingNode() || property.path("readOnly").asBoolean()) {
        errors.add(new ValidationError("/arguments/" + name, "cannot be changed"));
      }
    }
    return errors;
  }
}
