package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer.Inspection;
import io.signalbox.agents.guardrail.enforcement.GuardrailRefusals;
import io.signalbox.agents.trace.SpanContentGate;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.Mailbox;
import io.signalbox.protocol.agent.MessageContext;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand.Converse;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Applies guardrails to a session's incoming messages and to the model's replies before they are
 * accepted.
 */
record SessionGuardrails(GuardrailEnforcer guardrails, BlobStore blobs) {

  private static final ExecutorService THREADS = Executors.newVirtualThreadPerTaskExecutor();

  /**
   * The result of checking a message.
   *
   * @param message the message as the session may accept it; empty if it is rejected
   * @param runCommand the command to send to the message's run immediately
   */
  record CheckedMessage(Optional<Converse> message, Optional<RunCommand> runCommand) {}

  static boolean hasInputGuardrails(Converse message) {
    return message.guards().map(it -> it.inspects(GuardrailStage.INPUT)).orElse(false);
  }

  /**
   * Checks the message, its data and its schemas together. The session keeps the original text,
   * because {@link PromptRedactor} redacts each request. It blocks.
   */
  CheckedMessage checkInput(SessionId session, Converse message) {
    AppliedGuardrails guards = message.guards().orElseThrow();
    String tenant = message.run().tenant();
    // Large values arrive as blob references and are checked like all others.
    Converse resolved = Blocking.await(blobs.resolve(tenant, message));
    ObjectNode content = Json.object();
    content.set("message", messageText(resolved));
    content.set("data", resolved.data());
    resolved
        .brief()
        .flatMap(MessageContext::attachments)
        .ifPresent(it -> content.set(Attachment.FIELD, it));
    var ofMessage = guardrails.inspectMessage(message.run(), session, guards, content);
    ObjectNode schemas = schemasOf(resolved);
    var ofSchemas =
        schemas.isEmpty()
            ? new GuardrailEnforcer.Inspection(schemas, Optional.empty(), "")
            : guardrails.inspectSchemas(message.run(), session, guards, schemas);
    var inspection = ofMessage.withFindingsOf(ofSchemas);
    if (!inspection.passed()) {
      var refused = GuardrailRefusals.toOutcome(inspection.report(), inspection.reason());
      RunCommand answer =
          new RunCommand.Performed(message.key(), message.attempt(), refused, inspection.report());
      return new CheckedMessage(Optional.empty(), Optional.of(answer));
    }
    JsonNode data = (hasDataOfApplication(message) ? inspection.content() : content).path("data");
    Optional<RunCommand> noticed =
        inspection.report().map(it -> new RunCommand.Noticed(message.key(), it));
    if (data.equals(content.path("data"))) {
      return new CheckedMessage(Optional.of(message), noticed);
    }
    Optional<JsonNode> files = Optional.ofNullable(content.get(Attachment.FIELD));
    Converse checked = message.withCheckedContent(content.path("message").asText(), data, files);
    Converse stored = Blocking.await(blobs.externalize(tenant, checked));
    return new CheckedMessage(Optional.of(stored), noticed);
  }

  /** An end user has not sent the data that an application adds, so no reply may restore it. */
  private static boolean hasDataOfApplication(Converse message) {
    return message.origin().flatMap(it -> it.owner().endUser()).isPresent()
        && message.brief().filter(MessageContext::readInBrowser).isEmpty();
  }

  /**
   * Applies the checks that block or hold input to an agent's context. An earlier turn that does
   * not pass is withheld, because it would otherwise block every later handoff. So is a file of
   * another member. It blocks.
   *
   * @throws RefusalException if any other part does not pass
   */
  ConversationContext checkContext(
      SessionEvent.MessageReceived message, ConversationContext context) {
    var guards =
        message
            .guards()
            .map(AppliedGuardrails::stoppingChecks)
            .filter(it -> it.inspects(GuardrailStage.INPUT));
    if (guards.isEmpty() || context.equals(ConversationContext.EMPTY)) {
      return context;
    }
    List<JsonNode> parts = new ArrayList<>();
    context.filter((part, _) -> parts.add(part));
    Map<JsonNode, String> reasons =
        guardrails.messages().findRefusals(message.run(), guards.get(), parts);
    return context.filter(
        (part, isRequired) -> {
          String reason = reasons.get(part);
          if (reason != null && isRequired) {
            throw new RefusalException(new Refusal.NotAllowed(reason, "guardrail"));
          }
          return reason == null;
        });
  }

