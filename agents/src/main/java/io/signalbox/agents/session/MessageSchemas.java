package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionCommand.Converse;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;

/** Reads and replaces the schemas of a message that a workflow can compute from its data. */
final class MessageSchemas {
  private static final String REPLY = "reply";
  private static final String FINISH = "finish";
  private static final String HANDOFFS = "handoffs";

  private MessageSchemas() {}

  /** Returns the schemas by the name of their argument. */
  static ObjectNode of(Converse message) {
    ObjectNode schemas = Json.object();
    message.agent().outputSchema().ifPresent(it -> schemas.set(REPLY, it));
    for (ToolDefinition tool : message.tools()) {
      if (tool.name().equals(InternalTools.FINISH)) {
        schemas.set(FINISH, tool.parameters());
      } else if (tool.name().equals(InternalTools.HANDOFF)) {
        schemas.set(HANDOFFS, tool.parameters().at("/properties/to/enum"));
      }
    }
    return schemas;
  }

  /** Returns the message with schemas in the form that {@link #of} returns. */
  static Converse replace(Converse message, JsonNode schemas) {
    return new Converse(
        message.run(),
        message.key(),
        message.attempt(),
        message.agent().with(message.agent().model(), Optional.ofNullable(schemas.get(REPLY))),
        message.tools().stream().map(it -> replace(it, schemas)).toList(),
        message.message(),
        message.data(),
        message.claimed(),
        message.vouched(),
        message.guards(),
        message.origin(),
        message.brief());
  }

  private static ToolDefinition replace(ToolDefinition tool, JsonNode schemas) {
    return switch (tool.name()) {
      case InternalTools.FINISH -> InternalTools.withParameters(tool, schemas.path(FINISH));
      case InternalTools.HANDOFF ->
          InternalTools.withAllowedValues(
              tool, "to", schemas.path(HANDOFFS).valueStream().map(JsonNode::asText).toList());
      default -> tool;
    };
  }
}
