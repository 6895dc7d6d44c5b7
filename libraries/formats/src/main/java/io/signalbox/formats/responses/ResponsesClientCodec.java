package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.objects;
import static io.signalbox.formats.responses.ResponsesJson.parseObject;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ClientCodec;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.formats.wire.ServerSentEvents;
import io.signalbox.formats.wire.StreamEncoder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Speaks OpenAI's Responses API towards clients. References to earlier responses must have been
 * replaced by {@link ResponsesHistory#expand} before a request is translated. The validation error
 * of a refusal points to the top-level field that caused it.
 */
public final class ResponsesClientCodec implements ClientCodec {
  /**
   * Codex counts only events as activity, not comments. OpenAI's SDKs accept this event anywhere
   * after the first one, whereas {@code response.in_progress} would reset the output in Node.
   */
  private static final String KEEP_ALIVE =
      ServerSentEvents.typed(typed("keepalive").put("sequence_number", 0));

  private static final Pattern OPENAI_MODEL = Pattern.compile("(^|[./])(gpt-\\d|o\\d|codex)");

  /** A longer item is no trigger, so it is not parsed. */
  private static final int MAX_TRIGGER_BYTES = 1_024;

  /**
   * These echoes of the request can be as large as the request's system prompt, tools and output
   * schema.
   */
  private static final List<String> LARGE_ECHOES = List.of("instructions", "tools", "text");

  /** A provider fills in defaults when it echoes, so a small echo is kept as it was written. */
  private static final int MAX_KEPT_ECHO_BYTES = 256;

  private static final ResponseIdentity UNKNOWN_RESPONSE =
      new ResponseIdentity("pending", "", Instant.EPOCH);

  @Override
  public Optional<Integer> maxOutputTokens(RawJson request) {
    return ResponsesRequestReader.maxOutputTokens(
        request.field(ResponsesRequestReader.MAX_OUTPUT_TOKENS));
  }

  @Override
  public RawJson withMaxOutputTokens(RawJson request, int limit) {
    return request.with(ResponsesRequestReader.MAX_OUTPUT_TOKENS, IntNode.valueOf(limit));
  }

  /** A stored prompt can carry tools, so it counts as the hosted tool {@code prompt}. */
  @Override
  public Set<String> hostedTools(RawJson request) {
    return ResponsesHostedTools.find(request);
  }

  @Override
  public void removeForeignReasoning(ObjectNode request) {
    if (request.path("input") instanceof ArrayNode input) {
      input.removeIf(ResponsesReasoning::isForeign);
      for (int i = 0; i < input.size(); i++) {
        int index = i;
        ResponsesCompaction.toMessage(input.get(i)).ifPresent(it -> input.set(index, it));
      }
    }
  }

  /**
   * Returns whether the request asks for a compaction that only a translation can give, because the
   * model is not one of OpenAI's. A request that refers to a provider's state is left to it.
   */
  public static boolean needsSummary(RawJson request, String model) {
    if (OPENAI_MODEL.matcher(model).find() || request.field("previous_response_id").isTextual()) {
      return false;
    }
    List<RawJson.Span> items = request.elements("input");
    return !items.isEmpty()
        && items.getLast().length() < MAX_TRIGGER_BYTES
        && string(request.parse(items.getLast()), "type").equals(ResponsesCompaction.TRIGGER);
  }

  @Override
  public ClientTranslation translate(JsonNode request, TranslationLosses losses) {
    return translate(request, Optional.empty(), losses);
  }

  /**
   * Begins the translation of an expanded request.
   *
   * @param previousResponseId the id that the expansion removed, which the response repeats
   */
  public ClientTranslation translate(
      JsonNode request, Optional<String> previousResponseId, TranslationLosses losses) {
    ResponsesToolset toolset = new ResponsesToolset(losses);
    ObjectNode echoes = ResponsesEnvelope.echoes(request);
    previousResponseId.ifPresent(it -> echoes.put("previous_response_id", it));
    Optional<JsonNode> summary = ResponsesCompaction.toSummaryRequest(request);
    Prompt prompt = new ResponsesRequestReader(summary.orElse(request), toolset, losses).read();
    return summary.isPresent()
        ? new ResponsesCompaction(prompt, echoes)
        : new ResponsesTranslation(prompt, echoes, toolset, losses);
  }

  @Override
  public String toEventStream(JsonNode response, RawJson request) {
    return toEvents(withEcho(response, request));
  }

  static String toEvents(JsonNode complete) {
    ObjectNode empty =
        shallowCopy(complete)
            .put("status", "in_progress")
            .putNull("error")
            .putNull("incomplete_details")
            .putNull("usage");
    empty.putArray("output");
    ResponsesEventWriter events = new ResponsesEventWriter(true);
    events.open(empty);
    int index = 0;
    for (ObjectNode item : objects(complete, "output")) {
      events.item(index++, item);
    }
    events.lifecycle(
        switch (string(complete, "status")) {
          case "completed", "" -> "completed";
          case "failed" -> "failed";
          default -> "incomplete";
        },
        complete);
    return events.take();
  }

  /**
   * OpenAI's SDKs require that a stream begins with {@code response.created}. The first event
   * therefore has a placeholder id. The stream helper of the Python SDK refuses a later change of
   * the id, so {@link #openStream} is the better choice wherever the identity is known.
   */
  @Override
  public String keepAlive(boolean first) {
    return first ? openStream(UNKNOWN_RESPONSE) : KEEP_ALIVE;
  }

  @Override
  public String openStream(ResponseIdentity identity) {
    ResponsesEventWriter events = new ResponsesEventWriter(true);
    events.lifecycle("created", ResponsesEnvelope.inProgress(identity, Json.object()));
    return events.take();
  }

  /**
   * Gives the response the id with which the stream began, and leaves out the second {@code
   * response.created}. All other events keep their bytes.
   */
  @Override
  public String continueStream(ResponseIdentity identity, String events) {
    StringBuilder adapted = new StringBuilder();
    for (ServerSentEvents.RawEvent event : ServerSentEvents.split(events)) {
      ObjectNode parsed = parseLifecycleEvent(event.data()).orElse(null);
      if (parsed == null) {
        adapted.append(event.text());
      } else {
        parsed.withObjectProperty("response").put("id", ResponsesEnvelope.id(identity));
        boolean isFirst = string(parsed, "type").equals("response.created");
        adapted.append(isFirst ? "" : ServerSentEvents.typed(parsed));
      }
    }
    return adapted.toString();
  }

  private static Optional<ObjectNode> parseLifecycleEvent(String data) {
    if (!data.contains("\"response\"")) {
      return Optional.empty();
    }
    return parseObject(data).filter(it -> it.path("response").isObject());
  }

  /** The SDKs raise the first event as an exception, and Codex reads the second. */
  @Override
  public String errorEvents(JsonNode errorBody) {
    JsonNode error = errorBody.path("error").isObject() ? errorBody.path("error") : errorBody;
    ObjectNode envelope = ResponsesEnvelope.inProgress(UNKNOWN_RESPONSE, Json.object());
    ObjectNode failed = envelope.put("status", "failed").set("error", error);
    return ServerSentEvents.typed(
            shallowCopy(error).put("type", "error").put("sequence_number", 0).set("error", error))
        + ServerSentEvents.typed(
            typed("response.failed").put("sequence_number", 1).set("response", failed));
  }

  /** Replaces each large echo by null, which marks it for {@link #withEcho}. */
  @Override
  public JsonNode withoutEcho(JsonNode response) {
    ObjectNode stripped = shallowCopy(response);
    LARGE_ECHOES.stream()
        .filter(response::hasNonNull)
        .filter(it -> RawJson.serialize(response.get(it)).length > MAX_KEPT_ECHO_BYTES)
        .forEach(stripped::putNull);
    return response.isObject() ? stripped : response;
  }

  @Override
  public JsonNode withEcho(JsonNode response, RawJson request) {
    ObjectNode restored = shallowCopy(response);
    LARGE_ECHOES.stream()
        .filter(it -> response.path(it).isNull() && request.names().contains(it))
        .forEach(it -> restored.set(it, request.field(it)));
    if (restored.path("tools").isNull()) {
      restored.putArray("tools");
    }
    return response.isObject() ? restored : response;
  }

  /**
   * The translation of one request of the Responses API.
   *
   * @param echoes the fields of the request that the response repeats
   */
  private record ResponsesTranslation(
      Prompt prompt, ObjectNode echoes, ResponsesToolset toolset, TranslationLosses losses)
      implements ClientTranslation {
    @Override
    public ObjectNode encodeReply(ResponseIdentity identity, ModelReply reply) {
      ResponsesStreamEncoder encoder = newEncoder(identity, false);
      for (ContentBlock block : reply.blocks()) {
        if (block instanceof ContentBlock.Text it) {
          encoder.text(it.text());
        } else if (block instanceof ContentBlock.Reasoning it) {
          encoder.reasoning(it.text());
          encoder.endReasoning(it);
        } else {
          encoder.block(block);
        }
      }
      return encoder.complete(reply);
    }

    @Override
    public StreamEncoder newStreamEncoder(ResponseIdentity identity) {
      return newEncoder(identity, true);
    }

    private ResponsesStreamEncoder newEncoder(ResponseIdentity identity, boolean streamed) {
      ObjectNode envelope = ResponsesEnvelope.inProgress(identity, echoes);
      return new ResponsesStreamEncoder(
          identity.id(), envelope, toolset, losses, new ResponsesEventWriter(streamed));
    }
  }
}
