package io.signalbox.runtime.modelcall.taint;

import static io.signalbox.runtime.modelcall.taint.TranscriptMessageReader.first;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A tool as a request describes it to the model, with what applies unless a rule declares it. */
record OfferedTool(
    String name,
    String description,
    JsonNode parameters,
    ToolRisk risk,
    Optional<ToolTaint> taint) {

  OfferedTool(String name, String description, JsonNode parameters) {
    this(
        name,
        description,
        parameters,
        LocalToolRisk.infer(name, parameters.path("properties")),
        LocalToolRisk.inferTaint(name));
  }

  /** Describes a tool that is called although the request does not offer it. */
  static OfferedTool named(String name) {
    return new OfferedTool(name, "", Json.object());
  }

  /** Reads the {@code tools} of a request in any API. */
  static List<OfferedTool> readAll(JsonNode tools) {
    return (tools.isArray() ? tools.valueStream() : Stream.of(tools))
        .flatMap(OfferedTool::read)
        .toList();
  }

  private static Stream<OfferedTool> read(JsonNode tool) {
    JsonNode nested =
        first(tool, "function", "custom", "tools", "functionDeclarations", "function_declarations");
    if (nested.isContainerNode()) {
      return readAll(nested).stream();
    }
    JsonNode schema =
        first(tool, "parameters", "input_schema", "parametersJsonSchema", "parameters_json_schema");
    String name = first(tool, "name", "type").asText("");
    JsonNode parameters = schema.isObject() ? schema : Json.object();
    return name.isEmpty()
        ? Stream.empty()
        : Stream.of(new OfferedTool(name, tool.path("description").asText(""), parameters));
  }
}
