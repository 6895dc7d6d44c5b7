package io.signalbox.bench.crews;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Simulates the model of every crew member and records the calls that arrive. In its turn, a member
 * acts and sends two messages to the next member. A member also acts on each message that it
 * receives.
 */
final class Members {
  static final String RING = "ring";
  static final int IN_RING = 100;
  static final int IN_CREW = 5;
  private static final Pattern WHO = Pattern.compile("You are m(\\d+)");
  private static final Pattern TOPIC = Pattern.compile("topic (\\S+);");
  private static final Pattern NOTE = Pattern.compile("From m\\d+: (note\\d)$");

  /** The idempotency keys received for each {@code RUN/MEMBER/ACTION}. */
  final Map<String, List<String>> acts = new ConcurrentHashMap<>();

  final Map<String, Integer> calls = new ConcurrentHashMap<>();

  /**
   * Counts repeated model calls whose response had already been acted on, and so had been
   * journalled.
   */
  final AtomicInteger paidAgain = new AtomicInteger();

  final AtomicInteger overtaking = new AtomicInteger();

  /** Ring members from this index on wait until it grows, so that the ring outlasts all kills. */
  final AtomicInteger open = new AtomicInteger();

  JsonNode think(JsonNode messages) {
    int member = Integer.parseInt(find(WHO, messages.at("/0/content").asText()).orElseThrow());
    String asked =
        messages
            .valueStream()
            .filter(it -> it.path("role").asText().equals("user"))
            .toList()
            .getLast()
            .path("content")
            .asText();
    String run = find(TOPIC, asked).orElseThrow();
    String what = run + "/" + member + "/" + find(NOTE, asked).orElse("turn");
    boolean second = messages.get(messages.size() - 1).path("role").asText().equals("tool");
    calls.merge(what + (second ? "/2" : "/1"), 1, Integer::sum);
    if (second
        ? asked.contains("done " + what)
            || (what.endsWith("note1") && acts.containsKey(what.replace("note1", "note2")))
        : acts.containsKey(what)) {
      paidAgain.incrementAndGet();
    }
    do {
      StandIn.think();
    } while (run.equals(RING) && member >= open.get());
    ObjectNode message = Json.object().put("role", "assistant");
    if (second) {
      return message.put("content", "done " + what);
    }
    call(message, "act", Map.of("what", what));
    if (what.endsWith("turn")) {
      Stream.of("note1", "note2")
          .forEach(
              it ->
                  call(
                      message,
                      "message_tell",
                      Map.of("to", "m" + (member + 1) % size(run), "message", it)));
    }
    return message;
  }

  static int size(String run) {
    return run.equals(RING) ? IN_RING : IN_CREW;
  }

  void act(String key, JsonNode body) {
    String what = body.path("what").asText();
    if (what.endsWith("note2") && !acts.containsKey(what.replace("note2", "note1"))) {
      overtaking.incrementAndGet();
    }
    acts.computeIfAbsent(what, _ -> new CopyOnWriteArrayList<>()).add(key);
  }

  private static void call(ObjectNode message, String tool, Map<String, String> arguments) {
    message
        .withArrayProperty("tool_calls")
        .addObject()
        .put("id", "call")
        .put("type", "function")
        .putObject("function")
        .put("name", tool)
        .put("arguments", Json.tree(arguments).toString());
  }

  private static Optional<String> find(Pattern pattern, String text) {
    return pattern.matcher(text).results().findFirst().map(it -> it.group(1));
  }
}
