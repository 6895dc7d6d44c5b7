package io.signalbox.sandbox.slack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxEffect;
import io.signalbox.sandbox.SandboxJournal;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Messages in channels. As in Slack, sending the same message twice creates two messages. */
final class SimulatedSlackMessages {
  static final String BOT = "U0SANDBOX";
  private static final String POSTED = "slack.message";
  private static final String UPDATED = "slack.update";
  private static final Map<String, String> CHANNELS =
      Map.of("compliance", "C0COMPLIANCE", "security", "C0SECURITY", "general", "C0GENERAL");

  private final SandboxJournal journal;

  SimulatedSlackMessages(SandboxJournal journal) {
    this.journal = journal;
  }

  SandboxResponse post(JsonNode arguments) {
    String requestedChannel = arguments.path("channel").asText();
    Optional<String> channel =
        channelById(requestedChannel).or(() -> channelByName(requestedChannel));
    if (channel.isEmpty()) {
      return SimulatedSlack.error("channel_not_found");
    }
    Optional<String> error = validate(arguments);
    if (error.isPresent()) {
      return SimulatedSlack.error(error.get());
    }
    String ts = timestamp();
    ObjectNode message = newMessage(arguments, ts);
    ObjectNode stored = SandboxJson.object().put("channel", channel.get()).put("ts", ts);
    stored.set("message", message);
    return success(channel.get(), ts, message).withEffect(new SandboxEffect(POSTED, stored));
  }

  SandboxResponse update(JsonNode arguments) {
    Optional<String> channel = channelById(arguments.path("channel").asText());
    if (channel.isEmpty()) {
      return SimulatedSlack.error("channel_not_found");
    }
    String ts = arguments.path("ts").asText();
    Optional<ObjectNode> before = messages(channel.get()).find(ts);
    if (before.isEmpty()) {
      return SimulatedSlack.error("message_not_found");
    }
    Optional<String> error = validate(arguments);
    if (error.isPresent()) {
      return SimulatedSlack.error(error.get());
    }
    ObjectNode message = newMessage(arguments, ts);
    if (!message.has("metadata") && before.get().has("metadata")) {
      message.set("metadata", before.get().path("metadata"));
    }
    message.putObject("edited").put("user", BOT).put("ts", timestamp());
    ObjectNode stored = SandboxJson.object().put("channel", channel.get()).put("ts", ts);
    stored.set("message", message);
    return success(channel.get(), ts, message).withEffect(new SandboxEffect(UPDATED, stored));
  }

  SandboxResponse history(JsonNode arguments) {
    Optional<String> channel = channelById(arguments.path("channel").asText());
    if (channel.isEmpty()) {
      return SimulatedSlack.error("channel_not_found");
    }
    boolean metadata = arguments.path("include_all_metadata").asBoolean(false);
    boolean inclusive = arguments.path("inclusive").asBoolean(false);
    String oldest = arguments.path("oldest").asText("0");
    int maxResults = Math.clamp(arguments.path("limit").asInt(100), 1, 999);
    ObjectNode body = SandboxJson.object().put("ok", true);
    ArrayNode list = body.putArray("messages");
    List<ObjectNode> found = new ArrayList<>();
    for (ObjectNode message : messages(channel.get()).all().reversed()) {
      int comparison = message.path("ts").asText().compareTo(oldest);
      if (comparison > 0 || (comparison == 0 && inclusive)) {
        found.add(metadata ? message : message.without("metadata"));
      }
    }
    found.stream().limit(maxResults).forEach(list::add);
    body.put("has_more", found.size() > maxResults).put("pin_count", 0);
    return SandboxResponse.json(200, body);
  }

  private record Channel(List<ObjectNode> all) {
    Optional<ObjectNode> find(String ts) {
      return all.stream().filter(message -> message.path("ts").asText().equals(ts)).findFirst();
    }
  }

  private Channel messages(String channel) {
    Map<String, ObjectNode> byTime = new LinkedHashMap<>();
    for (String kind : List.of(POSTED, UPDATED)) {
      journal.effects(kind).stream()
          .filter(effect -> effect.has("channel", channel))
          .forEach(
              effect ->
                  byTime.put(
                      effect.data().path("ts").asText(), effect.data().path("message").deepCopy()));
    }
    return new Channel(List.copyOf(byTime.values()));
  }

  private static Optional<String> validate(JsonNode arguments) {
    JsonNode blocks = arguments.path("blocks");
    if (!blocks.isMissingNode() && !blocks.isArray()) {
      return Optional.of("invalid_blocks_format");
    }
    for (JsonNode block : blocks) {
      if (!block.path("type").isTextual()) {
        return Optional.of("invalid_blocks");
      }
    }
    if (blocks.isEmpty() && arguments.path("text").asText().isBlank()) {
      return Optional.of("no_text");
    }
    JsonNode metadata = arguments.path("metadata");
    boolean invalidMetadata =
        !metadata.isMissingNode()
            && !(metadata.path("event_type").isTextual()
                && metadata.path("event_payload").isObject());
    return invalidMetadata ? Optional.of("invalid_metadata_format") : Optional.empty();
  }

  private static ObjectNode newMessage(JsonNode arguments, String ts) {
    ObjectNode message = SandboxJson.object().put("type", "message").put("user", BOT);
    message.put("ts", ts).put("bot_id", "B0SANDBOX").put("app_id", "A0SANDBOX");
    message.put("text", arguments.path("text").asText()).put("team", "T0SANDBOX");
    for (String field : List.of("blocks", "metadata", "thread_ts")) {
      if (arguments.has(field)) {
        message.set(field, arguments.path(field));
      }
    }
    return message;
  }

  private static SandboxResponse success(String channel, String ts, ObjectNode message) {
    ObjectNode body = SandboxJson.object().put("ok", true).put("channel", channel).put("ts", ts);
    body.put("text", message.path("text").asText()).set("message", message);
    return SandboxResponse.json(200, body);
  }

  private static Optional<String> channelById(String channel) {
    return CHANNELS.containsValue(channel) ? Optional.of(channel) : Optional.empty();
  }

  private static Optional<String> channelByName(String channel) {
    return Optional.ofNullable(CHANNELS.get(channel.replaceFirst("^#", "")));
  }

  /** Returns a message id in Slack's format: epoch seconds and a unique number. */
  private String timestamp() {
    return String.format(
        Locale.ROOT, "%d.%06d", Instant.now().getEpochSecond(), journal.effectCount() % 1_000_000);
  }
}
