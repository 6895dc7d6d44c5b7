package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.Attachment;
import java.util.Optional;

/** Describes and reads the arguments of an agent that is called as an MCP tool. It is pure. */
final class McpAgentArguments {
  static ObjectNode schema() {
    ObjectNode schema = Json.object().put("type", "object");
    ObjectNode properties = schema.putObject("properties");
    properties.putObject("message").put("type", "string");
    properties.set("session", text("Goes on with an earlier conversation of this name"));
    schema.putArray("required").add("message");
    return withAttachments(schema);
  }

  /** Returns a copy of an input schema that also describes files. */
  static ObjectNode withAttachments(JsonNode schema) {
    ObjectNode file = Json.object().put("type", "object");
    file.putObject("properties")
        .<ObjectNode>set("name", text("The file's name"))
        .<ObjectNode>set("mediaType", text("Such as image/png"))
        .<ObjectNode>set("data", text("The bytes in Base64, unless url is given"))
        .set("url", text("A link to the file, unless data is given"));
    file.putArray("required").add("mediaType");
    ObjectNode extended = schema.deepCopy();
    ObjectNode property = extended.withObjectProperty("properties").putObject(Attachment.FIELD);
    String description = "Up to " + Attachment.MAX_COUNT + " images and files";
    property.put("type", "array").put("description", description).set("items", file);
    return extended;
  }

  private static ObjectNode text(String description) {
    return Json.object().put("type", "string").put("description", description);
  }

  /**
   * Returns the message and its files, as the input of the agent's run has them.
   *
   * @throws McpRequestException if a file is invalid
   */
  static ObjectNode message(JsonNode arguments) {
    ObjectNode message = Json.object().put("message", arguments.path("message").asText());
    if (arguments.hasNonNull(Attachment.FIELD)) {
      Optional<String> error = Attachment.findMessageError(arguments.get(Attachment.FIELD));
      if (error.isPresent()) {
        throw McpRequestException.invalid("The argument attachments " + error.get() + ".");
      }
      message.set(Attachment.FIELD, arguments.get(Attachment.FIELD));
    }
    return message;
  }

  /** Returns whether a run's input has the message and the files of these arguments. */
  static boolean matches(JsonNode input, JsonNode arguments) {
    return input.path("message").asText().equals(arguments.path("message").asText())
        && Attachment.listOf(input.path(Attachment.FIELD))
            .equals(Attachment.listOf(arguments.path(Attachment.FIELD)));
  }
}
