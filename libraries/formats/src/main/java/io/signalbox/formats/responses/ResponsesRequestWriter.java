package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.fitIdentifier;
import static io.signalbox.formats.responses.ResponsesJson.quote;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.string;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes one prompt as a request that OpenAI accepts. */
final class ResponsesRequestWriter {
  private static final Pattern WITHOUT_REASONING =
      Pattern.compile("(^|[/:.])(gpt-[34]|chatgpt-|gpt-[\\d.]+-chat)");
  private static final Pattern WITH_REASONING = Pattern.compile("(^|[/:.])(o\\d|gpt-\\d|codex-)");
  private static final Pattern INVALID_IN_FORMAT_NAME = Pattern.compile("[^A-Za-z0-9_-]");
  private static final int MIN_OUTPUT_TOKENS = 16;

  /** What the name of a model says about its reasoning. A deployment's name may say nothing. */
  private enum ReasoningSupport {
    YES,
    NO,
    UNKNOWN;

    static ReasoningSupport of(String model) {
      return WITHOUT_REASONING.matcher(model).find()
          ? NO
          : WITH_REASONING.matcher(model).find() ? YES : UNKNOWN;
    }
  }

  private final ObjectNode request = Json.object();
  private final ArrayNode input = Json.MAPPER.createArrayNode();
  private final List<ObjectNode> pendingReasoning = new ArrayList<>();
  private final List<ContentBlock> pendingParts = new ArrayList<>();
  private final ProviderTarget target;
  private final ReasoningSupport support;
  private final TranslationLosses losses;

  ResponsesRequestWriter(ProviderTarget target, TranslationLosses losses) {
    this.target = target;
    this.support = ReasoningSupport.of(target.model());
    this.losses = losses;
  }

  ObjectNode write(Prompt prompt) {
    request.put("model", target.model());
    writeConversation(prompt);
    writeTools(prompt.tools());
    writeReasoning(prompt.options());
    writeSampling(prompt.options());
    prompt.options().format().ifPresent(this::writeFormat);
    prompt.options().extras().forEach(this::writeExtra);
    request.put("store", false);
    return target.stream() ? request.put("stream", true) : request;
  }

  private void writeConversation(Prompt prompt) {
    List<Prompt.Turn> turns = new ArrayList<>(prompt.turns());
    // From GPT-6.2 on, the field `instructions` is outside the cached prefix.
    turns.addFirst(new Prompt.Turn(Prompt.Role.SYSTEM, List.copyOf(prompt.system())));
    reportCache(prompt.options().cache());
    // In JSON mode, the input must mention JSON.
    if (prompt.options().format().filter(it -> it.schema().isEmpty()).isPresent()) {
      turns.addFirst(
          new Prompt.Turn(
              Prompt.Role.SYSTEM, List.of(new ContentBlock.Text("Reply with one JSON object."))));
    }
    writeInput(turns);
  }

  private void writeInput(List<Prompt.Turn> turns) {
    for (Prompt.Turn turn : turns) {
      if (turn.role() != Prompt.Role.ASSISTANT) {
        dropPendingReasoning();
      }
      turn.blocks().forEach(it -> writeBlock(turn.role(), it));
      writeMessage(turn.role());
    }
    dropPendingReasoning();
    request.set("input", input);
  }

  private void writeBlock(Prompt.Role role, ContentBlock block) {
    switch (block) {
      case ContentBlock.Text _, ContentBlock.Refusal _, ContentBlock.Media _ ->
          pendingParts.add(block);
      case ContentBlock.Reasoning it ->
          ResponsesReasoning.toProviderItem(it)
              .filter(_ -> support != ReasoningSupport.NO)
              .ifPresentOrElse(
                  item -> {
                    writeMessage(role);
                    pendingReasoning.add(item);
                  },
                  () -> losses.report("input.reasoning"));
      case ContentBlock.ToolCall it -> {
        writeMessage(role);
        reportCache(it.cache());
        var call = typed("function_call").put("call_id", fitIdentifier(it.id()));
        add(call.put("name", it.name()).put("arguments", it.arguments()));
      }
      case ContentBlock.ToolResult it -> {
        // The turn's other blocks follow its results, which thus stay next to their calls.
        reportCache(it.cache());
        ObjectNode item = typed("function_call_output");
        add(item.put("call_id", fitIdentifier(it.callId())).set("output", output(it)));
      }
      case ContentBlock.Native it -> {
        if (it.api() != ModelApi.RESPONSES) {
          throw unreadable(it);
        }
        writeMessage(role);
        add(it.value());
      }
    }
  }

