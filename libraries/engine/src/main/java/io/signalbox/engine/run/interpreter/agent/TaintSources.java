package io.signalbox.engine.run.interpreter.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;
import io.signalbox.analysis.taint.AnalysisCache;
import io.signalbox.analysis.taint.ContentTrust;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.analysis.taint.ObservedContent.Trust;
import io.signalbox.analysis.taint.QuotedTextSplit;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.analysis.taint.TrustedTextSplit;
import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.state.AgentCall;
import io.signalbox.engine.run.state.AttemptHistory;
import io.signalbox.engine.run.state.CallRecord;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.catalog.WorkflowCatalog;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.ShownContent;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolTaint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/**
 * Collects the inputs of a called agent for taint tracking: its task, its instructions and the
 * content that it has read.
 */
public final class TaintSources {
  private TaintSources() {}

  /**
   * Returns the arguments of an agent call, adding the trusted part if it is not the whole message.
   */
  public static JsonNode withTrustedPart(
      DecisionContext context, TaskExecution caller, JsonNode with) {
    if (!with.isObject()) {
      return with;
    }
    // A caller must not declare its own text as trusted.
    ObjectNode arguments = with.deepCopy();
    arguments.remove(List.of(AgentCall.VOUCHED, AgentCall.STARTERS_DATA));
    RunStartInfo run = context.state().startInfo();
    if (context.atLeast(13)
        && with.has("conversation")
        && hasStartersData(run)
        && !with.path("data").isEmpty()
        && with.get("data").equals(run.input().get("data"))) {
      arguments.put(AgentCall.STARTERS_DATA, true);
    }
    Message sent = Message.of(context, caller, arguments);
    if (TrustedTextSplit.isVerbatim(sent.text(), sent.trustedTexts(), sent.ownLists())) {
      return arguments;
    }
    TrustedTextSplit message = sent.split();
    return message.untrusted().isBlank()
        ? arguments
        : arguments.put(AgentCall.VOUCHED, message.trusted());
  }

  /**
   * Returns the arguments of a child run. They vouch for a crew's topic if a workflow's own task
   * passes it, and the workflow's author or the run's starter wrote all of it.
   */
  public static JsonNode withTrustedTopic(
      DecisionContext context, TaskExecution caller, JsonNode with) {
    ObjectNode arguments = Json.object().setAll((ObjectNode) with);
    arguments.remove(AgentCall.VOUCHED);
    var step = context.definition().steps().get(caller.task());
    JsonNode topic = with.at("/input/topic");
    boolean isTrusted =
        context.atLeast(13)
            && step != null
            && step.task() instanceof WorkflowTask.Call task
            && task.kind() == CallKind.WORKFLOW
            && with.path("namespace").asText().equals(InternalTools.CREWS)
            && topic.isTextual()
            && isFullyTrusted(context, caller, topic.textValue());
    return isTrusted ? arguments.set(AgentCall.VOUCHED, topic) : arguments;
  }

  /** Returns what the agent has read by now. The context is built when it is first needed. */
  public static Supplier<TaintContext> taintContext(
      DecisionContext context,
      TaskExecution caller,
      TaskState.Calling call,
      List<ShownContent> recalled) {
    Message message = Message.of(context, caller, call.arguments());
    TenantRules rules = context.rules();
    RunState state = context.state();
    var cache =
        AnalysisCache.scopedTo(context.run().tenant(), OwnedNames.key(state.startInfo().owner()));
    return Suppliers.memoize(
        () -> taintContext(rules, state, caller, call, recalled, message.split()).withCache(cache));
  }

