package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.parseObject;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The kinds of tools that a client executes and that other APIs can express as functions. Each kind
 * converts between its call item and the JSON arguments of such a function.
 */
enum ResponsesCallKind {
  FUNCTION("function", "function_call", "fc"),
  CUSTOM("custom", "custom_tool_call", "ctc"),
  LOCAL_SHELL("local_shell", "local_shell_call", "lsh"),
  SHELL("shell", "shell_call", "sh"),
  APPLY_PATCH("apply_patch", "apply_patch_call", "apc"),
  TOOL_SEARCH("tool_search", "tool_search_call", "tsc");

  private static final Set<String> PATCH_OPERATIONS =
      Set.of("create_file", "update_file", "delete_file");

  final String toolType;
  final String itemType;
  final String idPrefix;

  ResponsesCallKind(String toolType, String itemType, String idPrefix) {
    this.toolType = toolType;
    this.itemType = itemType;
    this.idPrefix = idPrefix;
  }

  static Optional<ResponsesCallKind> ofTool(String type) {
    return Stream.of(values()).filter(it -> it.toolType.equals(type)).findFirst();
  }

  static Optional<ResponsesCallKind> ofItem(String type) {
    return Stream.of(values()).filter(it -> it.itemType.equals(type)).findFirst();
  }

  /** Returns whether the client names tools of this kind. The others are built in. */
  boolean isNamed() {
    return this == FUNCTION || this == CUSTOM;
  }

  /** Returns the name of the tool that a definition, a call or a tool choice stands for. */
  String nameIn(JsonNode object) {
    return isNamed() ? string(object, "name") : toolType;
  }

  /** Returns the arguments of a call item as JSON text. */
  String arguments(JsonNode item) {
    return switch (this) {
      case FUNCTION, TOOL_SEARCH -> jsonText(item.path("arguments"));
      case CUSTOM -> Json.object().put("input", string(item, "input")).toString();
      case LOCAL_SHELL -> shallowCopy(item.path("action")).removeNulls().without("type").toString();
      case SHELL -> shallowCopy(item.path("action")).removeNulls().toString();
      case APPLY_PATCH -> jsonText(item.path("operation"));
    };
  }

  private static String jsonText(JsonNode value) {
    return value.isTextual() ? value.textValue() : value.isObject() ? value.toString() : "{}";
  }

  /**
   * Returns the fields of a call item for the arguments, or nothing if they do not fit the kind.
   */
  Optional<ObjectNode> itemFields(String arguments) {
    return switch (this) {
      case FUNCTION ->
          Optional.of(Json.object().put("arguments", arguments.isBlank() ? "{}" : arguments));
      case CUSTOM -> Optional.of(Json.object().put("input", customInput(arguments)));
      case LOCAL_SHELL ->
          parseObject(arguments)
              .filter(it -> isStringList(it.path("command")))
              .map(it -> it.path("env").isObject() ? it : it.<ObjectNode>set("env", Json.object()))
              .map(it -> Json.object().set("action", it.put("type", "exec")));
      case SHELL ->
          parseObject(arguments)
              .filter(it -> isStringList(it.path("commands")))
              .map(it -> Json.object().set("action", it));
      case APPLY_PATCH ->
          parseObject(arguments)
              .filter(ResponsesCallKind::isPatchOperation)
              .map(it -> Json.object().set("operation", it));
      case TOOL_SEARCH ->
          parseObject(arguments)
              .map(it -> Json.object().put("execution", "client").set("arguments", it));
    };
  }

  /** A model may write the text without the wrapping object, and the tool judges it either way. */
  private static String customInput(String arguments) {
    return parseObject(arguments).map(it -> it.path("input").textValue()).orElse(arguments);
  }

  private static boolean isStringList(JsonNode value) {
    return value.isArray() && !value.isEmpty() && value.valueStream().allMatch(JsonNode::isTextual);
  }

  private static boolean isPatchOperation(JsonNode operation) {
    String type = string(operation, "type");
    return PATCH_OPERATIONS.contains(type)
        && operation.path("path").isTextual()
        && (type.equals("delete_file") || operation.path("diff").isTextual());
  }
}
