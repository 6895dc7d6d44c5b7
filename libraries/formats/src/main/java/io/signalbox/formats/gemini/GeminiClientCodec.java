package io.signalbox.formats.gemini;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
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
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Speaks Google's generateContent API towards clients. */
public final class GeminiClientCodec implements ClientCodec {
  private static final String CONFIG = "generationConfig";

  /** The kinds of tools that the client executes itself. */
  private static final Set<String> CLIENT_TOOLS = Set.of("functionDeclarations", "computerUse");

  private record Translation(Prompt prompt, TranslationLosses losses) implements ClientTranslation {
    @Override
    public ObjectNode encodeReply(ResponseIdentity identity, ModelReply reply) {
      return newStreamEncoder(identity).whole(reply);
    }

    @Override
    public GeminiReplyWriter newStreamEncoder(ResponseIdentity identity) {
      boolean showsThoughts = prompt.options().thinking().filter(it -> it.visible()).isPresent();
      return new GeminiReplyWriter(identity, showsThoughts, losses);
    }
  }

  @Override
  public Optional<Integer> maxOutputTokens(RawJson request) {
    return GeminiRequestReader.maxOutputTokens(
        GeminiFields.normalize(request.field(spelling(request, CONFIG)), CONFIG));
  }

  @Override
  public RawJson withMaxOutputTokens(RawJson request, int limit) {
    String name = spelling(request, CONFIG);
    ObjectNode config = request.field(name) instanceof ObjectNode it ? it : Json.object();
    return request.with(name, config.put(GeminiFields.spelling(config, "maxOutputTokens"), limit));
  }

  /**
   * Returns the kinds in snake_case, such as {@code google_search}. A reference to cached content
   * counts as {@code cached_content}, because the cache can hold tools that the request omits.
   */
  @Override
  public Set<String> hostedTools(RawJson request) {
    Set<String> kinds = new LinkedHashSet<>();
    for (JsonNode tool :
        GeminiFields.list(request.read(spelling(request, "tools"), RawJson.SHARED_TREE))) {
      GeminiFields.normalize(tool, "tools[]").properties().stream()
          .map(Map.Entry::getKey)
          .filter(it -> !CLIENT_TOOLS.contains(it))
          .forEach(it -> kinds.add(GeminiFields.snakeCase(it)));
    }
    JsonNode cached = request.field(spelling(request, "cachedContent"));
    if (GeminiFields.isPresent(cached) && !"".equals(cached.textValue())) {
      kinds.add("cached_content");
    }
    return Collections.unmodifiableSet(kinds);
  }

  private static String spelling(RawJson request, String name) {
    return GeminiFields.spellings(request.names()).getOrDefault(name, name);
  }

  @Override
  public void removeForeignReasoning(ObjectNode request) {
    List<JsonNode> contents = GeminiFields.list(request.path("contents"));
    Set<JsonNode> removed = Collections.newSetFromMap(new IdentityHashMap<>());
    // One reply may be spread over neighbouring contents, one for each chunk of its stream.
    List<JsonNode> reply = new ArrayList<>();
    for (JsonNode content : contents) {
      if (!content.path("role").asText().equals("model")) {
        removeForeignReasoning(reply, removed);
        reply.clear();
      }
      reply.addAll(GeminiFields.list(content.path("parts")));
    }
    removeForeignReasoning(reply, removed);
    if (removed.isEmpty()) {
      return;
    }
    ArrayNode kept = request.putArray("contents");
    for (JsonNode content : contents) {
      List<JsonNode> parts = new ArrayList<>(GeminiFields.list(content.path("parts")));
      if (!parts.removeIf(removed::contains)) {
        kept.add(content);
      } else if (!parts.isEmpty()) {
        ((ObjectNode) content).putArray("parts").addAll(parts);
        kept.add(content);
      }
    }
  }