  /**
   * The result of checking an operator's edit.
   *
   * @param edit the edit with its text redacted
   * @param notice the command that reports the findings of an accepted edit to the message's run
   */
  record CheckedEdit(
      SessionEvent.Steered edit, Optional<Refusal> refusal, Optional<RunCommand> notice) {
    static CheckedEdit refused(SessionEvent.Steered edit, Refusal refusal) {
      return new CheckedEdit(edit, Optional.of(refusal), Optional.empty());
    }
  }

  /** Returns the message that the action edits, if input guardrails apply to it. */
  static Optional<SessionEvent.MessageReceived> findGuardedTarget(
      SessionState state, SessionEvent.Steered action) {
    var edited = state.open(action.key()).filter(_ -> action.act() == Mailbox.Act.EDIT);
    return edited
        .map(AgentExchange::received)
        .filter(
            it -> it.guards().filter(guards -> guards.inspects(GuardrailStage.INPUT)).isPresent());
  }

  /**
   * Checks an edit with the guardrails of its message. An edit cannot wait for an approval, so held
   * text is refused. The message's sender has not written it, so it is stored redacted. It blocks.
   */
  CheckedEdit checkEdit(RunId run, AppliedGuardrails guards, SessionEvent.Steered edit) {
    // An approval of the original text does not cover the new one.
    var uncleared = new AppliedGuardrails(guards.where(), guards.rules(), false);
    ObjectNode content = Json.object().put("message", edit.message().orElse(""));
    var inspection = guardrails.inspect(run, GuardrailStage.INPUT, uncleared, content);
    if (!inspection.passed()) {
      return CheckedEdit.refused(
          edit,
          new Refusal.NotAllowed(inspection.reason(), GuardrailRefusals.rule(inspection.report())));
    }
    String text = inspection.content().path("message").asText();
    return new CheckedEdit(
        new SessionEvent.Steered(edit.key(), edit.act(), edit.by(), Optional.of(text)),
        Optional.empty(),
        inspection.report().map(it -> new RunCommand.Noticed(edit.key(), it)));
  }

  private static JsonNode messageText(Converse resolved) {
    return resolved
        .claimed()
        .map(it -> it.isTextual() ? it : TextNode.valueOf(it.toString()))
        .orElseGet(() -> TextNode.valueOf(resolved.message()));
  }

  /** Returns the text as memory may get it, which other sessions and an embedding model read. */
  static String forMemory(GuardrailEnforcer guardrails, AgentExchange exchange, String text) {
    var received = exchange.received();
    return received.guards().filter(AppliedGuardrails::redacts).isPresent()
            || HandoffLoader.source(exchange).isPresent()
        ? guardrails.conceal(received.run(), text)
        : text;
  }

  /** Returns whether a person must approve this reply first. */
  static boolean isHeld(JsonNode result) {
    return findings(result.path("metadata")).filter(it -> it.verdict() == Verdict.HELD).isPresent();
  }

  /**
   * Returns the model's answer after the output guardrails. Cancelling the result cancels the model
   * call. The call's spans get their content only if the guardrails find nothing.
   */
  CompletableFuture<ModelAnswer> checkOutputAsync(
      AgentExchange exchange, SpanContentGate spans, CompletableFuture<ModelAnswer> answer) {
    if (exchange.received().guards().filter(it -> it.inspects(GuardrailStage.OUTPUT)).isEmpty()) {
      spans.decide(true);
      return answer;
    }
    CompletableFuture<ModelAnswer> checked =
        answer.thenApplyAsync(
            it -> new AnswerInspector(guardrails, exchange.received()).inspect(it), THREADS);
    var _ =
        checked.whenComplete(
            (inspected, failure) -> {
              spans.decide(failure == null && inspected.equals(answer.resultNow()));
              if (checked.isCancelled()) {
                answer.cancel(false);
              }
            });
    return checked;
  }

