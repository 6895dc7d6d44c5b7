package io.signalbox.protocol.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A tool that the sender of a message runs, usually in a web page. Its name has no dot, so it
 * cannot be that of a tool which the gateway runs itself.
 *
 * @param parameters the JSON Schema of the arguments
 */
public record ClientTool(String name, String description, JsonNode parameters) {
  /** The field that lists such tools in an agent's definition and in a message. */
  public static final String FIELD = "clientTools";

  /** The kind of tool whose call is checked and then handed to the client. */
  public static final String KIND = "client";

  /** The kind under which guardrails check the client's answer, which replaces the arguments. */
  public static final String ANSWER_KIND = "client-answer";

  private static final int MAX_COUNT = 32;
  private static final int MAX_BYTES = 16 * 1024;
  private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]{0,63}");
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(30);

  /** Reads the field {@link #FIELD}, and adds its errors to the reader. */
  public static List<ClientTool> parse(JsonFieldReader fields) {
    List<JsonFieldReader> items = fields.list(FIELD);
    List<ClientTool> tools = new ArrayList<>();
    for (JsonFieldReader item : items.subList(0, Math.min(items.size(), MAX_COUNT))) {
      ClientTool tool = parseOne(item);
      if (tools.stream().anyMatch(it -> it.name().equals(tool.name()))) {
        item.addError("name", "is the name of an earlier tool in this list");
      }
      tools.add(tool);
    }
    String json = tools.isEmpty() ? "" : Json.tree(tools).toString();
    if (items.size() > MAX_COUNT || json.getBytes(StandardCharsets.UTF_8).length > MAX_BYTES) {
      fields.addError(
          FIELD, "must have at most %d tools and %d bytes of JSON".formatted(MAX_COUNT, MAX_BYTES));
    }
    return List.copyOf(tools);
  }

  private static ClientTool parseOne(JsonFieldReader item) {
    String name = item.requiredText("name");
    String nameRule = "must have at most 64 letters, digits, _ and -, and begin with a letter or _";
    item.matching("name", NAME, nameRule);
    JsonNode parameters = item.object("parameters").orElseGet(Json::object);
    if (parameters.isEmpty()) {
      parameters = Json.object().put("type", "object");
    } else if (!parameters.path("type").asText().equals("object")) {
      item.addError("parameters", "must be a JSON Schema whose type is object");
    }
    return new ClientTool(name, item.text("description").orElse(""), parameters);
  }

  /** Returns whether the client runs this tool. */
  public static boolean runsInClient(ToolDefinition tool) {
    return tool.kind().equals(KIND) || tool.kind().equals(ANSWER_KIND);
  }

  /**
   * Returns the outcome with which an executor tells the run to hand the call to the client. It is
   * a failure, so that no late copy can settle the call.
   */
  public static Outcome handOver(JsonNode arguments) {
    return new Outcome.Failed(KIND, 202, "The client runs this tool.", Optional.empty())
        .withErrorResponse(Optional.of(arguments));
  }

  /** Returns the checked arguments, if the outcome is that of {@link #handOver}. */
  public static Optional<JsonNode> findHandedOver(Outcome.Failed outcome) {
    return outcome.response().filter(_ -> outcome.kind().equals(KIND));
  }

  /** Returns the tool as models and policies see it. It is a read, since only its sender acts. */
  public ToolDefinition define(String kind) {
    return new ToolDefinition(
        name,
        kind,
        description,
        parameters,
        Optional.empty(),
        ToolRisk.READ,
        OnUnknownOutcome.IDEMPOTENT,
        CHECK_TIMEOUT,
        List.of(),
        Json.object());
  }
}