  private JsonNode output(ContentBlock.ToolResult result) {
    List<ContentBlock> content = new ArrayList<>(result.content());
    if (result.failed()) {
      // The API has no flag for a failed call.
      content.addFirst(new ContentBlock.Text("The tool call failed."));
    }
    ArrayNode parts = parts(content);
    return parts.valueStream().allMatch(it -> it.has("text")) ? joined(parts, "\n") : parts;
  }

  private void writeMessage(Prompt.Role role) {
    if (pendingParts.isEmpty()) {
      return;
    }
    ArrayNode parts = parts(pendingParts);
    pendingParts.clear();
    ObjectNode message = typed("message");
    add(
        switch (role) {
          case SYSTEM -> {
            // The chat templates of other makers' models may know only a leading system message.
            boolean isTemplated = input.isEmpty() && support == ReasoningSupport.UNKNOWN;
            yield message.put("role", isTemplated ? "system" : "developer").set("content", parts);
          }
          case USER -> message.put("role", "user").set("content", parts);
          case ASSISTANT -> {
            if (!parts.valueStream().allMatch(it -> it.has("text"))) {
              throw RefusalException.invalid(
                  "The Responses API cannot read an image or file in an assistant's message. Move"
                      + " it to a user's message.");
            }
            yield message.put("role", "assistant").set("content", joined(parts, ""));
          }
        });
  }

  private static JsonNode joined(ArrayNode textParts, String separator) {
    var texts = textParts.valueStream().map(it -> string(it, "text"));
    return TextNode.valueOf(texts.collect(Collectors.joining(separator)));
  }

  private ArrayNode parts(List<ContentBlock> blocks) {
    ArrayNode parts = Json.MAPPER.createArrayNode();
    for (ContentBlock block : blocks) {
      parts.add(
          switch (block) {
            case ContentBlock.Text it -> {
              reportCache(it.cache());
              yield typed("input_text").put("text", it.text());
            }
            case ContentBlock.Refusal it -> typed("input_text").put("text", it.text());
            case ContentBlock.Media it -> {
              reportCache(it.cache());
              yield ResponsesContent.write(it);
            }
            case ContentBlock.Native it -> throw unreadable(it);
            case ContentBlock.Reasoning _, ContentBlock.ToolCall _, ContentBlock.ToolResult _ ->
                throw RefusalException.invalid(
                    "A tool result may contain only text, images and files.");
          });
    }
    return parts;
  }

  private static RefusalException unreadable(ContentBlock.Native block) {
    return RefusalException.invalid(
        "The Responses API cannot read a block of type %s from the %s API. Remove the block or use a model of that API."
            .formatted(quote(block.type()), block.api().id()));
  }

  /** OpenAI caches prefixes by itself, and only its newest models accept explicit breakpoints. */
  private void reportCache(Optional<CacheMarker> marker) {
    marker.ifPresent(_ -> losses.report("cache_control"));
  }

  private void add(JsonNode item) {
    input.addAll(pendingReasoning).add(item);
    pendingReasoning.clear();
  }

  /** OpenAI refuses a reasoning item that no output of the model follows. */
  private void dropPendingReasoning() {
    if (!pendingReasoning.isEmpty()) {
      losses.report("input.reasoning");
      pendingReasoning.clear();
    }
  }

  private void writeTools(Prompt.Tools tools) {
    for (PromptTool tool : tools.offered()) {
      switch (tool) {
        case PromptTool.Function it -> request.withArrayProperty("tools").add(function(it));
        case PromptTool.Native it -> {
          if (it.api() == ModelApi.RESPONSES) {
            request.withArrayProperty("tools").add(it.definition());
          } else {
            losses.report("tools." + it.type());
          }
        }
      }
    }
    if (request.has("tools")) {
      tools.choice().ifPresent(it -> request.set("tool_choice", choice(it)));
      tools.parallel().ifPresent(it -> request.put("parallel_tool_calls", it));
    }
  }

