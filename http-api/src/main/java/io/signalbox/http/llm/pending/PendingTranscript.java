package io.signalbox.http.llm.pending;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.PendingCallMarker;
import io.signalbox.http.mcp.PortableToolNames;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobToolCallView;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A model request in which some tool results say "not done yet". Its substitution depends only on
 * the request and the results, so every node produces the same bytes. All methods are pure.
 */
public final class PendingTranscript {

  /** One marker can stand for a large result, so the request needs a limit of its own. */
  static final int MAX_BYTES = 64 << 20;

  /**
   * A tool result that says "not done yet".
   *
   * @param message the index of its message in the request
   * @param position its index among that message's results
   * @param answers the transcript's tool calls that it may be the answer to
   */
  record Placeholder(
      int message, int position, PendingCallMarker marker, List<ModelToolCall> answers) {

    /** Returns whether the marker names this call and answers a request for it. */
    boolean standsFor(JobToolCallView call) {
      String suffixed = PortableToolNames.withHashSuffix(call.tool());
      Predicate<ModelToolCall> isSameCall =
          it -> it.matches(call.tool(), call.arguments()) || it.matches(suffixed, call.arguments());
      return marker.reference().equals(call.reference()) && answers.stream().anyMatch(isSameCall);
    }
  }

  private final ClientRequest request;
  private final ToolMessageFormat format;
  private final List<Placeholder> placeholders = new ArrayList<>();

  private PendingTranscript(ClientRequest request, ToolMessageFormat format) {
    this.request = request;
    this.format = format;
  }

  /**
   * Returns the request's transcript if it has such results. A request without a marker is only
   * scanned.
   *
   * @param referencedItems supplies the output of the earlier responses that the request refers to
   */
  public static Optional<PendingTranscript> find(
      ClientRequest request, Supplier<List<JsonNode>> referencedItems) {
    RawJson body = request.body();
    return body.span(request.api().messagesField())
        .filter(it -> PendingCallMarker.mayOccurIn(body.bytes(), it.start(), it.end()))
        .flatMap(_ -> ToolMessageFormat.of(request.api()))
        .map(format -> new PendingTranscript(request, format).read(referencedItems.get()))
        .filter(it -> !it.placeholders.isEmpty());
  }

  /** Ids can repeat, so a result answers the calls made since its id was last answered. */
  private PendingTranscript read(List<JsonNode> referencedItems) {
    Map<String, List<ModelToolCall>> calls = new HashMap<>();
    Set<String> answered = new HashSet<>();
    referencedItems.forEach(it -> addCalls(it, calls, answered));

    List<RawJson.Span> messages = messages();
    for (int i = 0; i < messages.size(); i++) {
      JsonNode message = request.body().parse(messages.get(i));
      addCalls(message, calls, answered);
      List<ToolMessageFormat.Result> results = format.results(message);
      for (int position = 0; position < results.size(); position++) {
        ToolMessageFormat.Result result = results.get(position);
        answered.add(result.callId());
        List<ModelToolCall> answers = calls.get(result.callId());
        Optional<PendingCallMarker> marker = PendingResultText.find(format.value(result));
        if (answers != null && marker.isPresent()) {
          placeholders.add(new Placeholder(i, position, marker.get(), answers));
        }
      }
    }
    return this;
  }

  private void addCalls(
      JsonNode message, Map<String, List<ModelToolCall>> calls, Set<String> answered) {
    for (ModelToolCall call : format.calls(message)) {
      if (answered.remove(call.id())) {
        calls.remove(call.id());
      }
      calls.computeIfAbsent(call.id(), _ -> new ArrayList<>()).add(call);
    }
  }

  private List<RawJson.Span> messages() {
    return request.body().elements(request.api().messagesField());
  }

  /** Returns the results that say "not done yet", in the order of the transcript. */
  List<Placeholder> placeholders() {
    return List.copyOf(placeholders);
  }

