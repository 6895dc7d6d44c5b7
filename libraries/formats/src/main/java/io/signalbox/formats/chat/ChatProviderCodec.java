package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Speaks the Chat Completions API towards the servers of one dialect. */
public final class ChatProviderCodec implements ProviderCodec {
  /** The extras that the API defines and whose effect survives the translation of the reply. */
  private static final Set<String> SENT_EXTRAS =
      Set.of(
          "frequency_penalty",
          "presence_penalty",
          "logit_bias",
          "seed",
          "user",
          "safety_identifier",
          "service_tier",
          "store",
          "metadata",
          "prediction",
          "verbosity",
          "prompt_cache_key",
          "prompt_cache_options",
          "prompt_cache_retention");

  /** The models for which routers such as OpenRouter act on cache markers. */
  private static final Pattern CACHES_ON_REQUEST = Pattern.compile("(?i)claude|anthropic|gemini");

  /** OpenAI's models that refuse a reasoning effort. */
  private static final Pattern NEVER_REASONS = Pattern.compile("(ft:)?(chat)?gpt-[34].*");

  private static final int MAX_OPENAI_STOP_SEQUENCES = 4;

  private final ChatDialect dialect;

  /** Creates the codec for servers of which nothing more is known. */
  public ChatProviderCodec() {
    this(ChatDialect.COMPATIBLE);
  }

  public ChatProviderCodec(ChatDialect dialect) {
    this.dialect = dialect;
  }

  public ChatDialect dialect() {
    return dialect;
  }

  @Override
  public ObjectNode encodeRequest(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    boolean keepsCacheMarkers =
        dialect == ChatDialect.COMPATIBLE && CACHES_ON_REQUEST.matcher(target.model()).find();
    ObjectNode request = Json.object().put("model", target.model());
    var filtered = new ChatContentFilter(dialect, keepsCacheMarkers, losses).apply(prompt);
    request.set(
        "messages",
        ChatRequestWriter.messages(filtered, blocks -> assistantMessage(blocks, losses)));
    ChatRequestWriter.writeTools(tools(prompt.tools(), losses), request);
    ChatRequestWriter.writeOptions(prompt.options(), request);
    prompt.options().thinking().ifPresent(it -> writeEffort(it, target.model(), request, losses));
    prompt.options().extras().forEach((name, it) -> writeExtra(name, it, request, losses));
    removeRefusedOptions(request, losses);
    if (!keepsCacheMarkers) {
      ChatMessageAdapter.removeField(request, ChatParts.CACHE_CONTROL, losses);
      ChatMessageAdapter.removeCacheMarkers(request.path("tools"), losses);
    }
    request.put("stream", target.stream());
    if (target.stream() && dialect.takesStreamOptions()) {
      request.putObject("stream_options").put("include_usage", true);
    }
    dialect.adaptTree(request, losses);
    return request;
  }

  private ObjectNode assistantMessage(List<ContentBlock> blocks, TranslationLosses losses) {
    ObjectNode message =
        ChatRequestWriter.assistantMessage(
            blocks.stream().filter(it -> !(it instanceof ContentBlock.Reasoning)).toList());
    if (!message.hasNonNull("content") && !message.has("tool_calls")) {
      message.put("content", "");
    }
    ChatServerFields.restore(message, blocks, dialect, losses);
    return message;
  }

  /** Servers refuse a tool choice without tools. */
  private static Prompt.Tools tools(Prompt.Tools tools, TranslationLosses losses) {
    List<PromptTool> offered = new ArrayList<>();
    for (PromptTool tool : tools.offered()) {
      if (tool instanceof PromptTool.Native it && it.api() != ModelApi.CHAT) {
        if (tools.choice().orElse(null) instanceof Prompt.ToolChoice.Named(String name)
            && (name.equals(it.type()) || name.equals(string(it.definition().path("name"))))) {
          throw RefusalException.invalid(
              "The request requires the tool '%s', which the Chat Completions API does not have."
                  .formatted(name));
        }
        losses.report("tools." + it.type());
      } else {
        offered.add(tool);
      }
    }
    if (offered.stream().anyMatch(PromptTool.Function.class::isInstance)) {
      return new Prompt.Tools(offered, tools.choice(), tools.parallel());
    }
    tools
        .choice()
        .filter(
            it -> it instanceof Prompt.ToolChoice.Required || it instanceof Prompt.ToolChoice.Named)
        .ifPresent(_ -> losses.report("tool_choice"));
    return new Prompt.Tools(offered, Optional.empty(), Optional.empty());
  }

  private void writeEffort(
      GenerationOptions.Thinking thinking,
      String model,
      ObjectNode request,
      TranslationLosses losses) {
    if (NEVER_REASONS.matcher(model).matches()) {
      if (!thinking.isOff()) {
        losses.report("reasoning_effort");
      }
      return;
    }
    Function<String, String> toSupported =
        it -> dialect == ChatDialect.GEMINI && Set.of("xhigh", "max").contains(it) ? "high" : it;
    thinking.asEffort().map(toSupported).ifPresent(it -> request.put("reasoning_effort", it));
  }

  private static void writeExtra(
      String name, JsonNode value, ObjectNode request, TranslationLosses losses) {
    if (name.equals("n") && value.asInt() > 1) {
      throw RefusalException.invalid("A translated call returns only one choice. Leave 'n' out.");
    }
    if (SENT_EXTRAS.contains(name)) {
      request.set(name, value.deepCopy());
    } else if (!name.equals("n")) {
      losses.report(name);
    }
  }

  private void removeRefusedOptions(ObjectNode request, TranslationLosses losses) {
    if (dialect != ChatDialect.COMPATIBLE && dialect != ChatDialect.MISTRAL) {
      ChatMessageAdapter.removeField(request, "top_k", losses);
    }
    if (!dialect.servesOpenAiModels()) {
      return;
    }
    if (!request.path("store").asBoolean()) {
      ChatMessageAdapter.removeField(request, "metadata", losses);
    }
    while (request.path("stop") instanceof ArrayNode stop
        && stop.size() > MAX_OPENAI_STOP_SEQUENCES) {
      stop.remove(stop.size() - 1);
      losses.report("stop");
    }
  }

  /** Reads the first choice. A body without an answer has the finish reason {@code ERROR}. */
  @Override
  public ModelReply decodeReply(JsonNode body) {
    JsonNode choice = body.path("choices").path(0);
    List<ContentBlock> blocks =
        ChatAssistantMessages.read(choice.path("message"), () -> ChatCompletions.idSeed(body, 0));
    boolean hasSucceeded = choice.isObject() && ChatParts.isUnset(body.path("error"));
    FinishReason reason = hasSucceeded ? ChatFinishReasons.read(choice) : FinishReason.ERROR;
    boolean isRefusal =
        reason == FinishReason.STOP
            && blocks.stream().anyMatch(ContentBlock.Refusal.class::isInstance);
    return new ModelReply(
        string(body.path("id")),
        string(body.path("model")),
        blocks,
        new ModelReply.Finish(
            isRefusal ? FinishReason.REFUSAL : reason,
            ChatFinishReasons.word(choice),
            // vLLM names the matched stop sequence here, or gives the number of a token.
            Optional.ofNullable(choice.path("stop_reason").textValue())
                .filter(it -> !it.matches("(?i)end_turn|stop|stop_sequence|"))),
        ChatUsage.read(body),
        ChatCitations.read(body));
  }

  /** Creates a decoder that forwards the usage chunk; see {@link ChatStreamDecoder}. */
  @Override
  public ChatStreamDecoder newStreamDecoder() {
    return new ChatStreamDecoder(true);
  }
}
