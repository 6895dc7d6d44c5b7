package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.PromptTool;
import io.signalbox.protocol.Json;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Describes the tools that Anthropic defines and the client runs. Claude knows them by their type,
 * and any other model needs a schema.
 */
final class AnthropicClientTools {
  private AnthropicClientTools() {}

  /** Returns the tool as a function, if its type is known. */
  static Optional<PromptTool> toFunction(JsonNode tool, String name, Optional<CacheMarker> cache) {
    Schema schema = new Schema();
    String description =
        switch (AnthropicHostedTools.typeOf(tool)) {
          case "bash" -> bash(schema);
          case "text_editor" -> editor(schema, tool.path("type").asText());
          case "memory" -> memory(schema);
          case "computer" -> computer(schema, tool);
          default -> "";
        };
    return description.isEmpty()
        ? Optional.empty()
        : Optional.of(new PromptTool.Function(name, description, schema.root, false, cache));
  }

  private static String bash(Schema schema) {
    schema.add("command", "string", "The command to run.");
    schema.add("restart", "boolean", "Restarts the shell instead of running a command.");
    return "Runs a command in a bash shell that keeps its state between calls.";
  }

  private static String editor(Schema schema, String type) {
    addFileFields(schema, "view", "create", "str_replace", "insert");
    schema.root.withArrayProperty("required").add("path");
    if (type.compareTo("text_editor_20250728") < 0) {
      schema.root.withObjectProperty("properties").remove("insert_text");
      schema.add("new_str", "string", "For str_replace and insert: the new text.");
    }
    return "Views files and directories, and creates and edits text files.";
  }

  private static String memory(Schema schema) {
    addFileFields(schema, "view", "create", "str_replace", "insert", "delete", "rename");
    schema.add("old_path", "string", "For rename: the present path.");
    schema.add("new_path", "string", "For rename: the new path.");
    return "Keeps notes between conversations in files below /memories. View that directory before"
        + " you begin a task.";
  }

  private static void addFileFields(Schema schema, String... commands) {
    schema.addChoice("command", commands);
    schema.add("path", "string", "The path of the file or directory.");
    schema.addPair("view_range", "For view: the first and the last line, counted from 1.");
    schema.add("file_text", "string", "For create: the content of the file.");
    schema.add("old_str", "string", "For str_replace: text that occurs exactly once in the file.");
    schema.add("new_str", "string", "For str_replace: the new text.");
    schema.add("insert_line", "integer", "For insert: the line after which the text goes.");
    schema.add("insert_text", "string", "For insert: the new text.");
  }

  private static String computer(Schema schema, JsonNode tool) {
    schema.addChoice(
        "action",
        "screenshot",
        "key",
        "type",
        "mouse_move",
        "left_click",
        "right_click",
        "middle_click",
        "double_click",
        "left_click_drag",
        "cursor_position",
        "scroll",
        "wait");
    schema.addPair("coordinate", "The x and y position in pixels.");
    schema.addPair("start_coordinate", "For left_click_drag: the position where it begins.");
    schema.add("text", "string", "The text to type, or the keys to press, such as ctrl+s.");
    schema.add("scroll_direction", "string", "For scroll: up, down, left or right.");
    schema.add("scroll_amount", "integer", "For scroll: the number of steps.");
    schema.add("duration", "number", "For wait: the number of seconds.");
    return "Operates the mouse and keyboard of a computer whose screen has %d by %d pixels."
        .formatted(tool.path("display_width_px").asInt(), tool.path("display_height_px").asInt());
  }

  /** The schema of an object that is being built. */
  private static final class Schema {
    private final ObjectNode root = Json.object().put("type", "object");

    ObjectNode add(String name, String type, String description) {
      return root.withObjectProperty("properties")
          .putObject(name)
          .put("type", type)
          .put("description", description);
    }

    void addPair(String name, String description) {
      add(name, "array", description).putObject("items").put("type", "integer");
    }

    void addChoice(String name, String... values) {
      Stream.of(values).forEach(add(name, "string", "The operation.").putArray("enum")::add);
      root.withArrayProperty("required").add(name);
    }
  }
}
