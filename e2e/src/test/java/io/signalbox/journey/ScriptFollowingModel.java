package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A model that requests the calls that its prompt lists, whatever became of the earlier ones. It
 * copies the values as it reads them, so it passes on the pseudonyms of a redacted prompt.
 */
final class ScriptFollowingModel {
  private static final Pattern CALL =
      Pattern.compile("\\(step (\\d+): (\\w+) order (\\w+) amount (\\d+) for (\\S+) \\)");

  /** One call of a tool. */
  record Call(String tool, String order, int amount, String email) {
    Call to(String address) {
      return new Call(tool, order, amount, address);
    }

    ObjectNode arguments() {
      return Json.object().put("order", order).put("amount", amount).put("email", email);
    }
  }

  private ScriptFollowingModel() {}

  /** Returns the user's message that makes the model give these replies. */
  static String prompt(List<List<Call>> replies) {
    StringBuilder prompt = new StringBuilder("Please do this for me.");
    for (int step = 0; step < replies.size(); step++) {
      for (Call it : replies.get(step)) {
        prompt.append(
            " (step %d: %s order %s amount %d for %s )"
                .formatted(step, it.tool(), it.order(), it.amount(), it.email()));
      }
    }
    return prompt.toString();
  }

  /** Gives the next reply. A request that offers no tools gets all replies at once, as JSON. */
  static RecordingService.Said answer(RecordingService.Received received) throws IOException {
    JsonNode request = Json.MAPPER.readTree(received.body());
    List<List<Call>> replies = parse(request.path("messages"));
    ObjectNode message = Json.object().put("role", "assistant");
    int step =
        (int)
            request.findValuesAsText("role").stream().filter(it -> it.equals("assistant")).count();
    if (!request.has("tools")) {
      message.put("content", Json.tree(replies).toString());
    } else if (step >= replies.size()) {
      message.put("content", "Done.");
    } else {
      ArrayNode calls = message.putArray("tool_calls");
      for (Call call : replies.get(step)) {
        String id = "call_%d_%d".formatted(step, calls.size());
        calls
            .addObject()
            .put("id", id)
            .put("type", "function")
            .putObject("function")
            .put("name", call.tool())
            .put("arguments", call.arguments().toString());
      }
    }
    return StubOpenAiModel.message(message.toString());
  }

  private static List<List<Call>> parse(JsonNode messages) {
    Map<Integer, List<Call>> replies = new TreeMap<>();
    for (JsonNode message : messages) {
      Matcher it = CALL.matcher(message.path("content").toString());
      while (it.find()) {
        replies
            .computeIfAbsent(Integer.parseInt(it.group(1)), _ -> new ArrayList<>())
            .add(new Call(it.group(2), it.group(3), Integer.parseInt(it.group(4)), it.group(5)));
      }
      if (!replies.isEmpty()) {
        break;
      }
    }
    return List.copyOf(replies.values());
  }
}
