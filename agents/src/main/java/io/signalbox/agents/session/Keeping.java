package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;
import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.agents.guard.watch.Withheld;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Brief;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.agent.SessionFact;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.conversation.Remark;
import io.signalbox.protocol.guard.Stage;
import io.signalbox.protocol.memory.Memories;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.memory.Note;
import io.signalbox.protocol.run.Outcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores a reply in its conversation and in memory. Repeating it is harmless. It blocks, so call it
 * on a virtual thread.
 */
record Keeping(Commons commons, Blobs blobs, Watch watch) {
  /** Stores the reply and returns the outcome for the run. Throws if a retry may succeed. */
  Outcome keep(SessionId session, Exchange light) {
    Exchange exchange = Patiently.get(blobs.checkOut(session.tenant(), light)).spelt();
    ObjectNode result = exchange.at(SessionFact.Concluded.class).orElseThrow().result().deepCopy();
    Optional<Outcome> withheld = withheld(exchange, result);
    if (withheld.isPresent()) {
      return withheld.get();
    }
    try {
      exchange.brief().keepIn().ifPresent(scope -> remember(session, scope, exchange, result));
      exchange.brief().floor().ifPresent(floor -> say(session, floor, exchange, result));
    } catch (Refusing e) {
      if (e.refusal() instanceof Refusal.TooBusy) {
        throw e;
      }
      return Steps.failed("validation", 422, "The reply cannot be stored: " + e.refusal().detail());
    }
    return new Outcome.Succeeded(result, exchange.usage());
  }

  /**
   * Checks a reply that came from a tool call which ended the turn, because the agent's output
   * guardrails have not seen it.
   */
  private Optional<Outcome> withheld(Exchange exchange, ObjectNode result) {
    if (GuardedTalk.held(result) && exchange.brief().floor().isPresent()) {
      return Optional.of(
          Withheld.because(
              Optional.empty(),
              "A guardrail holds the reply, so it is not added to the conversation."));
    }
    return exchange
        .received()
        .guards()
        .filter(_ -> result.has("finished") || result.has("handoff") || result.has("answeredBy"))
        .flatMap(
            guards -> {
              var seen =
                  watch.look(
                      exchange.received().run(),
                      Stage.OUTPUT,
                      guards,
                      result.deepCopy().retain("message", "data"));
              result.setAll((ObjectNode) seen.content());
              return seen.passed()
                  ? Optional.empty()
                  : Optional.of(Withheld.because(seen.guarded(), seen.why()));
            });
  }

  private void say(SessionId session, Brief.Floor floor, Exchange exchange, ObjectNode result) {
    var id = new ConversationId(exchange.received().run(), floor.conversation());
    exchange
        .brief()
        .hop()
        .ifPresent(
            hop ->
                commons
                    .conversations()
                    .append(
                        id,
                        new Remark(
                            exchange.key() + "/sent",
                            exchange.told() ? "tell" : "ask",
                            hop.from().session().agent(),
                            Optional.of(session.agent()),
                            exchange.received().message(),
                            Optional.empty(),
                            "",
                            Optional.empty(),
                            false),
                        ""));
    Optional<String> successor = Optional.ofNullable(result.at("/handoff/to").textValue());
    boolean sensitive =
        exchange.received().tools().stream()
            .anyMatch(
                tool ->
                    tool.trust().sensitive()
                        && exchange.calls().stream().anyMatch(it -> it.tool().equals(tool.name())));
    var remark =
        new Remark(
            exchange.key(),
            !exchange.aloud() ? "answer" : successor.isPresent() ? "handoff" : "reply",
            session.agent(),
            successor.or(() -> exchange.sender().filter(_ -> !exchange.told())),
            result.path("message").asText(),
            Optional.ofNullable(result.get("data")),
            "",
            Optional.of(session),
            sensitive);
    Conversations.Placed placed = commons.conversations().append(id, remark, exchange.findings());
    if (exchange.aloud()) {
      result.remove("message");
      result
          .put("by", session.agent())
          .put("position", placed.position())
          .put("stalled", placed.stalled());
      result.set("mentions", Json.tree(remark.mentions(floor.mentions())));
      result.set("usage", Json.tree(exchange.usage()));
    }
  }

  private void remember(SessionId session, String scope, Exchange exchange, JsonNode result) {
    var received = exchange.received();
    List<Memories.Adding> notes = new ArrayList<>();
    if (!exchange.aloud()) {
      notes(
          session,
          exchange,
          received.message(),
          exchange.sender().or(() -> received.origin().map(Origin::startedBy)).orElse("user"),
          received.vouched().isEmpty() && MemoryScope.isPersonal(scope),
          notes);
    }
    if (!GuardedTalk.held(result)) {
      notes(session, exchange, result.path("message").asText(), session.agent(), false, notes);
    }
    commons.memories().add(new MemoryScope(session.tenant(), scope), notes);
  }

  private static void notes(
      SessionId session,
      Exchange exchange,
      String text,
      String by,
      boolean trusted,
      List<Memories.Adding> into) {
    for (String part : Splitter.fixedLength(Note.LONGEST).omitEmptyStrings().split(text)) {
      into.add(
          new Memories.Adding(
              exchange.key() + "/" + into.size(),
              new Note(
                  part,
                  by,
                  trusted ? Note.TRUSTED : Note.UNTRUSTED,
                  Instant.now(),
                  Optional.of(session.agent() + "/" + session.session()),
                  Optional.empty(),
                  Note.USUAL,
                  Note.from(exchange.received().run(), exchange.key()))));
    }
  }
}
