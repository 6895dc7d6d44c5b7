package io.signalbox.http.jobs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Prints;
import io.signalbox.protocol.job.JobWish;
import io.signalbox.protocol.job.Want;
import io.signalbox.protocol.model.Chat;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Identifies a model request so that it is recognized when a restarted process sends it again. The
 * digest omits everything that differs between two executions of an agent: call IDs, the current
 * time, and rounds in which the agent was asked to call again. All methods are pure.
 *
 * @param shown the most recent tool calls in the request
 */
public record Transcript(String print, List<JobWish.Seen> shown) {
  private static final int MOST_SHOWN = 256;
  private static final int BEGINNING = 300;
  private static final List<String> INCIDENTAL =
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
   * result.
   */
  private static final Pattern FAILURE =
      Pattern.compile(
          "(?i)^\\W*(type\\W+text\\W+text\\W+)?(an? )?(\\w*(error|exception)\\b(?![\"']:"
              + " ?(null|none|false))|(mcp|tool|function)\\b[^{]{0,80}\\b(failed|error)|failed)|\\btimed"
              + " out\\b|\\bconnection (error|failed|refused|reset|closed|lost)");

  public Transcript {
    shown = List.copyOf(shown);
  }

  /** Computes the fingerprint of a chat completion or embeddings request made at the given time. */
  public static Transcript of(ObjectNode request, Instant now) {
    ObjectNode essence = Json.object().<ObjectNode>setAll(request).remove(INCIDENTAL);
    ArrayNode lines = essence.putArray("messages");
    List<JsonNode> messages = request.path("messages").valueStream().toList();
    List<JobWish.Seen> shown = new ArrayList<>();
    Map<String, Deque<ObjectNode>> awaited = new HashMap<>();
    JsonNode prodded = NullNode.getInstance();
    boolean repeating = false;
    for (int i = 0; i < messages.size(); i++) {
      JsonNode message = messages.get(i);
      List<Want> wants = Want.in(message);
      if (wants.isEmpty()) {
        // Some frameworks repeat the same prompt after each round of calls.
        if (!isResult(message) && !(repeating && message.equals(prodded))) {
          lines.add(said(message, now));
          prodded = message;
          repeating = false;
        }
        continue;
      }
      Map<String, String> results =
          messages.subList(i + 1, messages.size()).stream()
              .takeWhile(Transcript::isResult)
              .collect(
                  Collectors.toMap(
                      it -> it.path("tool_call_id").asText(),
                      it -> Chat.text(it.path("content")),
                      (first, _) -> first));
      int before = lines.size();
      shown.addAll(round(wants, results, lines, awaited));
      repeating = lines.size() == before;
      if (!repeating) {
        lines.add(Chat.text(message.path("content")));
      }
    }
    return new Transcript(
        Prints.of(essence), shown.subList(Math.max(0, shown.size() - MOST_SHOWN), shown.size()));
  }

  /** Adds one round of tool calls. A late result is placed where its call was first made. */
  private static List<JobWish.Seen> round(
      List<Want> wants,
      Map<String, String> results,
      ArrayNode lines,
      Map<String, Deque<ObjectNode>> awaited) {
    List<JobWish.Seen> seen = new ArrayList<>();
    List<ObjectNode> open = new ArrayList<>();
    for (Want want : wants) {
      String print = want.print();
      String result = results.getOrDefault(want.id(), JobWish.NOT_YET);
      JobWish.Showing shows = showing(result);
      ObjectNode line =
          Optional.ofNullable(awaited.get(print))
              .map(Deque::poll)
              .orElseGet(() -> lines.addObject().put("call", print));
      if (shows == JobWish.Showing.NOTHING) {
        open.add(line.put("waited", line.path("waited").asInt() + 1));
      } else {
        line.put("result", result).remove("waited");
      }
      seen.add(
          new JobWish.Seen(
              want.id().substring(0, Math.min(want.id().length(), BEGINNING)), print, shows));
    }
    open.forEach(
        it -> awaited.computeIfAbsent(it.path("call").asText(), _ -> new ArrayDeque<>()).add(it));
    return seen;
  }

  private static JobWish.Showing showing(String result) {
    String beginning = result.substring(0, Math.min(result.length(), BEGINNING));
    return beginning.contains(JobWish.NOT_YET)
        ? JobWish.Showing.NOTHING
        : beginning.isBlank() || FAILURE.matcher(beginning).find()
            ? JobWish.Showing.FAILURE
            : JobWish.Showing.RESULT;
  }

  private static boolean isResult(JsonNode message) {
    return message.path("role").asText().equals("tool");
  }

  private static JsonNode said(JsonNode message, Instant now) {
    ObjectNode line =
        Json.object()
            .put("role", message.path("role").asText())
            .put("name", message.path("name").asText(""))
            .put("text", Present.without(Chat.text(message.path("content")), now));
    message
        .path("content")
        .valueStream()
        .filter(it -> !it.has("text"))
        .forEach(line.putArray("others")::add);
    return line;
  }
}