  private static TaintContext taintContext(
      TenantRules rules,
      RunState state,
      TaskExecution caller,
      TaskState.Calling call,
      List<ShownContent> recalled,
      TrustedTextSplit message) {
    AgentDefinition agent = rules.agents().get(call.target());
    List<String> instructions =
        agent == null ? List.of() : List.of(agent.role(), agent.goal(), agent.instructions());
    List<ObservedContent> read = new ArrayList<>();
    List<String> tasks = new ArrayList<>();
    BackgroundMessages.findRequest(state, caller).ifPresent(tasks::add);
    // A proxy passes its message on, so the remote agent's earlier answers cannot steer its call.
    boolean isProxy =
        agent != null
            && agent.model().startsWith("a2a/")
            && agent.abilities().fallbacks().isEmpty();
    for (ShownContent it : recalled) {
      boolean isAnswer =
          it.kind() == ShownContent.Kind.REPLY
              || it.call()
                  .filter(made -> agent != null && agent.model().equals("a2a/" + made.tool()))
                  .isPresent();
      if (it.kind() == ShownContent.Kind.TASK) {
        tasks.add(it.value().asText());
      } else if (it.kind() != ShownContent.Kind.ANSWER
          && (!isProxy || !isAnswer || it.sensitive())
          && (!it.value().isTextual() || !it.value().asText().isBlank())) {
        earlierContent(rules, it).forEach(read::add);
      }
    }
    tasks.add(message.trusted());
    if (!message.untrusted().isBlank()) {
      String sender =
          caller.asked().map(it -> "agent " + it.session().agent()).orElse("the workflow");
      read.add(content("message from " + sender, Json.tree(message.untrusted()), false));
    }
    JsonNode replies = state.startInfo().chatTexts(CrewAgent.SENSITIVE_TEXTS);
    replies.forEach(it -> read.add(content("an earlier reply of the crew", it, true)));
    BackgroundMessages.findSensitive(state, caller)
        .ifPresent(it -> read.add(content("a message after a sensitive read", it, true)));
    var data = AgentCall.of(call).content().data().filter(it -> !it.isEmpty());
    data.ifPresent(it -> read.add(content("data given with the message", it, false)));
    int number = 0;
    for (CallRecord earlier : retainedCalls(state, caller)) {
      number++;
      if (!earlier.outcome().wasRefusedByGateway()) {
        boolean own = earlier.asked().session().agent().equals(call.target());
        results(rules, earlier.asked(), earlier.outcome(), number)
            .filter(it -> (own && !isProxy) || it.sensitive())
            .forEach(read::add);
      }
    }
    for (TaskExecution child : agentCalls(state, caller)) {
      number++;
      if (child.asked().isPresent()
          && child.work() instanceof TaskState.Returned done
          && !done.outcome().wasRefusedByGateway()) {
        boolean own = child.parent() == caller.id() && !RunWaits.isOneWay(child);
        // Data that another agent of the task has read may appear in any message.
        results(rules, child.asked().get(), done.outcome(), number)
            .filter(it -> (own && !isProxy) || it.sensitive())
            .forEach(read::add);
      }
    }
    if (recalled.contains(ShownContent.TRUSTED_REQUEST)) {
      read.replaceAll(it -> it.isUntrusted() && !isDeclarable(rules, it) ? it.asDerived() : it);
    } else if (read.stream().noneMatch(ObservedContent::isUntrusted)) {
      // The session knows of untrusted content that is not listed here, so the replies stand for
      // it.
      read.replaceAll(
          it ->
              it.trust() == Trust.DERIVED ? content(it.source(), it.value(), it.sensitive()) : it);
    }
    if (rules.taint().hasOwnLists(call.target())) {
      tasks.replaceAll(QuotedTextSplit::withOwnLists);
    }
    return new TaintContext(
        tasks, instructions, read, agent == null ? List.of() : rules.toolsOf(agent));
  }

  /**
   * Only the session knows the origin of summaries and of other agents' words. A tool's result is
   * judged here, so that a declaration which is withdrawn stops counting at once.
   */
  private static boolean isDeclarable(TenantRules rules, ObservedContent content) {
    return content
        .tool()
        .filter(it -> rules.tool(it).filter(InternalTools::isInternal).isEmpty())
        .isPresent();
  }

  /** An earlier result has the trust of its tool, and stays sensitive if its tool has changed. */
  private static Stream<ObservedContent> earlierContent(TenantRules rules, ShownContent shown) {
    if (shown.call().isEmpty()) {
      String source =
          shown.kind() == ShownContent.Kind.REPLY
              ? ObservedContent.OWN_WORDS
              : ObservedContent.EARLIER_MESSAGE;
      ObservedContent said = content(source, shown.value(), shown.sensitive());
      return Stream.of(shown.trusted() ? said.asDerived() : said);
    }
    Outcome outcome = new Outcome.Succeeded(shown.value(), Usage.NONE);
    return results(rules, shown.call().get(), outcome, "an earlier turn")
        .map(
            it ->
                new ObservedContent(
                    it.source(),
                    it.trust(),
                    it.trustedFields(),
                    it.sensitive() || shown.sensitive(),
                    it.value(),
                    it.call()));
  }

