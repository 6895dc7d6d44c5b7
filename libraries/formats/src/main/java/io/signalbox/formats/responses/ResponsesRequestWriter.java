package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.fitIdentifier;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;
import static io.signalbox.formats.responses.ResponsesJson.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Writes a prompt's instructions, tools and options as a request that OpenAI accepts. */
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
  private final TranslationLosses losses;

  private ResponsesRequestWriter(TranslationLosses losses) {
    this.losses = losses;
  }

  static ObjectNode write(Prompt prompt, ProviderTarget target, TranslationLosses losses) {
    ResponsesRequestWriter writer = new ResponsesRequestWriter(losses);
    ReasoningSupport support = ReasoningSupport.of(target.model());
    writer.request.put("model", target.model());
    writer.writeConversation(prompt, support);
    writer.writeTools(prompt.tools());
    writer.writeReasoning(prompt.options(), support);
    writer.writeSampling(prompt.options(), support);
    prompt.options().format().ifPresent(writer::writeFormat);
    prompt.options().extras().forEach(writer::writeExtra);
    writer.request.put("store", false);
    return target.stream() ? writer.request.put("stream", true) : writer.request;
  }

  private void writeConversation(Prompt prompt, ReasoningSupport support) {
    List<Prompt.Turn> turns = new ArrayList<>(prompt.turns());
    // The input must not be empty, and in JSON mode the input itself must mention JSON.
    boolean jsonMode = prompt.options().format().filter(it -> it.schema().isEmpty()).isPresent();
    if (turns.isEmpty() || jsonMode) {
      turns.addFirst(new Prompt.Turn(Prompt.Role.SYSTEM, List.copyOf(prompt.system())));
    } else if (!prompt.system().isEmpty()) {
      request.put(
          "instructions",
          prompt.system().stream()
              .map(ContentBlock.Text::text)
              .collect(Collectors.joining("\n\n")));
      prompt.system().forEach(it -> it.cache().ifPresent(_ -> losses.report("cache_control")));
    }
    prompt.options().cache().ifPresent(_ -> losses.report("cache_control"));
    if (jsonMode) {
      turns.addFirst(
          new Prompt.Turn(
              Prompt.Role.SYSTEM, List.of(new ContentBlock.Text("Reply with one JSON object."))));
    }
    request.set("input", ResponsesInputWriter.write(turns, support != ReasoningSupport.NO, losses));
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

  private void writeReasoning(GenerationOptions options, ReasoningSupport support) {
    boolean asked = options.thinking().filter(it -> !it.isOff()).isPresent();
    if (support == ReasoningSupport.NO) {
      if (asked) {
        losses.report("reasoning");
      }
      return;
    }
    options
        .thinking()
        .flatMap(GenerationOptions.Thinking::asEffort)
        .ifPresent(it -> request.withObjectProperty("reasoning").put("effort", it));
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

  private void writeSampling(GenerationOptions options, ReasoningSupport support) {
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
    options
        .maxOutputTokens()
        .ifPresent(
            it -> {
              if (it < MIN_OUTPUT_TOKENS) {
                losses.report(ResponsesOptions.MAX_OUTPUT_TOKENS);
              }
              request.put(ResponsesOptions.MAX_OUTPUT_TOKENS, Math.max(it, MIN_OUTPUT_TOKENS));
            });
  }

  private void writeFormat(GenerationOptions.OutputFormat format) {
    String name = INVALID_IN_FORMAT_NAME.matcher(format.name()).replaceAll("_");
    request
        .withObjectProperty("text")
        .set(
            "format",
            format
                .schema()
                .<JsonNode>map(
                    it ->
                        typed("json_schema")
                            .put("name", name.isEmpty() ? "response" : fitIdentifier(name))
                            .put("strict", format.strict())
                            .set("schema", it))
                .orElseGet(() -> typed("json_object")));
  }

  private void writeExtra(String name, JsonNode value) {
    if (name.equals("verbosity")) {
      request.withObjectProperty("text").set(name, value);
    } else if (ResponsesOptions.SHARED_WITH_CHAT.contains(name) || name.equals("metadata")) {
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
