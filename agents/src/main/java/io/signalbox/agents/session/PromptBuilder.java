package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.ModelTimeouts;
import io.signalbox.agents.model.provider.PromptMessage;
import io.signalbox.agents.model.provider.ScriptPlaceholders;
import io.signalbox.agents.model.provider.StreamedOutput;
import io.signalbox.agents.session.AgentOutputValidator.Verdict;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.EarlierCall;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.run.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds the prompt for a model call. External content, such as data and tool results, is enclosed
 * in delimiters that the content cannot contain, and the model is instructed to treat it as
 * information only.
 */
record PromptBuilder(SessionState state, AgentExchange exchange, ConversationContext context) {
  private static final int MAX_DATA_LENGTH = 60_000;
  private static final int MAX_HISTORY_LENGTH = 4_000;

  static ModelRequest build(
      SessionState state,
      AgentExchange exchange,
      ConversationContext context,
      Optional<StreamedOutput> live) {
    return new PromptBuilder(state, exchange, context).request(live);
  }

  private ModelRequest request(Optional<StreamedOutput> live) {
    var received = exchange.received();
    Optional<String> purpose = exchange.purpose(exchange.asked());
    AgentDefinition agent =
        received
            .agent()
            .with(
                exchange.model().orElseThrow(),
                received.agent().outputSchema().filter(_ -> purpose.isEmpty()));
    return new ModelRequest(
        state.id().tenant(),
        agent,
        purpose.isEmpty() ? received.tools() : List.of(),
        systemPrompt(agent),
        purpose.equals(Optional.of(SessionStepPlanner.SUMMARY)) ? summaryMessages() : messages(),
        exchange.asked(),
        scriptInputs(),
        live,
        ModelTimeouts.NONE);
  }

  private JsonNode scriptInputs() {
    ObjectNode inputs =
        Json.object()
            .put("message", exchange.received().message())
            .put("turn", state.history().turns() + 1);
    inputs.set("data", exchange.received().data());
    context.messages().forEach(it -> inputs.put("heard", it.text()));
    exchange
        .settled()
        .forEach(
            it ->
                inputs.set(
                    "result",
                    it.outcome() instanceof Outcome.Succeeded ok
                        ? ok.result()
                        : Json.tree(SessionText.describe(it.outcome()))));
    // The proxy for a remote agent continues the remote conversation with these.
    exchange.messageContext().attachments().ifPresent(it -> inputs.set("attachments", it));
    state.answered().stream()
        .flatMap(
            it ->
                it.outcome() instanceof Outcome.Succeeded ok
                    ? Stream.of(ok.result().path("metadata"))
                    : Stream.empty())
        .filter(it -> it.path("provider").asText().equals("a2a"))
        .forEach(it -> inputs.set("previous", it));
    exchange
        .settled()
        .forEach(
            it ->
                inputs.put(
                    "code",
                    it.outcome() instanceof Outcome.Failed failed
                        ? failed.errorCode().asField().orElse("")
                        : ""));
    return inputs;
  }

  private List<PromptMessage> summaryMessages() {
    List<PromptMessage> messages = historyMessages(state.exchangesToSummarize());
    messages.add(
        new PromptMessage.User(
            "Sum up this session so far, with what you were told of its earlier part, in at most"
                + " 400 words. Keep names, numbers, decisions and open questions."));
    return messages;
  }

  /**
   * Messages of other members are delimited as untrusted, because they may repeat anything that
   * those members have read.
   */
  private String conversationText() {
    StringBuilder text = new StringBuilder();
    if (!context.messages().isEmpty()) {
      text.append("The conversation so far")
          .append(context.leftOut() > 0 ? ", without " + context.leftOut() + " older remarks" : "")
          .append(":\n");
    }
    for (ConversationContext.ShownMessage it : context.messages()) {
      text.append(it.remark().by())
          .append(it.remark().to().map(to -> " to " + to).orElse(""))
          .append(": ")
          .append(it.remark().session().isPresent() ? delimitUntrusted(it.text()) : it.text())
          .append("\n\n");
    }
    if (!context.handoffWork().isEmpty()) {
      text.append("The work so far:\n")
          .append(delimitUntrusted(context.handoffWork()))
          .append("\n\n");
    }
    return text + exchange.sender().map(it -> "From " + it + ": ").orElse("");
  }

  private String systemPrompt(AgentDefinition agent) {
    StringBuilder text = new StringBuilder("You are ").append(agent.name()).append(".\n");
    appendSection(text, "Role", agent.role());
    appendSection(text, "Goal", agent.goal());
    appendSection(text, "Instructions", agent.instructions());
    String earlier = state.history().text();
    if (!earlier.isEmpty()) {
      text.append("\nEarlier in this session\n").append(delimitUntrusted(earlier)).append('\n');
    }
    text.append(
        """

        How this works
        - %s
        - Tools are called only when the one you work for allows it. A call may be refused; then go \
        on without it and do not ask for the same again.
        - Say nothing that neither the message nor a tool result supports.
        """
            .formatted(UntrustedText.RULE));
    agent
        .outputSchema()
        .ifPresent(
            schema ->
                text.append("- Your final reply is one JSON value and nothing around it, valid by ")
                    .append("this JSON Schema: ")
                    .append(schema)
                    .append('\n'));
    return text.toString();
  }

  private void appendSection(StringBuilder text, String title, String content) {
    if (!content.isBlank()) {
      text.append('\n')
          .append(title)
          .append('\n')
          .append(ScriptPlaceholders.fillInstructions(exchange.received().data(), content.strip()))
          .append('\n');
    }
  }

