package io.signalbox.http.jobs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.codec.ClientRequests;
import io.signalbox.formats.passthrough.PassThroughEndpoint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobRequest;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.job.ResultExcerpt;
import io.signalbox.protocol.job.ToolResultNormalizer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Identifies a model request so that it is recognized when a restarted process sends it again. The
 * digest omits everything that differs between two executions of an agent: call IDs, the current
 * time, and rounds in which the agent was asked to call again. All methods are pure.
 *
 * @param formerDigest the digest that earlier releases computed, if it differs
 * @param recentCalls the most recent tool calls in the request
 */
public record ModelRequestFingerprint(
    String digest,
    Optional<String> formerDigest,
    List<JobRequest.TranscriptCall> recentCalls,
    JobRequest.Conversation conversation) {
  private static final int EXCERPT_LENGTH = 600;
  private static final int MAX_RECENT_CALLS = 256;
  private static final int PREFIX_LENGTH = 300;
  private static final List<String> IGNORED_FIELDS =
      List.of(
          "stream",
          "stream_options",
          "user",
          "metadata",
          "store",
          "prompt_cache_key",
          "safety_identifier");

  /**
   * Matches the phrases with which the gateway and agent frameworks report a call that produced no
   * result. The job uses this only for a text that is not a recorded result.
   */
  private static final Pattern FAILURE =
      Pattern.compile(
          "(?i)^\\W*(type\\W+text\\W+text\\W+)?(an? )?(\\w*(error|exception)\\b(?![\"']:"
              + " ?(null|none|false))|(mcp|tool|function)\\b[^{]{0,80}\\b(failed|error)|failed)|\\btimed"
              + " out\\b|\\bconnection (error|failed|refused|reset|closed|lost)");

  public ModelRequestFingerprint {
    recentCalls = List.copyOf(recentCalls);
  }

  /** Computes the fingerprint of a request in any API, made at the given time. */
  public static ModelRequestFingerprint of(ClientRequest request, Instant now) {
    try {
      ObjectNode chat = ClientRequests.asChat(request).without("encoding_format");
      // Two of these endpoints may get equal bodies.
      PassThroughEndpoint.of(request.api()).ifPresent(it -> chat.put("endpoint", it.path()));
      if (request.api() == ModelApi.RESPONSES) {
        ResponsesFingerprintForm.restore(chat, request.body());
      }
      return of(chat, now);
    } catch (RefusalException _) {
      // Only a provider of the same API understands this request, so it is taken as it is.
      ObjectNode whole = request.body().tree().remove(IGNORED_FIELDS).put("model", request.model());
      JobRequest.Conversation conversation =
          ConversationFingerprint.ofOpaque(whole.path(request.api().messagesField()));
      return withNormalizedResults(whole, whole.path("input"), "output", List.of(), conversation);
    }
  }

  /** Computes the fingerprint of a chat completion or embeddings request made at the given time. */
  public static ModelRequestFingerprint of(ObjectNode request, Instant now) {
    ObjectNode normalized = Json.object().<ObjectNode>setAll(request).remove(IGNORED_FIELDS);
    ArrayNode lines = normalized.putArray("messages");
    List<JsonNode> messages = request.path("messages").valueStream().toList();
    List<JobRequest.TranscriptCall> recentCalls = new ArrayList<>();
    Map<String, Deque<ObjectNode>> awaited = new HashMap<>();
    JsonNode lastPrompt = NullNode.getInstance();
    boolean repeating = false;
    List<ModelToolCall> lastRound = List.of();
    Map<String, String> lastResults = Map.of();
    for (int i = 0; i < messages.size(); i++) {
      JsonNode message = messages.get(i);
      List<ModelToolCall> toolCalls = ModelToolCall.fromMessage(message);
      if (toolCalls.isEmpty()) {
        // Some frameworks repeat the same prompt after each round of calls.
        if (!isToolResult(message) && !(repeating && message.equals(lastPrompt))) {
          lines.add(normalizeMessage(message, now));
          lastPrompt = message;
          repeating = false;
        }
        continue;
      }
      Map<String, String> results = new HashMap<>();
      for (int j = i + 1; j < messages.size() && isToolResult(messages.get(j)); j++) {
        JsonNode it = messages.get(j);
        results.putIfAbsent(it.path("tool_call_id").asText(), ChatFormat.text(it.path("content")));
      }
      int before = lines.size();
      recentCalls.addAll(addToolRound(toolCalls, results, lines, awaited));
      lastRound = toolCalls;
      lastResults = results;
      repeating = lines.size() == before;
      if (!repeating) {
        lines.add(ChatFormat.text(message.path("content")));
      }
    }
    addExcerpts(recentCalls, lastRound, lastResults);
    List<JobRequest.TranscriptCall> latest =
        recentCalls.subList(Math.max(0, recentCalls.size() - MAX_RECENT_CALLS), recentCalls.size());
    return withNormalizedResults(
        normalized, lines, "result", latest, ConversationFingerprint.of(messages, now));
  }

  /** The job compares the results of the last round with those that it has recorded. */
  private static void addExcerpts(
      List<JobRequest.TranscriptCall> calls,
      List<ModelToolCall> lastRound,
      Map<String, String> results) {
    int first = calls.size() - lastRound.size();
    for (int i = 0; i < lastRound.size(); i++) {
      JobRequest.TranscriptCall call = calls.get(first + i);
      Optional<String> excerpt =
          Optional.ofNullable(results.get(lastRound.get(i).id()))
              .map(it -> ResultExcerpt.of(it.replace(JobDelivery.REPEATED, ""), EXCERPT_LENGTH));
      var withExcerpt =
          new JobRequest.TranscriptCall(call.id(), call.print(), call.shows(), excerpt);
      calls.set(first + i, withExcerpt);
    }
  }

  /** Normalizes the tool results in a field of the request's items, and computes the digest. */
  private static ModelRequestFingerprint withNormalizedResults(
      ObjectNode request,
      JsonNode items,
      String field,
      List<JobRequest.TranscriptCall> calls,
      JobRequest.Conversation conversation) {
    Optional<String> former = Optional.empty();
    for (JsonNode item : items) {
      String result = item.path(field).textValue();
      String normalized = result == null ? null : ToolResultNormalizer.normalize(result);
      if (!Objects.equals(result, normalized)) {
        former = former.or(() -> Optional.of(JsonDigest.of(request)));
        ((ObjectNode) item).put(field, normalized);
      }
    }
    return new ModelRequestFingerprint(JsonDigest.of(request), former, calls, conversation);
  }

  /** Adds one round of tool calls. A late result is placed where its call was first made. */
  private static List<JobRequest.TranscriptCall> addToolRound(
      List<ModelToolCall> toolCalls,
      Map<String, String> results,
      ArrayNode lines,
      Map<String, Deque<ObjectNode>> awaited) {
    List<JobRequest.TranscriptCall> seen = new ArrayList<>();
    List<ObjectNode> pending = new ArrayList<>();
    for (ModelToolCall toolCall : toolCalls) {
      String digest = toolCall.digest();
      String result = results.getOrDefault(toolCall.id(), JobRequest.NOT_YET);
      JobRequest.TranscriptResult resultKind = classifyResult(result);
      Optional<ObjectNode> waiting = Optional.ofNullable(awaited.get(digest)).map(Deque::poll);
      ObjectNode line = waiting.orElseGet(() -> lines.addObject().put("call", digest));
      if (resultKind == JobRequest.TranscriptResult.NOTHING) {
        pending.add(line.put("waited", line.path("waited").asInt() + 1));
      } else {
        line.put("result", result).remove("waited");
      }
      String prefix = toolCall.id().substring(0, Math.min(toolCall.id().length(), PREFIX_LENGTH));
      seen.add(new JobRequest.TranscriptCall(prefix, digest, resultKind, Optional.empty()));
    }
    pending.forEach(
        it -> awaited.computeIfAbsent(it.path("call").asText(), _ -> new ArrayDeque<>()).add(it));
    return seen;
  }

  private static JobRequest.TranscriptResult classifyResult(String result) {
    String prefix = result.substring(0, Math.min(result.length(), PREFIX_LENGTH));
    return prefix.contains(JobRequest.NOT_YET)
        ? JobRequest.TranscriptResult.NOTHING
        : prefix.isBlank() || FAILURE.matcher(prefix).find()
            ? JobRequest.TranscriptResult.FAILURE
            : JobRequest.TranscriptResult.RESULT;
  }

  private static boolean isToolResult(JsonNode message) {
    return message.path("role").asText().equals("tool");
  }

  private static JsonNode normalizeMessage(JsonNode message, Instant now) {
    ObjectNode line =
        Json.object()
            .put("role", message.path("role").asText())
            .put("name", message.path("name").asText(""))
            .put("text", CurrentTimeMasker.mask(ChatFormat.text(message.path("content")), now));
    var media = message.path("content").valueStream().filter(it -> !it.has("text"));
    media.forEach(line.putArray("others")::add);
    return line;
  }

  /**
   * Gives a translated Responses request the spelling from which earlier releases computed its
   * digest, so that a job that began under one of them still recognizes its requests.
   */
  private static final class ResponsesFingerprintForm {
    private static final Set<String> SYSTEM_ROLES = Set.of("system", "developer");

    /** Changes {@code chat}, which is the translation of {@code original}. */
    static void restore(ObjectNode chat, RawJson original) {
      if (chat.has("max_tokens")) {
        chat.set("max_completion_tokens", chat.remove("max_tokens"));
      }
      var tools = original.field("tools").valueStream();
      var lenient = tools.filter(it -> it.path("strict").equals(BooleanNode.FALSE));
      Set<JsonNode> notStrict = lenient.map(it -> it.path("name")).collect(Collectors.toSet());
      for (JsonNode tool : chat.path("tools")) {
        if (tool.get("function") instanceof ObjectNode it && notStrict.contains(it.path("name"))) {
          it.put("strict", false);
        }
      }
      var items = original.elements("input").stream().map(original::parse);
      List<JsonNode> leading = items.takeWhile(ResponsesFingerprintForm::isSystem).toList();
      if (!leading.isEmpty()) {
        separateSystemMessages(chat, original.field("instructions"), leading);
      }
    }

    /** The translation joins the instructions and the leading system messages into one. */
    private static void separateSystemMessages(
        ObjectNode chat, JsonNode instructions, List<JsonNode> leading) {
      var all = chat.path("messages").valueStream();
      List<JsonNode> rest = all.dropWhile(ResponsesFingerprintForm::isSystem).toList();
      ArrayNode messages = chat.putArray("messages");
      if (instructions.isTextual()) {
        messages.addObject().put("role", "system").set("content", instructions);
      }
      for (JsonNode it : leading) {
        String content = ChatFormat.text(it.path("content"));
        messages.addObject().put("role", it.path("role").asText()).put("content", content);
      }
      messages.addAll(rest);
    }

    private static boolean isSystem(JsonNode message) {
      return SYSTEM_ROLES.contains(message.path("role").asText());
    }
  }
}