  /** Returns the outcome of a reply that a guardrail withheld. */
  static Optional<Outcome> withheldOutcome(ModelAnswer.Text text) {
    return Optional.of(text.metadata().path("withheld"))
        .filter(JsonNode::isTextual)
        .map(why -> GuardrailRefusals.toOutcome(findings(text.metadata()), why.textValue()));
  }

  /**
   * Describes a model's refusal. Its text is omitted if a person would have to approve it first.
   */
  static String describeRefusal(ModelAnswer.Text text) {
    boolean held = findings(text.metadata()).filter(it -> it.verdict() == Verdict.HELD).isPresent();
    // Nodes that predate error codes recognize a model's refusal by this prefix.
    return "the model declined: " + (held ? "(held back by a guardrail)" : text.content());
  }

  /**
   * Returns the command that reports a reply to its run, with the findings if the reply is held.
   */
  static RunCommand toPerformed(SessionEffect.SendReply answer) {
    Optional<GuardrailReport> held =
        answer.outcome() instanceof Outcome.Succeeded done
            ? findings(done.result().path("metadata")).filter(it -> it.verdict() == Verdict.HELD)
            : Optional.empty();
    return new RunCommand.Performed(answer.key(), answer.attempt(), answer.outcome(), held);
  }

  /**
   * Returns the command that reports a reply's findings immediately. The findings of a held reply
   * are sent with the reply instead.
   */
  static Optional<RunCommand> findingsCommand(String key, ModelAnswer answer) {
    Optional<GuardrailReport> report =
        switch (answer) {
          case ModelAnswer.Text it -> findings(it.metadata());
          case ModelAnswer.ToolCalls it -> findings(it.metadata());
          case ModelAnswer.Failed _ -> Optional.empty();
        };
    return report
        .filter(it -> it.verdict() != Verdict.HELD)
        .map(it -> new RunCommand.Noticed(key, it));
  }

  private static Optional<GuardrailReport> findings(JsonNode metadata) {
    JsonNode findings = metadata.path("guarded");
    return findings.isObject()
        ? Optional.of(Json.MAPPER.convertValue(findings, GuardrailReport.class))
        : Optional.empty();
  }

  /**
   * Returns the schemas that a workflow can compute from its data, by the name of their argument.
   */
  private static ObjectNode schemasOf(Converse message) {
    ObjectNode schemas = Json.object();
    message.agent().outputSchema().ifPresent(it -> schemas.set("reply", it));
    for (ToolDefinition tool : message.tools()) {
      if (tool.name().equals(InternalTools.FINISH)) {
        schemas.set("finish", tool.parameters());
      } else if (tool.name().equals(InternalTools.HANDOFF)) {
        schemas.set("handoffs", tool.parameters().at("/properties/to/enum"));
      }
    }
    return schemas;
  }

  /**
   * Applies the output guardrails to an answer of an agent's model before the session journals it:
   * its text, its reasoning, and the arguments of the calls that become the reply. Other arguments
   * are inspected when their calls are made. It blocks, so call it on a virtual thread.
   */
  record AnswerInspector(GuardrailEnforcer guardrails, SessionEvent.MessageReceived message) {
    private static final String TEXT = "message";
    private static final String THOUGHTS = "thoughts";
    private static final String CALLS = "calls";

    /** Returns the answer as it may be stored, with the findings in its metadata. */
    ModelAnswer inspect(ModelAnswer answer) {
      return switch (answer) {
        case ModelAnswer.Text it -> inspectReply(it);
        case ModelAnswer.ToolCalls it -> inspectCalls(it);
        case ModelAnswer.Failed it -> it;
      };
    }

