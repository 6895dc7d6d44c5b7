package io.signalbox.protocol.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Describes a function in the process of a job's caller. Each call carries its own description,
 * which can add restrictions to the tenant's rules and cannot remove any.
 *
 * @param readOnly the arguments that an approver cannot change
 * @param approval the approval that the call adds, as in {@code call: tool}
 * @param lease how long the caller may stay silent while the function runs
 */
public record CallerAction(
    String description,
    Optional<JsonNode> parameters,
    List<String> readOnly,
    Optional<JsonNode> approval,
    Optional<ActionDeclaration> action,
    boolean idempotent,
    Duration lease) {
  public static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]{0,127}");

  /** The field of a job's arguments, and of its model calls, that lists the declared names. */
  public static final String NAMES_FIELD = "actions";

  /** Reads the description, or throws a refusal with its errors. */
  public static CallerAction parse(JsonNode json) {
    return JsonFieldReader.bind(
        json,
        it ->
            new CallerAction(
                it.text("description").orElse("A function that the agent executes itself."),
                it.object("parameters"),
                it.texts("readOnly"),
                readApproval(it),
                ActionDeclaration.parse(it),
                it.flag("idempotent", false),
                Duration.ofSeconds(it.integer("leaseSeconds", 30, 1, 3_600))));
  }

  /** A misspelled or mistyped condition must not leave a weaker approval. */
  private static Optional<JsonNode> readApproval(JsonFieldReader fields) {
    fields
        .optionalObject("approval")
        .ifPresent(
            it -> {
              List<String> approvers = it.texts("approvers");
              if (approvers.isEmpty()
                  || !approvers.stream().allMatch(name -> name.matches("\\w+:.+"))) {
                it.addError("approvers", "must be a list of role:NAME and user:ID");
              }
              List.of("editable", "notify", "neverBy").forEach(it::texts);
              List.of("reasonRequired", "delegable").forEach(name -> it.flag(name, false));
              it.text("title");
              it.object("details");
              it.integer("quorum", 1, 1, 100);
              it.duration("expires");
              for (JsonFieldReader step : it.list("escalate")) {
                step.duration("after");
                List.of("to", "notify").forEach(step::texts);
              }
            });
    return fields.any("approval").filter(JsonNode::isObject);
  }

  /** Returns whether the tool of a call that passes the gate is such a function. */
  public static boolean isAction(ToolDefinition tool) {
    return tool.kind().equals(LocalToolCall.KIND);
  }

  /** Returns the tool of a call that was requested with these arguments. */
  public ToolDefinition define(String name, JsonNode arguments) {
    ObjectNode schema =
        parameters.<ObjectNode>map(JsonNode::deepCopy).orElseGet(() -> shapeOf(arguments));
    for (String fixed : readOnly) {
      schema
          .withObject("/properties", JsonNode.OverwriteMode.ALL, false)
          .putObject(fixed)
          .set("const", arguments.get(fixed));
      schema
          .withArray("/required", JsonNode.OverwriteMode.ALL, false)
          .removeIf(it -> it.asText().equals(fixed))
          .add(fixed);
    }
    var policy = idempotent ? OnUnknownOutcome.IDEMPOTENT : OnUnknownOutcome.ASK;
    return new ToolDefinition(
            name,
            LocalToolCall.KIND,
            description,
            schema,
            Optional.empty(),
            ToolRisk.WRITE,
            policy,
            lease,
            List.of(),
            Json.object())
        .withAction(action);
  }

  /** An edit must keep the names and types of the arguments, so that the function accepts it. */
  private static ObjectNode shapeOf(JsonNode arguments) {
    ObjectNode schema = Json.object().put("type", "object").put("additionalProperties", false);
    for (var argument : arguments.properties()) {
      schema.withArrayProperty("required").add(argument.getKey());
      ObjectNode property = schema.withObjectProperty("properties").putObject(argument.getKey());
      if (!argument.getValue().isNull()) {
        property.put("type", argument.getValue().getNodeType().name().toLowerCase(Locale.ROOT));
      }
    }
    return schema;
  }
}