  private static void removeForeignReasoning(List<JsonNode> parts, Set<JsonNode> removed) {
    List<JsonNode> signed =
        parts.stream()
            .filter(it -> GeminiSignatures.of(it).filter(GeminiSignatures::isForeign).isPresent())
            .toList();
    if (signed.isEmpty()) {
      return;
    }
    signed.forEach(
        it -> ((ObjectNode) it).remove(GeminiFields.spelling(it, GeminiSignatures.FIELD)));
    parts.stream()
        .filter(it -> GeminiParts.kind(it).equals("text") && GeminiSignatures.of(it).isEmpty())
        .filter(it -> GeminiParts.isThought(it) || GeminiParts.text(it).isEmpty())
        .forEach(removed::add);
    GeminiSignatures.signFirstCall(parts);
  }

  @Override
  public boolean suits(RawJson request, String model) {
    return new GeminiModel(model)
        .takes(GeminiFields.get(request.field(spelling(request, CONFIG)), "thinkingConfig"));
  }

  @Override
  public ClientTranslation translate(JsonNode request, TranslationLosses losses) {
    return new Translation(new GeminiRequestReader(losses).read(request), losses);
  }

  /** A chunk has the form of a whole response, so one event carries everything. */
  @Override
  public String toEventStream(JsonNode response, RawJson request) {
    return ServerSentEvents.data(response);
  }

  /**
   * Returns empty lines. Gemini CLI and the Python SDK fail on a comment, and an empty chunk makes
   * the SDKs drop the reply from a chat's history.
   */
  @Override
  public String keepAlive(boolean first) {
    return "\n\n";
  }

  /**
   * Sends the error as an event and then as bare JSON, as Google does. The JavaScript SDK that
   * Gemini CLI bundles raises only on the second form.
   */
  @Override
  public String errorEvents(JsonNode errorBody) {
    ObjectNode error =
        errorBody.path("error") instanceof ObjectNode it
            ? it.deepCopy()
            : Json.object().put("message", errorBody.toString()).put("status", "INTERNAL");
    int code = error.path("code").asInt();
    // The SDKs recognize an error by its first field and by a code that is an HTTP error status.
    JsonNode event =
        Json.object().set("error", error.put("code", code >= 400 && code < 600 ? code : 500));
    return ServerSentEvents.data(event) + event + "\n";
  }

  /**
   * Writes one reply for a Gemini client, either whole or as a stream of chunks. Reasoning is
   * attached to the next part that is not a thought, as {@link GeminiSignatures} explains.
   */
  private static final class GeminiReplyWriter implements StreamEncoder {
    private final ResponseIdentity identity;
    private final boolean showsThoughts;
    private final TranslationLosses losses;
    private final List<ContentBlock.Reasoning> unattached = new ArrayList<>();
    private final List<ObjectNode> parts = new ArrayList<>();
    private boolean hasMalformedCall;

    GeminiReplyWriter(ResponseIdentity identity, boolean showsThoughts, TranslationLosses losses) {
      this.losses = losses;
      this.identity = identity;
      this.showsThoughts = showsThoughts;
    }

    /** Returns the body of a response that is not streamed. */
    ObjectNode whole(ModelReply reply) {
      reply.blocks().forEach(this::add);
      return finalResponse(reply);
    }

    @Override
    public String text(String delta) {
      add(new ContentBlock.Text(delta));
      return chunk();
    }

    @Override
    public String reasoning(String delta) {
      addThought(delta);
      return chunk();
    }

    @Override
    public String endReasoning(ContentBlock.Reasoning complete) {
      unattached.add(complete);
      return "";
    }

    /** The part goes out with the next chunk, so that parallel calls arrive together. */
    @Override
    public String block(ContentBlock block) {
      add(block);
      return "";
    }

    @Override
    public String finish(ModelReply reply) {
      return ServerSentEvents.data(finalResponse(reply));
    }