    private ModelAnswer inspectReply(ModelAnswer.Text answer) {
      Inspection inspection = evaluate(content(answer.content(), answer.metadata()));
      if (inspection.report().isEmpty()) {
        return answer;
      }
      GuardrailReport report = inspection.report().get();
      return report.verdict() == Verdict.BLOCKED
          ? withheld(answer.metadata(), inspection, answer.usage())
          : new ModelAnswer.Text(
                  inspection.content().path(TEXT).asText(),
                  metadata(answer.metadata(), inspection, report),
                  answer.usage())
              .withAttachments(answer.attachments());
    }

    /** No approval can be requested in the middle of a turn, so held content is blocked. */
    private ModelAnswer inspectCalls(ModelAnswer.ToolCalls answer) {
      ObjectNode content = content(answer.content(), answer.metadata());
      ArrayNode arguments = content.putArray(CALLS);
      answer.calls().forEach(it -> arguments.add(isReply(it) ? it.arguments() : Json.object()));
      Inspection inspection = evaluate(content);
      if (inspection.report().isEmpty()) {
        return answer;
      }
      if (!inspection.passed()) {
        if (answer.calls().stream().anyMatch(AnswerInspector::isReply)) {
          return withheld(answer.metadata(), inspection, answer.usage());
        }
        var metadata = metadata(answer.metadata(), inspection, blocked(inspection));
        return new ModelAnswer.ToolCalls(
            "", answer.calls(), metadata, answer.usage(), answer.attached());
      }
      List<ModelAnswer.Call> calls = new ArrayList<>();
      for (ModelAnswer.Call it : answer.calls()) {
        JsonNode redacted = inspection.content().path(CALLS).path(calls.size());
        calls.add(isReply(it) ? new ModelAnswer.Call(it.id(), it.tool(), redacted) : it);
      }
      String text = inspection.content().path(TEXT).asText();
      var metadata = metadata(answer.metadata(), inspection, inspection.report().get());
      return new ModelAnswer.ToolCalls(text, calls, metadata, answer.usage(), answer.attached());
    }

    private static boolean isReply(ModelAnswer.Call call) {
      return call.tool().equals(InternalTools.FINISH) || call.tool().equals(InternalTools.HANDOFF);
    }

    private static ObjectNode content(String text, JsonNode metadata) {
      ObjectNode content =
          Json.object().put(TEXT, text).put(THOUGHTS, metadata.path(THOUGHTS).asText());
      return metadata.has(ModelAnswer.REMOTE_DATA)
          ? content.set("data", metadata.get(ModelAnswer.REMOTE_DATA))
          : content;
    }

    private Inspection evaluate(ObjectNode content) {
      return guardrails.inspect(
          message.run(), GuardrailStage.OUTPUT, message.guards().orElseThrow(), content);
    }

    private static ModelAnswer withheld(JsonNode metadata, Inspection inspection, Usage usage) {
      var annotated = metadata(metadata, inspection, blocked(inspection));
      return new ModelAnswer.Text("", annotated.put("withheld", inspection.reason()), usage);
    }

    private static GuardrailReport blocked(Inspection inspection) {
      GuardrailReport report = inspection.report().orElseThrow();
      return new GuardrailReport(Verdict.BLOCKED, report.findings(), List.of(), report.micros());
    }

    /** Traces show the metadata, so it keeps the reasoning only of an answer that has passed. */
    private static ObjectNode metadata(
        JsonNode given, Inspection inspection, GuardrailReport report) {
      ObjectNode metadata = given instanceof ObjectNode it ? it.deepCopy() : Json.object();
      if (metadata.remove(THOUGHTS) != null && inspection.passed()) {
        metadata.set(THOUGHTS, inspection.content().path(THOUGHTS));
      }
      if (metadata.remove(ModelAnswer.REMOTE_DATA) != null && report.verdict() != Verdict.BLOCKED) {
        metadata.set(ModelAnswer.REMOTE_DATA, inspection.content().path("data"));
      }
      return metadata.set("guarded", Json.tree(report));
    }
  }
}
