package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.guard.watch.Watch;
import io.signalbox.agents.guard.watch.Withheld;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand.Converse;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.guard.Guarded;
import io.signalbox.protocol.guard.Guarded.Verdict;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.guard.Stage;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Applies guardrails to a session's incoming messages and to the model's replies before they are
 * accepted.
 */
final class GuardedTalk {

  private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();

  private final Watch watch;
  private final Blobs blobs;

  GuardedTalk(Watch watch, Blobs blobs) {
    this.watch = watch;
    this.blobs = blobs;
  }

  /**
   * The result of checking a message.
   *
   * @param message the message as the session may accept it; empty if it is rejected
   * @param told the command to send to the message's run immediately
   */
  record Heard(Optional<Converse> message, Optional<RunCommand> told) {}

  static boolean watched(Converse message) {
    return message.guards().map(it -> it.watch(Stage.INPUT)).orElse(false);
  }

  /** Checks the message and its data together. */
  CompletableFuture<Heard> hear(Converse message) {
    return CompletableFuture.supplyAsync(() -> heard(message), THREADS);
  }

  private Heard heard(Converse message) {
    Guards guards = message.guards().orElseThrow();
    String tenant = message.run().tenant();
    // Large values arrive as blob references and are checked like all others.
    Converse whole = Patiently.get(blobs.checkOut(tenant, message));
    ObjectNode content = Json.object();
    content.set("message", words(whole));
    content.set("data", whole.data());
    var seen = watch.look(message.run(), Stage.INPUT, guards, content);
    if (!seen.passed()) {
      var refused = Withheld.because(seen.guarded(), seen.why());
      return new Heard(
          Optional.empty(),
          Optional.of(
              new RunCommand.Performed(message.key(), message.attempt(), refused, seen.guarded())));
    }
    JsonNode goesOn = seen.content();
    Optional<RunCommand> noticed =
        seen.guarded().map(it -> new RunCommand.Noticed(message.key(), it));
    return new Heard(
        Optional.of(
            goesOn == content
                ? message
                : Patiently.get(
                    blobs.checkIn(
                        tenant,
                        message.looked(goesOn.path("message").asText(), goesOn.path("data"))))),
        noticed);
  }

  private static JsonNode words(Converse whole) {
    return whole
        .claimed()
        .map(it -> it.isTextual() ? it : TextNode.valueOf(it.toString()))
        .orElseGet(() -> TextNode.valueOf(whole.message()));
  }

  /** Returns whether a person must approve this reply first. */
  static boolean held(JsonNode result) {
    return found(result.path("metadata")).filter(it -> it.verdict() == Verdict.HELD).isPresent();
  }

  /**
   * Returns the model's answer after the output guardrails. Cancelling the result cancels the model
   * call.
   */
  CompletableFuture<ModelAnswer> listening(
      Exchange exchange, CompletableFuture<ModelAnswer> answer) {
    if (exchange.received().guards().filter(it -> it.watch(Stage.OUTPUT)).isEmpty()) {
      return answer;
    }
    CompletableFuture<ModelAnswer> looked =
        answer.thenApplyAsync(it -> said(exchange, it), THREADS);
    var _ =
        looked.whenComplete(
            (_, _) -> {
              if (looked.isCancelled()) {
                answer.cancel(false);
              }
            });
    return looked;
  }

  /** Checks a model's final text and adds the findings to its metadata. */
  private ModelAnswer said(Exchange exchange, ModelAnswer answer) {
    Optional<Guards> guards = exchange.received().guards().filter(it -> it.watch(Stage.OUTPUT));
    if (guards.isEmpty() || !(answer instanceof ModelAnswer.Text text)) {
      return answer;
    }
    var content = Json.object().put("message", text.content());
    var seen = watch.look(exchange.received().run(), Stage.OUTPUT, guards.get(), content);
    if (seen.guarded().isEmpty()) {
      return answer;
    }
    Guarded guarded = seen.guarded().get();
    ObjectNode metadata =
        text.metadata() instanceof ObjectNode object ? object.deepCopy() : Json.object();
    metadata.set("guarded", Json.tree(guarded));
    if (guarded.verdict() == Verdict.BLOCKED) {
      metadata.put("withheld", seen.why());
      return new ModelAnswer.Text("", metadata, text.usage());
    }
    return new ModelAnswer.Text(seen.content().path("message").asText(), metadata, text.usage());
  }

  /** Returns the outcome of a reply that a guardrail withheld. */
  static Optional<Outcome> withheld(ModelAnswer.Text text) {
    return Optional.of(text.metadata().path("withheld"))
        .filter(JsonNode::isTextual)
        .map(why -> Withheld.because(found(text.metadata()), why.textValue()));
  }

  /**
   * Describes a model's refusal. Its text is omitted if a person would have to approve it first.
   */
  static String declined(ModelAnswer.Text text) {
    boolean held = found(text.metadata()).filter(it -> it.verdict() == Verdict.HELD).isPresent();
    return "the model declined: " + (held ? "(held back by a guardrail)" : text.content());
  }

  /**
   * Returns the command that reports a reply to its run, with the findings if the reply is held.
   */
  static RunCommand answer(SessionEffect.Answer answer) {
    Optional<Guarded> held =
        answer.outcome() instanceof Outcome.Succeeded done
            ? found(done.result().path("metadata")).filter(it -> it.verdict() == Verdict.HELD)
            : Optional.empty();
    return new RunCommand.Performed(answer.key(), answer.attempt(), answer.outcome(), held);
  }

  /**
   * Returns the command that reports a reply's findings immediately. The findings of a held reply
   * are sent with the reply instead.
   */
  static Optional<RunCommand> noticed(String key, ModelAnswer answer) {
    return answer instanceof ModelAnswer.Text text
        ? found(text.metadata())
            .filter(it -> it.verdict() != Verdict.HELD)
            .map(it -> new RunCommand.Noticed(key, it))
        : Optional.empty();
  }

  private static Optional<Guarded> found(JsonNode metadata) {
    JsonNode found = metadata.path("guarded");
    return found.isObject()
        ? Optional.of(Json.MAPPER.convertValue(found, Guarded.class))
        : Optional.empty();
  }
}
