package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A server's variant of the Chat Completions API, and the changes that a request needs for it. */
public enum ChatDialect {
  OPENAI(ChatParts.CACHE_CONTROL),
  AZURE(ChatParts.CACHE_CONTROL),
  /** Any other server. It gets unknown fields and cache markers unchanged. */
  COMPATIBLE(""),
  MISTRAL(
      "cache_control user store service_tier safety_identifier logit_bias verbosity"
          + " prompt_cache_options prompt_cache_retention"),
  GEMINI(
      "cache_control store metadata safety_identifier prompt_cache_key prompt_cache_options"
          + " prompt_cache_retention");

  private static final String STREAM_OPTIONS = "stream_options";

  /** The models that only OpenAI runs, so that any other server passes their requests on. */
  private static final Pattern OPENAI_MODEL =
      Pattern.compile("(openai/|ft:)?((chat)?gpt-\\d|o\\d).*");

  /** The top-level fields that the server refuses, separated by spaces. */
  private final String refusedFields;

  ChatDialect(String refusedFields) {
    this.refusedFields = refusedFields;
  }

  /** Infers the dialect of an OpenAI-compatible server from its host. */
  public static ChatDialect forHost(String host) {
    if (host.equals("openai.com") || host.endsWith(".openai.com")) {
      return OPENAI;
    }
    return Stream.of(".azure.com", ".azure.us", ".azure.cn").anyMatch(host::endsWith)
        ? AZURE
        : COMPATIBLE;
  }

  boolean servesOpenAiModels() {
    return this == OPENAI || this == AZURE;
  }

  boolean takesThoughtSignatures() {
    return this == GEMINI || this == COMPATIBLE;
  }

  boolean takesStreamOptions() {
    return this != MISTRAL;
  }

  /**
   * Returns a client's request as the server accepts it. If nothing has to change, the result is
   * the same instance, and only the messages that mention a critical field were parsed.
   *
   * <p>A compatible server gets the request unchanged, except for what such servers ignore without
   * an error: the new name of the output limit and the role {@code developer}. Both stay as they
   * are for OpenAI's models. {@link ChatRejections} handles what a server refuses.
   */
  public RawJson adapt(RawJson request, TranslationLosses losses) {
    ObjectNode options = Json.object();
    List<String> names = new ArrayList<>(refusedFields());
    names.addAll(ChatOptionsReader.LIMITS);
    names.addAll(List.of("stream", STREAM_OPTIONS, "seed"));
    names.retainAll(request.names());
    names.forEach(it -> options.set(it, request.field(it)));
    ObjectNode adapted = options.deepCopy();
    boolean isRelayed =
        this == COMPATIBLE && OPENAI_MODEL.matcher(request.field("model").asText()).matches();
    if (!isRelayed) {
      adaptOptions(adapted, losses);
    }
    RawJson result = request;
    for (String name : names) {
      result = adapted.has(name) ? result : result.without(name);
    }
    for (Map.Entry<String, JsonNode> it : adapted.properties()) {
      boolean isUnchanged = it.getValue().equals(options.get(it.getKey()));
      result = isUnchanged ? result : result.with(it.getKey(), it.getValue());
    }
    return new ChatMessageAdapter(
            this, servesOpenAiModels() || isRelayed, this == COMPATIBLE, losses)
        .adapt(result);
  }

  /** Returns the request as one for a stream that ends with the usage. */
  public RawJson withStreaming(RawJson request) {
    RawJson streamed = request.with("stream", BooleanNode.TRUE);
    if (!takesStreamOptions()) {
      return streamed.without(STREAM_OPTIONS);
    }
    return ChatCompletions.asksForUsage(request)
        ? streamed
        : streamed.with(
            STREAM_OPTIONS,
            ChatParts.copy(request.field(STREAM_OPTIONS)).put("include_usage", true));
  }

  void adaptTree(ObjectNode request, TranslationLosses losses) {
    adaptOptions(request, losses);
    var adapter = new ChatMessageAdapter(this, servesOpenAiModels(), false, losses);
    request.set("messages", adapter.adaptAll(request.path("messages")));
  }

  private List<String> refusedFields() {
    return refusedFields.isEmpty() ? List.of() : List.of(refusedFields.split(" "));
  }

  private void adaptOptions(ObjectNode request, TranslationLosses losses) {
    // OpenAI's newer models refuse the old name, and many other servers ignore the new one.
    String right = servesOpenAiModels() ? ChatOptionsReader.NEW_LIMIT : ChatOptionsReader.OLD_LIMIT;
    String wrong = servesOpenAiModels() ? ChatOptionsReader.OLD_LIMIT : ChatOptionsReader.NEW_LIMIT;
    if (request.hasNonNull(wrong)) {
      Optional<Integer> limit = ChatFormat.maxOutputTokens(request);
      JsonNode written = request.remove(wrong);
      request.set(right, limit.<JsonNode>map(IntNode::valueOf).orElse(written));
    }
    if (!takesStreamOptions() || !request.path("stream").asBoolean()) {
      request.remove(STREAM_OPTIONS);
    }
    if (this == MISTRAL && request.has("seed")) {
      request.set("random_seed", request.remove("seed"));
    }
    refusedFields().forEach(it -> ChatMessageAdapter.removeField(request, it, losses));
  }
}
