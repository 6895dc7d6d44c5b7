package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer.Inspection;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.guardrail.GuardrailReport;
import io.signalbox.protocol.guardrail.GuardrailReport.Verdict;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.List;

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
      return answer.calls().stream().anyMatch(AnswerInspector::isReply)
          ? withheld(answer.metadata(), inspection, answer.usage())
          : new ModelAnswer.ToolCalls(
              "",
              answer.calls(),
              metadata(answer.metadata(), inspection, blocked(inspection)),
              answer.usage(),
              answer.attached());
    }
    List<ModelAnswer.Call> calls = new ArrayList<>();
    for (ModelAnswer.Call it : answer.calls()) {
      JsonNode redacted = inspection.content().path(CALLS).path(calls.size());
      calls.add(isReply(it) ? new ModelAnswer.Call(it.id(), it.tool(), redacted) : it);
    }
    return new ModelAnswer.ToolCalls(
        inspection.content().path(TEXT).asText(),
        calls,
        metadata(answer.metadata(), inspection, inspection.report().get()),
        answer.usage(),
        answer.attached());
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
    return new ModelAnswer.Text(
        "",
        metadata(metadata, inspection, blocked(inspection)).put("withheld", inspection.reason()),
        usage);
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