  private List<PromptMessage> historyMessages(List<SessionState.Remembered> memory) {
    List<PromptMessage> messages = new ArrayList<>();
    for (SessionState.Remembered earlier : memory) {
      messages.add(
          new PromptMessage.User(SessionText.truncate(earlier.message(), MAX_HISTORY_LENGTH)));
      messages.add(
          new PromptMessage.Agent(
              earlier
                      .calls()
                      .map(
                          it ->
                              "My tool calls in this turn:\n" + delimitUntrusted(it.text()) + "\n")
                      .orElse("")
                  + SessionText.truncate(earlier.reply(), MAX_HISTORY_LENGTH),
              List.of()));
    }
    return messages;
  }

  private List<PromptMessage> messages() {
    List<PromptMessage> messages =
        historyMessages(state.memory().stream().filter(it -> !isEarlierAttempt(it)).toList());
    var received = exchange.received();
    String data =
        received.data().isMissingNode() || received.data().isNull() || received.data().isEmpty()
            ? ""
            : "\n\n" + delimitUntrusted(received.data().toString());
    messages.add(
        new PromptMessage.User(
            conversationText() + received.message() + data + earlierAttemptsText()));
    exchange.steps().forEach(step -> addStep(messages, step));
    return messages;
  }

  /** The calls of an earlier attempt follow the message, so they are not shown a second time. */
  private boolean isEarlierAttempt(SessionState.Remembered earlier) {
    return earlier
        .calls()
        .filter(
            calls -> exchange.earlierCalls().stream().anyMatch(it -> it.key().equals(calls.key())))
        .isPresent();
  }

  private String earlierAttemptsText() {
    return exchange.earlierCalls().isEmpty()
        ? ""
        : "\n\nThis task is being retried. You made these tool calls in an earlier attempt:\n"
            + delimitUntrusted(
                EarlierCallsText.of(
                    EarlierCall.excerpts(exchange.earlierCalls(), MAX_DATA_LENGTH / 2)))
            + "\nContinue after them, and do not repeat a call that took effect. To continue a call whose outcome is unknown, or a crew that failed, request it with the same arguments.";
  }

  private void addStep(List<PromptMessage> messages, SessionEvent step) {
    switch (step) {
      case SessionEvent.ModelAsked it
          when !it.again() && it.purpose().equals(Optional.of(SessionStepPlanner.PLAN)) ->
          messages.add(
              new PromptMessage.User(
                  "First write a short numbered plan, and nothing else. Your tools will be: "
                      + exchange.received().tools().stream()
                          .map(tool -> tool.name() + " (" + tool.description() + ")")
                          .toList()));
      case SessionEvent.ModelReplied it
          when exchange.purpose(it.call()).isPresent()
              && !(it.answer() instanceof ModelAnswer.ToolCalls) -> {
        if (exchange.purpose(it.call()).equals(Optional.of(SessionStepPlanner.PLAN))) {
          messages.add(
              new PromptMessage.Agent(
                  it.answer() instanceof ModelAnswer.Text plan ? plan.content() : "(no plan)",
                  List.of()));
          messages.add(new PromptMessage.User("Now do it."));
        }
      }
      case SessionEvent.ModelReplied(String _, int _, ModelAnswer.ToolCalls requested) ->
          messages.add(
              new PromptMessage.Agent(
                  requested.content(), requested.calls(), requested.attached()));
      case SessionEvent.ModelReplied(String _, int _, ModelAnswer.Text text) -> {
        messages.add(new PromptMessage.Agent(text.content(), List.of(), text.attached()));
        messages.add(new PromptMessage.User(repairPrompt(text)));
      }
      case SessionEvent.ToolSettled settled -> messages.add(toolResultMessage(settled));
      case SessionEvent.ModelReplied _,
          SessionEvent.MessageReceived _,
          SessionEvent.ModelAsked _,
          SessionEvent.Replied _,
          SessionEvent.Abandoned _,
          SessionEvent.Concluded _,
          SessionEvent.Undelivered _,
          SessionEvent.Steered _,
          SessionEvent.Continued _,
          SessionEvent.SessionErased _ -> {}
    }
  }

  private PromptMessage toolResultMessage(SessionEvent.ToolSettled settled) {
    String tool =
        exchange.calls().stream()
            .filter(call -> call.id().equals(settled.callId()))
            .map(ModelAnswer.Call::tool)
            .findFirst()
            .orElse("");
    boolean failed = !(settled.outcome() instanceof Outcome.Succeeded);
    String edit =
        settled
            .edited()
            .map(
                it ->
                    "An approver replaced the arguments of this call with these:\n"
                        + delimitUntrusted(it.toString())
                        + "\nThe result:\n")
            .orElse("");
    // The run notes when a call of an earlier attempt has answered the request.
    String note =
        settled.outcome() instanceof Outcome.Succeeded ok && !exchange.earlierCalls().isEmpty()
            ? ok.note().map(it -> "\n" + it).orElse("")
            : "";
    return new PromptMessage.Tool(
        settled.callId(),
        tool,
        edit + delimitUntrusted(SessionText.describe(settled.outcome()) + note),
        failed);
  }

  private String repairPrompt(ModelAnswer.Text text) {
    Optional<JsonNode> schema = exchange.received().agent().outputSchema();
    return switch (AgentOutputValidator.validate(schema, text.content())) {
      case Verdict.Invalid faulty ->
          "Your reply does not satisfy the output schema:\n- "
              + String.join("\n- ", faulty.schemaErrors())
              + "\nReply again with the corrected JSON value and nothing else.";
      case Verdict.Valid _ -> "Go on.";
    };
  }

  private String delimitUntrusted(String text) {
    return UntrustedText.enclose(
        state.id().toString(), SessionText.truncate(text, MAX_DATA_LENGTH));
  }
}