  /** Returns the context of a past call. Earlier messages of its session are not in the run. */
  static TaintContext pastContext(
      TenantRules rules, RunState state, TaskExecution caller, TaskState.Calling call) {
    AgentCall with = AgentCall.of(call);
    String untrusted = with.vouched().isPresent() ? with.content().message().asText() : "";
    return taintContext(
        rules, state, caller, call, List.of(), new TrustedTextSplit(with.trustedText(), untrusted));
  }

  /**
   * Returns whether the agent may have read sensitive data in this run. In a conversation, it can
   * have heard the result of any call, and only its session knows which remarks it was shown.
   */
  public static boolean hasReadSensitive(
      DecisionContext context, TaskExecution caller, TaskState.Calling call) {
    return (AgentCall.of(call).conversation().isPresent()
            && context.state().tools().values().stream().anyMatch(it -> it.trust().sensitive()))
        || pastContext(context.rules(), context.state(), caller, call).contents().stream()
            .anyMatch(ObservedContent::sensitive);
  }

  /** Returns the results of the tools that any agent of the task has called. */
  static Stream<ObservedContent> resultsInTask(
      TenantRules rules, RunState state, TaskExecution caller) {
    List<ObservedContent> read = new ArrayList<>();
    int number = retainedCalls(state, caller).size();
    for (TaskExecution child : agentCalls(state, caller)) {
      number++;
      if (child.work() instanceof TaskState.Returned(Outcome.Succeeded ok)
          && !RunWaits.isOneWay(child)) {
        results(rules, child.asked().orElseThrow(), ok, number).forEach(read::add);
      }
    }
    return read.stream();
  }

  private static List<CallRecord> retainedCalls(RunState state, TaskExecution caller) {
    return AttemptHistory.ofAgents(state, caller).stream()
        .filter(it -> !PlanningCalls.isPlanning(it.asked()))
        .toList();
  }

  private static List<TaskExecution> agentCalls(RunState state, TaskExecution caller) {
    return AgentMessageTree.callsInTask(state, caller).stream()
        .filter(it -> !PlanningCalls.isPlanning(it))
        .toList();
  }

  /** A message to an agent, with its vouched part or else the texts of its trusted authors. */
  private record Message(
      String text, Optional<String> vouched, List<String> trustedTexts, boolean ownLists) {
    static Message of(DecisionContext context, TaskExecution caller, JsonNode arguments) {
      AgentCall with = AgentCall.read(arguments);
      String text = with.content().message().asText();
      return new Message(
          text,
          with.vouched(),
          with.vouched().isPresent() ? List.of() : TaintSources.trustedTexts(context, caller, text),
          context.rules().taint().hasOwnLists(arguments.path("agent").asText()));
    }

    /** Returns the part that the workflow's author or the run's starter wrote, and the rest. */
    TrustedTextSplit split() {
      return vouched
          .map(it -> new TrustedTextSplit(it, text))
          .orElseGet(() -> TrustedTextSplit.split(text, trustedTexts, ownLists));
    }
  }

  /**
   * Returns whether all of the text has a trusted author. An agent must quote trusted text in one
   * piece and must have read nothing untrusted, because fragments can be combined to say anything.
   */
  public static boolean isFullyTrusted(
      DecisionContext context, TaskExecution execution, String text) {
    if (execution.asked().isEmpty()) {
      return splitByTrust(context, execution, text).untrusted().isBlank();
    }
    return context.state().get(execution.parent()).work() instanceof TaskState.Calling call
        && QuotedTextSplit.split(AgentCall.of(call).trustedText()).ownText().contains(text)
        && taintContext(context, context.state().get(execution.parent()), call, List.of())
            .get()
            .contents()
            .stream()
            .allMatch(it -> it.trust() == Trust.TRUSTED);
  }