    private void add(ContentBlock block) {
      switch (block) {
        case ContentBlock.Text it -> addText(it.text());
        case ContentBlock.Refusal it -> addText(it.text());
        case ContentBlock.Media it -> addSigned(GeminiParts.writeMedia(it));
        case ContentBlock.ToolCall it -> addCall(it);
        case ContentBlock.Reasoning it -> {
          addThought(it.text());
          unattached.add(it);
        }
        case ContentBlock.Native it -> {
          // Another API's block has no part, and the Python SDK rejects unknown kinds of parts.
          if (it.api() == ModelApi.GEMINI && it.value() instanceof ObjectNode part) {
            addSigned(part.deepCopy());
          } else {
            losses.report("output." + it.type());
          }
        }
        case ContentBlock.ToolResult it -> it.content().forEach(this::add);
      }
    }

    private void addText(String text) {
      if (!text.isEmpty()) {
        addSigned(Json.object().put("text", text));
      }
    }

    private void addThought(String text) {
      if (showsThoughts && !text.isEmpty()) {
        parts.add(Json.object().put("text", text).put("thought", true));
      }
    }

    private void addCall(ContentBlock.ToolCall call) {
      Optional<JsonNode> arguments = GeminiParts.arguments(call);
      if (arguments.isEmpty()) {
        hasMalformedCall = true;
        return;
      }
      ObjectNode part = Json.object();
      ObjectNode function = part.putObject("functionCall");
      function.put("id", call.id()).put("name", call.name()).set("args", arguments.get());
      addSigned(part);
    }

    private void addSigned(ObjectNode part) {
      if (!unattached.isEmpty()) {
        List<String> own =
            unattached.stream()
                .flatMap(it -> GeminiSignatures.issuedByGemini(it).stream())
                .toList();
        part.put(
            GeminiSignatures.FIELD,
            own.isEmpty() ? GeminiSignatures.pack(unattached) : own.getLast());
        unattached.clear();
      }
      parts.add(part);
    }

    private String chunk() {
      return parts.isEmpty() ? "" : ServerSentEvents.data(response(identity.model()));
    }

    private ObjectNode response(String model) {
      ObjectNode response = Json.object();
      ObjectNode candidate = response.putArray("candidates").addObject();
      candidate.putObject("content").put("role", "model").putArray("parts").addAll(parts);
      candidate.put("index", 0);
      parts.clear();
      return response.put("modelVersion", model).put("responseId", identity.id());
    }

    private ObjectNode finalResponse(ModelReply reply) {
      // The SDKs drop a reply from a chat's history if one of its chunks has no parts.
      if (parts.isEmpty() || !unattached.isEmpty()) {
        addSigned(Json.object().put("text", ""));
      }
      ObjectNode response = response(reply.model().isEmpty() ? identity.model() : reply.model());
      ObjectNode candidate = (ObjectNode) response.path("candidates").path(0);
      GeminiCitations.write(reply, candidate);
      reply.reportOtherCitations(losses);
      String reason = finishReason(reply.finish().reason());
      candidate.put("finishReason", reason);
      if (!reason.equals("STOP") && !reply.finish().providerReason().isEmpty()) {
        candidate.put(
            "finishMessage", "The provider's reason is '" + reply.finish().providerReason() + "'.");
      }
      return response.set("usageMetadata", usage(reply.usage()));
    }

    private String finishReason(ModelReply.FinishReason reason) {
      return switch (reason) {
        case STOP, TOOL_CALLS -> hasMalformedCall ? "MALFORMED_FUNCTION_CALL" : "STOP";
        case LENGTH -> "MAX_TOKENS";
        case CONTENT_FILTER, REFUSAL -> "SAFETY";
        case PAUSED, ERROR -> "OTHER";
      };
    }

    private static ObjectNode usage(TokenUsage usage) {
      ObjectNode metadata =
          Json.object()
              .put("promptTokenCount", usage.input())
              .put("candidatesTokenCount", usage.output() - usage.reasoning())
              .put("totalTokenCount", usage.input() + usage.output());
      if (usage.cachedInput() > 0) {
        metadata.put("cachedContentTokenCount", usage.cachedInput());
      }
      if (usage.reasoning() > 0) {
        metadata.put("thoughtsTokenCount", usage.reasoning());
      }
      return metadata;
    }
  }
}
