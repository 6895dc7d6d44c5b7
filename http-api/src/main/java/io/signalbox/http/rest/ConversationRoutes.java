package io.signalbox.http.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.http.wire.Pages;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.conversation.Remark;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The routes through which people read, follow and write to the conversations of a run. */
record ConversationRoutes(Rooms rooms, Conversations conversations, Following following) {
  private static final String AT = "/v1/runs/{id}/conversations/{conversation}";

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.get(
            AT, call -> following.answer(call, place -> look(id(call), place, Pages.limit(call)))),
        Endpoint.post(AT, Endpoint.waiting(this::say)).needs("run:say"));
  }

  private static ConversationId id(Call call) {
    return new ConversationId(
        RunIds.seek(call), Names.seek("conversation", call.path("conversation")));
  }

  private boolean ended(ConversationId id) {
    return Patiently.get(rooms.runs().get(id.run())).status().ended();
  }

  private Following.Look look(ConversationId id, String place, int limit) {
    if (!place.matches("\\d{1,15}")) {
      throw Problem.invalid("The cursor must be a position in the conversation.")
          .withCode(ErrorCode.INVALID_CURSOR);
    }
    boolean ended =
        ended(
            id); // This is checked first, so that every entry written before the end is found
                 // below.
    List<Following.Event> events =
        conversations.after(id, Long.parseLong(place), limit).stream()
            .map(ConversationRoutes::event)
            .toList();
    return new Following.Look(
        events, events.isEmpty() ? place : events.getLast().id(), ended && events.isEmpty());
  }

  private static Following.Event event(Conversations.Entry entry) {
    ObjectNode it =
        Json.object()
            .put("position", entry.position())
            .put("at", entry.at().toString())
            .setAll(
                ((ObjectNode) Json.tree(entry.remark()))
                    .retain("key", "kind", "by", "to", "text", "data"));
    entry.remark().session().ifPresent(session -> it.put("session", session.session()));
    return new Following.Event(Long.toString(entry.position()), "remark", it);
  }

  private Answer say(Call call) {
    ConversationId id = id(call);
    Fields fields = Fields.of(call.json());
    String text = fields.need("text");
    Optional<String> to = fields.matching("to", Names.FORM, Names.RULE);
    fields.check();
    if (ended(id)) {
      throw Problem.conflict("The run has ended and accepts no more messages.")
          .withCode(ErrorCode.RUN_STATE_CONFLICT);
    }
    if (conversations.end(id) == 0) {
      throw Problem.notFound("The run has no conversation with this name.");
    }
    Remark remark =
        Remark.say(
            call.seed().orElseGet(() -> UUID.randomUUID().toString()),
            call.by().id(),
            to,
            text,
            text);
    return new Answer.Document(
        201, Json.object().put("position", conversations.append(id, remark, "").position()));
  }
}