  /**
   * Splits a task's text into the part that the workflow's author or the run's starter wrote, and
   * the rest.
   */
  public static TrustedTextSplit splitByTrust(
      DecisionContext context, TaskExecution caller, String message) {
    return TrustedTextSplit.split(message, trustedTexts(context, caller, message));
  }

  private static List<String> trustedTexts(
      DecisionContext context, TaskExecution caller, String message) {
    List<String> trustedTexts = new ArrayList<>();
    Optional.ofNullable(context.definition().steps().get(caller.task()))
        .ifPresent(step -> collectTexts(step.source(), trustedTexts));
    // The arguments that the author passes to enclosing functions are trusted too.
    for (TaskExecution ancestor : context.state().lineage(caller).skip(1).toList()) {
      Optional.ofNullable(context.definition().steps().get(ancestor.task()))
          .filter(step -> step.task() instanceof WorkflowTask.Do)
          .ifPresent(step -> collectTexts(step.source().path("with"), trustedTexts));
    }
    if (context.state().begun().filter(RunStartInfo::startedByPerson).isPresent()) {
      RunStartInfo startInfo = context.state().startInfo();
      if (context.definition().source().at(WorkflowCatalog.CREW_DEFINITION).isObject()) {
        collectCrewInput(context, message, trustedTexts);
      } else {
        collectTexts(startInfo.input(), trustedTexts);
      }
      // In a built-in workflow, only the person who started the run answers a question.
      if (startInfo.workflow().namespace().equals(MessageOrigin.SYSTEM_NAMESPACE)
          && caller.asked().isEmpty()) {
        collectTexts(caller.input().path("reason"), trustedTexts);
      }
    }
    context
        .state()
        .begun()
        .filter(RunStartInfo::hasTrustedTopic)
        .ifPresent(it -> collectTexts(it.input().path("topic"), trustedTexts));
    context
        .state()
        .begun()
        .ifPresent(it -> collectTexts(it.chatTexts(CrewAgent.TRUSTED_TEXTS), trustedTexts));
    return trustedTexts;
  }

  /** Returns the trusted part of the topic, if the run is a crew's. */
  public static Optional<String> findTrustedTopic(
      DecisionContext context, TaskExecution execution) {
    TaskExecution task = AgentMessageTree.rootTask(context.state(), execution);
    return Optional.ofNullable(context.state().startInfo().input().path("topic").textValue())
        .filter(_ -> context.definition().source().at(WorkflowCatalog.CREW_DEFINITION).isObject())
        .map(it -> splitByTrust(context, task, it).trusted())
        .filter(it -> !it.isBlank());
  }

  /** The fork of a child run has no parent, but its data still comes from one. */
  private static boolean hasStartersData(RunStartInfo run) {
    return run.startedByPerson() && run.ancestorNamespaces().isEmpty();
  }

  /** A value with a quoted block is left out, because the block can lose its marks in a task. */
  private static void collectCrewInput(DecisionContext context, String message, List<String> into) {
    RunStartInfo run = context.state().startInfo();
    List<String> data = new ArrayList<>();
    if (hasStartersData(run)) {
      collectTexts(run.input().path("data"), data);
      boolean hasQuotes = data.removeIf(it -> !ContentTrust.isOwnText(it));
      if (!hasQuotes && isFilledTask(context, message, into)) {
        into.addFirst(message);
      }
    }
    run.input()
        .propertyStream()
        .filter(it -> !it.getKey().equals("data"))
        .forEach(it -> collectTexts(it.getValue(), into));
    into.addAll(data);
  }

  /**
   * Returns whether the message is a crew's task with the starter's data in its placeholders, after
   * any of the crew's own words. The pieces can be too short to be recognized as phrases.
   */
  private static boolean isFilledTask(
      DecisionContext context, String message, List<String> ownTexts) {
    JsonNode tasks =
        context.definition().source().at(WorkflowCatalog.CREW_DEFINITION).path("tasks");
    return tasks
        .valueStream()
        .map(
            it ->
                it.path("description").asText()
                    + (it.hasNonNull("expected")
                        ? " Expected: " + it.get("expected").asText()
                        : ""))
        .flatMap(it -> fill(it, context.state().startInfo().input(), message.length()))
        .filter(message::endsWith)
        .map(it -> message.substring(0, message.length() - it.length()))
        .anyMatch(it -> TrustedTextSplit.split(it, ownTexts).untrusted().isBlank());
  }