  /**
   * Returns the request with MCP results in place of its placeholders. Other messages keep their
   * bytes.
   *
   * @param results returns the result for a placeholder, or empty to leave it as it is
   */
  ClientRequest substitute(Function<Placeholder, Optional<JsonNode>> results) {
    RawJson body = request.body();
    Map<Integer, List<Placeholder>> byMessage =
        placeholders.stream()
            .collect(
                Collectors.groupingBy(Placeholder::message, TreeMap::new, Collectors.toList()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int copied = 0;
    for (Map.Entry<Integer, List<Placeholder>> entry : byMessage.entrySet()) {
      RawJson.Span span = messages().get(entry.getKey());
      Optional<JsonNode> message =
          rewrite(body.parse(span), entry.getValue(), results, MAX_BYTES - out.size());
      if (message.isPresent()) {
        out.write(body.bytes(), copied, span.start() - copied);
        out.writeBytes(RawJson.serialize(message.get()));
        copied = span.end();
      }
    }
    if (copied == 0) {
      return request;
    }
    out.write(body.bytes(), copied, body.bytes().length - copied);
    return request.withBody(RawJson.scan(out.toByteArray()));
  }

  private Optional<JsonNode> rewrite(
      JsonNode message,
      List<Placeholder> inMessage,
      Function<Placeholder, Optional<JsonNode>> results,
      long maxBytes) {
    List<ToolMessageFormat.Result> places = format.results(message);
    long added = 0;
    for (Placeholder placeholder : inMessage) {
      Optional<JsonNode> result = results.apply(placeholder);
      if (result.isPresent()) {
        added += RawJson.serialize(result.get()).length;
        if (added > maxBytes) {
          String detail =
              "The request is larger than %d MiB together with the results of its tool calls. Shorten the conversation."
                  .formatted(MAX_BYTES >> 20);
          throw ProblemException.of(413, "too-large", detail);
        }
        format.write(message, places.get(placeholder.position()), result.get());
      }
    }
    return added == 0 ? Optional.empty() : Optional.of(message);
  }

  /** Reads the tool calls and results in one message of a client API, and rewrites a result. */
  enum ToolMessageFormat {
    CHAT("content"),
    RESPONSES("output"),
    ANTHROPIC("content"),
    GEMINI("response");

    /**
     * A tool result in a message.
     *
     * @param callId the id of the call that it answers
     * @param holder the object that has the result's value
     */
    record Result(String callId, ObjectNode holder) {}

    private final String valueField;

    ToolMessageFormat(String valueField) {
      this.valueField = valueField;
    }

    static Optional<ToolMessageFormat> of(ModelApi api) {
      return switch (api) {
        case CHAT -> Optional.of(CHAT);
        case RESPONSES -> Optional.of(RESPONSES);
        case ANTHROPIC -> Optional.of(ANTHROPIC);
        case GEMINI -> Optional.of(GEMINI);
        default -> Optional.empty();
      };
    }

    /** Returns a message's calls. Gemini's ids are optional, so a call's name serves as its id. */
    List<ModelToolCall> calls(JsonNode message) {
      return switch (this) {
        case CHAT -> ModelToolCall.fromMessage(message);
        case RESPONSES ->
            ofType("function_call", Stream.of(message))
                .map(it -> call(it, "call_id", "arguments"))
                .toList();
        case ANTHROPIC ->
            ofType("tool_use", message.path("content").valueStream())
                .map(it -> call(it, "id", "input"))
                .toList();
        case GEMINI ->
            geminiParts(message, "functionCall", "function_call")
                .map(it -> call(it, "name", "args"))
                .toList();
      };
    }

    List<Result> results(JsonNode message) {
      return switch (this) {
        case CHAT ->
            results(
                Stream.of(message).filter(it -> it.path("role").asText().equals("tool")),
                "tool_call_id");
        case RESPONSES -> results(ofType("function_call_output", Stream.of(message)), "call_id");
        case ANTHROPIC ->
            results(ofType("tool_result", message.path("content").valueStream()), "tool_use_id");
        case GEMINI ->
            results(geminiParts(message, "functionResponse", "function_response"), "name");
      };
    }

    JsonNode value(Result result) {
      return result.holder().path(valueField);
    }

    /** Changes a result of the message so that it holds the given MCP result. */
    void write(JsonNode message, Result place, JsonNode mcpResult) {
      SettledToolResult result = SettledToolResult.of(mcpResult, this != CHAT);
      ObjectNode holder = place.holder();
      holder.set(valueField, PendingResultText.replace(value(place), result));
      if (this == ANTHROPIC && result.failed()) {
        holder.put("is_error", true);
      }
      for (SettledToolResult.Media media : result.media()) {
        switch (this) {
          case CHAT -> throw new IllegalStateException("A tool message can carry only text.");
          case RESPONSES -> parts(holder, valueField, "input_text").add(responsesPart(media));
          case ANTHROPIC -> parts(holder, valueField, "text").add(anthropicBlock(media));
          // Only some Gemini models accept media inside a function response.
          case GEMINI -> parts((ObjectNode) message, "parts", "").add(geminiPart(media));
        }
      }
    }

    /** Returns a field as a list of parts, after converting a single value to one. */
    private static ArrayNode parts(ObjectNode owner, String field, String textType) {
      JsonNode value = owner.get(field);
      if (value instanceof ArrayNode list) {
        return list;
      }
      JsonNode part =
          value.isTextual() ? Json.object().put("type", textType).set("text", value) : value;
      return owner.putArray(field).add(part);
    }

    private static JsonNode responsesPart(SettledToolResult.Media media) {
      String url = "data:" + media.type() + ";base64," + media.data();
      return media.isDocument()
          ? Json.object()
              .put("type", "input_file")
              .put("filename", "result.pdf")
              .put("file_data", url)
          : Json.object().put("type", "input_image").put("image_url", url);
    }

    private static JsonNode anthropicBlock(SettledToolResult.Media media) {
      ObjectNode source = Json.object().put("type", "base64").put("media_type", media.type());
      ObjectNode block = Json.object().put("type", media.isDocument() ? "document" : "image");
      return block.set("source", source.put("data", media.data()));
    }

    private static JsonNode geminiPart(SettledToolResult.Media media) {
      return Json.object()
          .set("inlineData", Json.object().put("mimeType", media.type()).put("data", media.data()));
    }

    private static ModelToolCall call(JsonNode call, String idField, String argumentsField) {
      JsonNode arguments = ChatFormat.arguments(call.path(argumentsField));
      return new ModelToolCall(call.path(idField).asText(), call.path("name").asText(), arguments);
    }

    private static List<Result> results(Stream<JsonNode> holders, String idField) {
      return holders.map(it -> new Result(it.path(idField).asText(), (ObjectNode) it)).toList();
    }

    private static Stream<JsonNode> ofType(String type, Stream<JsonNode> items) {
      return items.filter(it -> it.path("type").asText().equals(type));
    }

    private static Stream<JsonNode> geminiParts(JsonNode content, String name, String otherName) {
      JsonNode parts = content.path("parts");
      return (parts.isArray() ? parts.valueStream() : Stream.of(parts))
          .map(it -> it.hasNonNull(name) ? it.get(name) : it.path(otherName))
          .filter(JsonNode::isObject);
    }
  }

  /**
   * Finds and replaces the "not done yet" text in the value that a client gave as a tool's result.
   * Frameworks send that text alone, as a content part, or in a serialized copy of the MCP result.
   * The replacement keeps the framework's form. All methods are pure.
   */
  private static final class PendingResultText {

    /** The fields in which APIs and frameworks put a result's text. */
    private static final String FIELDS = "text|content|result|output|value|response";

    private static final Pattern FIELD = Pattern.compile(FIELDS);

    /** Matches a serialized object or list up to the opening quote of such a field's value. */
    private static final Pattern SERIALIZED_PREFIX =
        Pattern.compile(
            "(?s)\\s*\\w*[\\[{(](\\s*|(.*\\W)?(" + FIELDS + ")[\"']?\\s*[:=]\\s*\\[?)[\"']");

    private static final List<String> CACHE_FIELDS =
        List.of("cache_control", "prompt_cache_breakpoint");

    private static final int MAX_SERIALIZED_LENGTH = 4_096;

    /**
     * Returns the marker if the value is a "not done yet" result, and does not merely quote one.
     */
    static Optional<PendingCallMarker> find(JsonNode value) {
      if (value.isTextual()) {
        return match(value.textValue()).map(PendingCallMarker::of);
      }
      var fields = value.propertyStream().filter(it -> FIELD.matcher(it.getKey()).matches());
      Stream<JsonNode> children =
          value.isArray() ? value.valueStream() : fields.map(Map.Entry::getValue);
      return children.flatMap(it -> find(it).stream()).findFirst();
    }

    private static Optional<Matcher> match(String text) {
      if (text.length() > MAX_SERIALIZED_LENGTH) {
        return Optional.empty();
      }
      Matcher matcher = PendingCallMarker.TEXT.matcher(text);
      return matcher.find() && (isAlone(text, matcher) || isSerialized(text, matcher))
          ? Optional.of(matcher)
          : Optional.empty();
    }

    private static boolean isAlone(String text, Matcher matcher) {
      return text.strip().equals(matcher.group());
    }

    private static boolean isSerialized(String text, Matcher matcher) {
      return SERIALIZED_PREFIX.matcher(text.substring(0, matcher.start())).matches()
          && matcher.end() < text.length()
          && text.charAt(matcher.end()) == text.charAt(matcher.start() - 1);
    }

    /** Returns a copy of the value that has the result in place of the "not done yet" text. */
    static JsonNode replace(JsonNode value, SettledToolResult result) {
      if (find(value).isEmpty()) {
        return value;
      }
      if (value.isTextual()) {
        return TextNode.valueOf(replaceInText(value.textValue(), result));
      }
      if (value.isArray()) {
        ArrayNode copy = Json.MAPPER.createArrayNode();
        for (JsonNode element : value) {
          if (element.path("text").isTextual() && find(element).isPresent()) {
            addParts(copy, element, result);
          } else {
            copy.add(replace(element, result));
          }
        }
        return copy;
      }
      if (value.path("content").isArray() && isMcpResult(value)) {
        return result.asTextOnlyMcpResult();
      }
      ObjectNode copy = Json.object();
      value.forEachEntry((name, it) -> copy.set(name, replace(it, result)));
      return copy;
    }

    /**
     * Adds one part for each text. A request may have few cache markers, so only the last has one.
     */
    private static void addParts(ArrayNode parts, JsonNode part, SettledToolResult result) {
      List<SettledToolResult> pieces = result.splitTexts();
      for (int i = 0; i < pieces.size(); i++) {
        ObjectNode replaced = (ObjectNode) replace(part, pieces.get(i));
        parts.add(i == pieces.size() - 1 ? replaced : replaced.remove(CACHE_FIELDS));
      }
    }

    /** Such an object also says that the call is pending and has not failed, so all of it goes. */
    private static boolean isMcpResult(JsonNode value) {
      return value.has("isError")
          || value.has("is_error")
          || value.has("_meta")
          || value.has("meta");
    }

    private static String replaceInText(String text, SettledToolResult result) {
      Matcher matcher = match(text).orElseThrow();
      if (isAlone(text, matcher)) {
        return result.text();
      }
      return UntrustedJson.parse(text)
          .filter(it -> find(it).isPresent())
          .map(it -> replace(it, result).toString())
          // Other notations, such as Python's, cannot be rewritten reliably.
          .orElseGet(result::text);
    }
  }

  /**
   * An MCP result, divided into the text and the media that a model request can carry.
   *
   * @param texts the text blocks, and a sentence for each block that the request cannot carry
   */
  private record SettledToolResult(JsonNode mcpResult, List<String> texts, List<Media> media) {

    private static final String PDF = "application/pdf";

    /** The types that the providers of each API accept. */
    private static final Set<String> MEDIA_TYPES =
        Set.of("image/png", "image/jpeg", "image/gif", "image/webp", PDF);

    /** An image or a document, in Base64. */
    record Media(String type, String data) {
      boolean isDocument() {
        return type.equals(PDF);
      }
    }

    static SettledToolResult of(JsonNode mcpResult, boolean carriesMedia) {
      List<String> texts = new ArrayList<>();
      List<Media> media = new ArrayList<>();
      for (JsonNode block : mcpResult.path("content")) {
        JsonNode body = block.has("resource") ? block.get("resource") : block;
        JsonNode data = body.has("blob") ? body.get("blob") : body.path("data");
        String type = body.path("mimeType").asText("binary");
        if (body.path("text").isTextual()) {
          texts.add(body.get("text").textValue());
        } else if (!data.isTextual()) {
          texts.add(block.toString());
        } else if (carriesMedia && MEDIA_TYPES.contains(type)) {
          media.add(new Media(type, data.textValue()));
        } else {
          texts.add("[The tool returned " + type + " data, which this model API cannot carry.]");
        }
      }
      texts.removeIf(String::isEmpty);
      if (texts.isEmpty() && mcpResult.has("structuredContent")) {
        texts.add(mcpResult.get("structuredContent").toString());
      }
      // Anthropic refuses an empty text block.
      if (texts.isEmpty()) {
        texts.add(
            media.isEmpty() ? "[The tool returned nothing.]" : "[The tool's result is attached.]");
      }
      return new SettledToolResult(mcpResult, List.copyOf(texts), List.copyOf(media));
    }

    String text() {
      return String.join("\n", texts);
    }

    /** Returns one result for each text. */
    List<SettledToolResult> splitTexts() {
      return texts.stream()
          .map(it -> new SettledToolResult(mcpResult, List.of(it), media))
          .toList();
    }

    boolean failed() {
      return mcpResult.path("isError").asBoolean();
    }

    /** Returns the MCP result without Base64, which a model cannot read as text. */
    JsonNode asTextOnlyMcpResult() {
      ObjectNode copy = Json.object().setAll((ObjectNode) mcpResult);
      ArrayNode content = copy.putArray("content");
      texts.forEach(it -> content.addObject().put("type", "text").put("text", it));
      return copy;
    }
  }
}