  /** This API makes a function strict unless it is told otherwise. */
  private static ObjectNode function(PromptTool.Function function) {
    ObjectNode tool = typed("function").put("name", function.name());
    if (!function.description().isEmpty()) {
      tool.put("description", function.description());
    }
    ObjectNode parameters = shallowCopy(function.parameters());
    parameters.putIfAbsent("type", TextNode.valueOf("object"));
    parameters.putIfAbsent("properties", Json.object());
    return tool.put("strict", function.strict()).set("parameters", parameters);
  }

  private static JsonNode choice(Prompt.ToolChoice choice) {
    return switch (choice) {
      case Prompt.ToolChoice.Auto _ -> TextNode.valueOf("auto");
      case Prompt.ToolChoice.None _ -> TextNode.valueOf("none");
      case Prompt.ToolChoice.Required _ -> TextNode.valueOf("required");
      case Prompt.ToolChoice.Named it -> typed("function").put("name", it.name());
    };
  }

  private void writeReasoning(GenerationOptions options) {
    boolean asked = options.thinking().filter(it -> !it.isOff()).isPresent();
    if (support == ReasoningSupport.NO) {
      if (asked) {
        losses.report("reasoning");
      }
      return;
    }
    Optional<String> effort = options.thinking().flatMap(GenerationOptions.Thinking::asEffort);
    effort.ifPresent(it -> request.withObjectProperty("reasoning").put("effort", it));
    if (asked && options.thinking().orElseThrow().visible()) {
      request.withObjectProperty("reasoning").put("summary", "auto");
    }
    // A model that does not reason refuses a request for encrypted reasoning.
    if (support == ReasoningSupport.YES
        || asked
        || request.findValue("encrypted_content") != null) {
      request.putArray("include").add("reasoning.encrypted_content");
    }
  }

  private void writeSampling(GenerationOptions options) {
    GenerationOptions.Sampling sampling = options.sampling();
    // OpenAI's models refuse sampling options while they reason.
    boolean accepted =
        support != ReasoningSupport.YES
            || options.thinking().filter(GenerationOptions.Thinking::isOff).isPresent();
    BiConsumer<String, Double> write = accepted ? request::put : (name, _) -> losses.report(name);
    sampling.temperature().ifPresent(it -> write.accept("temperature", it));
    sampling.topP().ifPresent(it -> write.accept("top_p", it));
    sampling.topK().ifPresent(_ -> losses.report("top_k"));
    if (!sampling.stopSequences().isEmpty()) {
      losses.report("stop");
    }
    if (options.maxOutputTokens().isPresent()) {
      int limit = options.maxOutputTokens().get();
      if (limit < MIN_OUTPUT_TOKENS) {
        losses.report(ResponsesRequestReader.MAX_OUTPUT_TOKENS);
      }
      request.put(ResponsesRequestReader.MAX_OUTPUT_TOKENS, Math.max(limit, MIN_OUTPUT_TOKENS));
    }
  }

  private void writeFormat(GenerationOptions.OutputFormat format) {
    String name = INVALID_IN_FORMAT_NAME.matcher(format.name()).replaceAll("_");
    ObjectNode written = typed(format.schema().isPresent() ? "json_schema" : "json_object");
    if (format.schema().isPresent()) {
      written.put("name", name.isEmpty() ? "response" : fitIdentifier(name));
      written.put("strict", format.strict()).set("schema", format.schema().get());
    }
    request.withObjectProperty("text").set("format", written);
  }

  private void writeExtra(String name, JsonNode value) {
    if (name.equals("verbosity")) {
      request.withObjectProperty("text").set(name, value);
    } else if (ResponsesRequestReader.SHARED_WITH_CHAT.contains(name) || name.equals("metadata")) {
      request.set(
          name, value.isTextual() ? TextNode.valueOf(fitIdentifier(value.textValue())) : value);
    } else if (!isNeutral(name, value)) {
      losses.report(name);
    }
  }

  /** Returns whether an option that this API lacks has the value that changes nothing. */
  private static boolean isNeutral(String name, JsonNode value) {
    return switch (name) {
      case "n" -> value.asInt() == 1;
      case "store", "logprobs" -> value.equals(BooleanNode.FALSE);
      case "frequency_penalty", "presence_penalty" -> value.isNumber() && value.doubleValue() == 0;
      default -> false;
    };
  }
}
