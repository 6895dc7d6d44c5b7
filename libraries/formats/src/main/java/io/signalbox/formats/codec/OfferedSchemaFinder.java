package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.gemini.GeminiLocalCalls;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds the schemas with which a request offers the tools that its reply calls. It is pure. */
public final class OfferedSchemaFinder {

  /** The schemas pass through a run's mailbox, so those of one reply have this size at most. */
  private static final long MAX_BYTES = 256 * 1024;

  private record Offer(Optional<String> namespace, JsonNode declaration) {
    boolean isFor(LocalToolCall call) {
      return namespace.equals(call.namespace())
          && declaration.path("name").asText().equals(call.name());
    }
  }

  private OfferedSchemaFinder() {}

  /** Returns the calls, each with the schema of its arguments if the request has one. */
  public static List<LocalToolCall> addTo(List<LocalToolCall> calls, ClientRequest request) {
    List<Offer> offers = toolLists(request).flatMap(it -> offers(it, Optional.empty())).toList();
    List<LocalToolCall> result = new ArrayList<>();
    long bytes = 0;
    for (LocalToolCall call : calls) {
      Optional<Offer> offer = offers.stream().filter(it -> it.isFor(call)).findFirst();
      Optional<JsonNode> schema =
          offer.flatMap(it -> schema(request.api(), it.declaration().deepCopy()));
      bytes += schema.map(it -> JsonSizeEstimator.estimate(it, MAX_BYTES)).orElse(0L);
      result.add(bytes > MAX_BYTES ? call : call.withSchema(schema));
    }
    return result;
  }

  /** In the Responses API, an input item can offer further tools. */
  private static Stream<JsonNode> toolLists(ClientRequest request) {
    Stream<JsonNode> fields =
        Stream.of(ModelApi.TOOLS_FIELD, "functions")
            .map(it -> request.body().read(it, RawJson.SHARED_TREE));
    if (request.api() != ModelApi.RESPONSES) {
      return fields;
    }
    RequestMessages messages = RequestMessages.of(request);
    return Stream.concat(
        fields,
        IntStream.range(0, messages.size())
            .filter(it -> messages.contains(it, "\"tools\""))
            .mapToObj(it -> messages.parse(it).path(ModelApi.TOOLS_FIELD)));
  }

  private static Stream<Offer> offers(JsonNode tool, Optional<String> namespace) {
    if (tool.isArray()) {
      return tool.valueStream().flatMap(it -> offers(it, namespace));
    }
    if (tool.path("type").asText().equals("namespace")) {
      return offers(tool.path(ModelApi.TOOLS_FIELD), Optional.of(tool.path("name").asText()));
    }
    return Stream.of("function", "functionDeclarations", "function_declarations")
        .filter(tool::hasNonNull)
        .findFirst()
        .map(it -> offers(tool.get(it), namespace))
        .orElseGet(() -> Stream.of(new Offer(namespace, tool)));
  }

  private static Optional<JsonNode> schema(ModelApi api, JsonNode declaration) {
    Optional<JsonNode> schema =
        api == ModelApi.GEMINI
            ? GeminiLocalCalls.schemaOf(declaration)
            : Optional.of(
                declaration.path(api == ModelApi.ANTHROPIC ? "input_schema" : "parameters"));
    return schema.filter(JsonNode::isObject);
  }
}