  /** Returns the filled task, if it has a placeholder. The work ends at about the given length. */
  private static Stream<String> fill(String task, JsonNode input, int maxLength) {
    Matcher placeholder = AgentDefinition.PLACEHOLDER.matcher(task);
    StringBuilder text = new StringBuilder();
    while (text.length() <= maxLength && placeholder.find()) {
      JsonNode value = input.at("/" + placeholder.group(1).replace('.', '/'));
      String filled = value.isContainerNode() ? value.toString() : value.asText();
      placeholder.appendReplacement(
          text, Matcher.quoteReplacement(value.isMissingNode() ? placeholder.group() : filled));
    }
    return text.isEmpty() ? Stream.empty() : Stream.of(placeholder.appendTail(text).toString());
  }

  private static void collectTexts(JsonNode node, List<String> into) {
    if (node.isTextual()) {
      into.add(node.textValue());
    } else if (node.has("data") && Attachment.of(node).isPresent()) {
      // Base64 has no phrases. Splitting a photo into words takes seconds and uses up their limit.
      collectTexts(node.path("name"), into);
    } else {
      node.forEach(it -> collectTexts(it, into));
    }
  }

  private static JsonNode errorContent(Outcome outcome, String detail) {
    return Json.tree(outcome.errorResponse().<Object>map(it -> List.of(detail, it)).orElse(detail));
  }

  private static Stream<ObservedContent> results(
      TenantRules rules, TaskExecution.ToolCallOrigin asked, Outcome outcome, int number) {
    return results(
        rules, new ShownContent.Call(asked.tool(), asked.arguments()), outcome, "call " + number);
  }

  /** Returns the content of a tool result. Each memory item carries its own trust label. */
  private static Stream<ObservedContent> results(
      TenantRules rules, ShownContent.Call asked, Outcome outcome, String when) {
    if (!asked.tool().equals(InternalTools.SEARCH)
        || rules.tools().containsKey(InternalTools.SEARCH)
        || !(outcome instanceof Outcome.Succeeded ok)
        || !ok.result().has("items")) {
      return Stream.of(result(rules, asked, outcome, when));
    }
    return ok.result().path("items").valueStream().map(hit -> memoryHit(hit, asked.arguments()));
  }

  private static ObservedContent memoryHit(JsonNode hit, JsonNode arguments) {
    String source = "memory %s of %s".formatted(hit.path("id"), hit.path("scope").asText());
    List<String> texts = hit.findValuesAsText("text");
    Trust trust = ContentTrust.isTrustedMemory(hit) ? Trust.TRUSTED : Trust.UNTRUSTED;
    return new ObservedContent(source, trust, List.of(), false, Json.tree(texts), arguments);
  }

  private static ObservedContent result(
      TenantRules rules, ShownContent.Call asked, Outcome outcome, String when) {
    ToolTaint declared =
        Optional.ofNullable(rules.tools().get(asked.tool()))
            .map(ToolDefinition::trust)
            .orElse(ToolTaint.NONE);
    JsonNode value =
        switch (outcome) {
          case Outcome.Succeeded ok -> ok.result();
          case Outcome.Failed failure -> errorContent(failure, failure.detail());
          case Outcome.Unknown unknown -> errorContent(unknown, unknown.detail());
          case Outcome.Absent _ -> NullNode.getInstance();
        };
    return new ObservedContent(
        "tool %s (%s)".formatted(asked.tool(), when),
        declared.trusted() ? Trust.TRUSTED : Trust.UNTRUSTED,
        declared.trustedFields(),
        declared.sensitive(),
        value,
        asked.arguments());
  }

  private static ObservedContent content(String source, JsonNode value, boolean sensitive) {
    return new ObservedContent(
        source, Trust.UNTRUSTED, List.of(), sensitive, value, NullNode.getInstance());
  }
}
