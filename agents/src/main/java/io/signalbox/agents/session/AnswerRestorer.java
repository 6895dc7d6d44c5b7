package io.signalbox.agents.session;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.ClientTool;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.guardrail.AppliedGuardrails;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailStage;
import io.signalbox.protocol.guardrail.PseudonymStore.SensitiveValue;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.text.pii.PseudonymText;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Puts the values that were redacted in one request back into the model's answer, before the
 * session journals it. Readers, policies and taint tracking therefore see real values. A tool gets
 * a value that came with a message only if {@code reveal} lists it. A value that the session does
 * not hold, such as one from a redacted result, stays a pseudonym until a call is sent. It blocks.
 *
 * @param request the request before its redaction
 * @param originals the values that were redacted in it, by their pseudonyms
 * @param stored the values that the runs of the session have stored, by their pseudonyms
 */
record AnswerRestorer(
    GuardrailEnforcer enforcer,
    AppliedGuardrails guards,
    PromptBuilder prompt,
    ModelRequest request,
    Map<String, String> originals,
    Map<String, SensitiveValue> stored) {
  /** Lets a check of results give a value the pseudonym under which the model already knows it. */
  void shareWithResults(RawJson redacted) {
    if (guards.redacts() && guards.inspects(GuardrailStage.RESULT)) {
      adopt(PseudonymText.findPseudonyms(redacted.tree()).stream(), false);
    }
  }

  /** Returns a function that restores what the model has written so far, without blocking. */
  UnaryOperator<String> forStream() {
    Map<String, String> values = Map.copyOf(forText());
    return text -> PseudonymText.restoreStart(text, values);
  }

  ModelAnswer restore(ModelAnswer answer) {
    return switch (answer) {
      case ModelAnswer.Text it ->
          new ModelAnswer.Text(
              restoreText(it.content()),
              restore(GuardrailStage.OUTPUT, guards, it.metadata(), forReply()),
              it.usage(),
              it.attached(),
              it.attachments());
      case ModelAnswer.ToolCalls it ->
          new ModelAnswer.ToolCalls(
              restoreText(it.content()),
              it.calls().stream().map(this::restoreCall).toList(),
              it.metadata(),
              it.usage(),
              it.attached());
      case ModelAnswer.Failed it -> it;
    };
  }

  /** A check that would stop a sender's value lets its pseudonym pass, so that one stays. */
  private JsonNode restore(
      GuardrailStage stage,
      AppliedGuardrails checks,
      JsonNode written,
      Map<String, String> values) {
    Set<String> sent =
        PseudonymText.findPseudonyms(written).stream()
            .filter(it -> values.containsKey(it) && wasSent(it))
            .collect(Collectors.toSet());
    // The run needs these in order to keep the values out of memories.
    adopt(sent.stream(), true);
    JsonNode restored = PseudonymText.restore(written, values);
    return sent.isEmpty()
            || enforcer.inspect(received().run(), stage, checks.stoppingChecks(), restored).passed()
        ? restored
        : PseudonymText.restore(written, Maps.filterKeys(values, it -> !sent.contains(it)));
  }

  private String restoreText(String text) {
    JsonNode written = TextNode.valueOf(text);
    Map<String, String> values = forText();
    // Another member may pass a withheld value to a tool that `reveal` lists.
    adopt(
        PseudonymText.findPseudonyms(written).stream()
            .filter(it -> originals.containsKey(it) && !values.containsKey(it)),
        true);
    return restore(GuardrailStage.OUTPUT, guards, written, values).asText();
  }

  /** A crew's member does not pass on what it was told to members that may lack the guardrail. */
  private Map<String, String> forReply() {
    AgentExchange exchange = prompt.exchange();
    boolean isShared =
        exchange.inConversation()
            && !exchange.purpose(exchange.asked()).equals(Optional.of(SessionStepPlanner.SUMMARY));
    return isShared && !PromptRedactor.coversEveryAgent(guards, received().agent())
        ? Maps.filterKeys(originals, it -> occursIn(it, saidToEveryMember()) || isAgentsOwn(it))
        : originals;
  }

  private Stream<String> saidToEveryMember() {
    return prompt.context().messages().stream()
        .filter(it -> it.remark().session().isEmpty())
        .map(ConversationContext.ShownMessage::text);
  }

  /** A reply with an output schema has to remain valid JSON. */
  private Map<String, String> forText() {
    return request.agent().outputSchema().isEmpty()
        ? forReply()
        : Maps.transformValues(
            forReply(), it -> new String(JsonStringEncoder.getInstance().quoteAsString(it)));
  }

  private ModelAnswer.Call restoreCall(ModelAnswer.Call call) {
    String tool = call.tool();
    AppliedGuardrails ofCall =
        received()
            .guards()
            .orElseGet(() -> guards.withRules(List.of()))
            .forTool(tool, received().agent().abilities().guardrails());
    boolean isReply =
        tool.equals(InternalTools.FINISH)
            || (tool.equals(InternalTools.HANDOFF) && prompt.exchange().inConversation());
    Map<String, String> permitted =
        Maps.filterKeys(
            originals,
            it ->
                staysInChat(tool)
                    || ofCall.reveals(tool, Guardrail.Reveal.kindOf(it))
                    || isAgentsOwn(it));
    JsonNode written =
        PseudonymText.withBrackets(
            call.arguments(), Sets.union(originals.keySet(), stored.keySet()));
    JsonNode arguments =
        isReply
            ? restore(GuardrailStage.OUTPUT, guards, written, forReply())
            : restore(GuardrailStage.ARGUMENTS, ofCall, written, permitted);
    // The executor resolves the others for this tool, or for that of an agent which gets them.
    adopt(PseudonymText.findPseudonyms(arguments).stream(), true);
    return new ModelAnswer.Call(call.id(), tool, arguments);
  }

  /** Returns whether only the sender, or models behind the same redaction, read the arguments. */
  private boolean staysInChat(String tool) {
    return tool.equals(InternalTools.PIN)
        || (tool.startsWith(InternalTools.CREW)
            && PromptRedactor.coversEveryAgent(guards, received().agent()))
        || received().tools().stream()
            .anyMatch(it -> it.name().equals(tool) && ClientTool.runsInClient(it));
  }

  /** Returns whether the value came with a message. */
  private boolean wasSent(String pseudonym) {
    ConversationContext context = prompt.context();
    return stored.containsKey(pseudonym)
        || occursIn(
            pseudonym,
            Streams.concat(
                prompt.state().memory().stream().map(RememberedTurn::fullMessage),
                context.handed().turns().stream().map(PlainTurn::message),
                saidToEveryMember()));
  }

  /** Returns whether the value comes only from the agent's definition, tools or memories. */
  private boolean isAgentsOwn(String pseudonym) {
    AgentDefinition agent = received().agent();
    Stream<TurnRecord> turns =
        Stream.concat(
            Stream.of(TurnRecord.of(prompt.exchange())),
            prompt.state().memory().stream().flatMap(it -> it.work().stream()));
    return !wasSent(pseudonym)
        && occursIn(
            pseudonym,
            Streams.concat(
                Stream.of(agent.role(), agent.goal(), agent.instructions()),
                request.messages().stream()
                    .map(it -> it instanceof PromptMessage.Tool result ? result.text() : ""),
                request.tools().stream().map(it -> it.description() + it.parameters()),
                turns.flatMap(it -> it.input().recalled().stream()).map(JsonNode::toString)));
  }

  private boolean occursIn(String pseudonym, Stream<String> texts) {
    String value = Objects.requireNonNull(originals.get(pseudonym));
    return texts.anyMatch(it -> it.contains(value));
  }

  /** Passes those of the pseudonyms that belong to this session on to the message's run. */
  private void adopt(Stream<String> pseudonyms, boolean keepValues) {
    Map<String, SensitiveValue> values = new HashMap<>();
    pseudonyms.forEach(
        name ->
            Optional.ofNullable(originals.get(name))
                .map(it -> new SensitiveValue(Guardrail.Reveal.kindOf(name), it))
                .or(() -> Optional.ofNullable(stored.get(name)))
                .ifPresent(it -> values.put(name, it)));
    Blocking.await(enforcer.pseudonyms().adopt(received().run(), values, keepValues));
  }

  private SessionEvent.MessageReceived received() {
    return prompt.exchange().received();
  }
}
