package io.signalbox.agents.commons;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.memory.Memories;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.OwnTools;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Executes the conversation and memory tools. Each call takes effect once per idempotency key. The
 * run has already added scopes and trust to the arguments.
 */
public record OwnHand(Commons commons) implements Hand {
  @Override
  public Outcome send(Perform order) throws Setback {
    try {
      return new Outcome.Succeeded(result(order, order.arguments()), Usage.NONE);
    } catch (Refusing e) {
      throw e.refusal() instanceof Refusal.TooBusy
          ? Setback.unknown(e.refusal().detail())
          : Setback.invalid(e.refusal().detail());
    }
  }

  private JsonNode result(Perform order, JsonNode with) {
    var conversation = new ConversationId(order.run(), with.path("conversation").asText());
    List<MemoryScope> scopes =
        with.path("scopes")
            .valueStream()
            .map(it -> new MemoryScope(order.run().tenant(), it.asText()))
            .toList();
    return switch (order.tool().orElseThrow().name()) {
      case OwnTools.SAY -> say(conversation, order.key(), with);
      case OwnTools.READ ->
          read(
              conversation,
              with.has("position")
                  ? with.get("position").asLong()
                  : commons.conversations().end(conversation));
      case OwnTools.SEARCH ->
          Json.object()
              .set(
                  "items",
                  Json.tree(
                      commons
                          .memories()
                          .search(
                              scopes,
                              new Memories.Query(
                                  with.path("query").asText(),
                                  with.path("limit").asInt(5),
                                  with.path("recency").asDouble()))));
      case OwnTools.ADD -> add(scopes.getFirst(), order, with);
      default ->
          throw Refusing.invalid(
              "This tool is for agents alone. A workflow or job cannot call it.");
    };
  }

  private JsonNode say(ConversationId id, String key, JsonNode with) {
    Remark remark =
        Remark.say(
            key,
            with.path("by").asText(),
            text(with, "to"),
            with.path("text").asText(),
            with.path("vouched").asText());
    return Json.object()
        .put("by", remark.by())
        .put("position", commons.conversations().append(id, remark, "").position())
        .set(
            "mentions",
            Json.tree(
                remark.mentions(
                    with.path("mentions").valueStream().map(JsonNode::asText).toList())));
  }

  private JsonNode read(ConversationId id, long position) {
    Remark remark =
        commons.conversations().after(id, Math.max(0, position - 1), 1).stream()
            .filter(it -> it.position() == position)
            .findFirst()
            .orElseThrow(
                () ->
                    Refusing.missing(
                        "The conversation has no message at position " + position + "."))
            .remark();
    ObjectNode result =
        Json.object()
            .put("by", remark.by())
            .put("position", position)
            .put("message", remark.text());
    remark.data().ifPresent(it -> result.set("data", it));
    return result;
  }

  private JsonNode add(MemoryScope scope, Perform order, JsonNode with) {
    Note note =
        new Note(
            with.path("text").asText(),
            with.path("by").asText(),
            with.path("trust").asText(),
            Instant.now(),
            Optional.empty(),
            text(with, "about"),
            with.path("importance").asDouble(Note.USUAL),
            Note.from(order.run(), order.key()));
    var adding =
        new Memories.Adding(
            order.key(),
            note,
            Optional.ofNullable(with.get("supersedes")).map(JsonNode::asLong),
            Optional.ofNullable(with.get("keepDays")).map(it -> Duration.ofDays(it.asLong())));
    return Json.object()
        .put("scope", scope.name())
        .put("id", commons.memories().add(scope, List.of(adding)).getFirst())
        .put("trust", note.trust());
  }

  private static Optional<String> text(JsonNode with, String name) {
    return Optional.ofNullable(with.path(name).textValue());
  }
}
