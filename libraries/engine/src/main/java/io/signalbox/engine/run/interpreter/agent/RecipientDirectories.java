package io.signalbox.engine.run.interpreter.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.DirectoryEntries;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintAnalyzer;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.engine.policy.condition.CallFacts;
import io.signalbox.engine.policy.condition.LookupRule;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.ToolLookups;
import io.signalbox.engine.run.state.PlanningCalls;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The lookups of an agent's recipients in the directory tools that {@code knownRecipients} names. A
 * result holds for one message, and a failed lookup confirms nothing. All methods are pure.
 *
 * @param caller the agent call that requests a tool
 */
public record RecipientDirectories(DecisionContext context, TaskExecution caller) {

  /** Returns the recipients of the call that a finished lookup has found. */
  public List<String> findListed(RunInput.ToolRequested wanted) {
    List<String> listed = new ArrayList<>();
    for (ToolDefinition directory : directories(wanted)) {
      for (var ended : lookups().outcomes().entrySet()) {
        if (ended.getKey().tool().equals(directory.name())
            && ended.getValue() instanceof Outcome.Succeeded ok) {
          DirectoryEntries.recipientsOf(proposed(wanted), _ -> true).stream()
              .filter(DirectoryEntries.of(ok.result(), directory.trust().trustedFields()))
              .forEach(listed::add);
        }
      }
    }
    return listed;
  }

  /** Returns the lookups that have not been started, for the recipients that are steered. */
  public List<ProposedCall> findMissing(RunInput.ToolRequested wanted, TaintContext read) {
    List<String> steered =
        TaintAnalyzer.analyze(read, proposed(wanted)).steered().stream()
            .map(TaintFinding.Steered::argument)
            .toList();
    return DirectoryEntries.recipientsOf(proposed(wanted), steered::contains).stream()
        .flatMap(recipient -> directories(wanted).stream().map(it -> lookup(it, recipient)))
        .distinct()
        .filter(
            call -> !lookups().contains(new CallFacts.Lookup(call.tool().name(), call.arguments())))
        .limit(ToolLookups.MAX_LOOKUPS - lookups().all().size())
        .toList();
  }

  /**
   * Returns the directories of the call's tool that only read, and need nothing from the sender.
   */
  public List<ToolDefinition> directories(RunInput.ToolRequested wanted) {
    return context.rules().tool(wanted.tool()).stream()
        .flatMap(it -> it.trust().directories().stream())
        .flatMap(it -> Stream.ofNullable(context.rules().tools().get(it)))
        .filter(it -> LookupRule.findObstacle(it).isEmpty() && ConnectionTarget.of(it).isEmpty())
        .toList();
  }

  /** A directory takes the recipient as its required argument, or else lists all its entries. */
  private static ProposedCall lookup(ToolDefinition directory, String recipient) {
    JsonNode argument = directory.parameters().at("/required/0");
    return new ProposedCall(
        directory,
        argument.isTextual() ? Json.object().put(argument.asText(), recipient) : Json.object());
  }

  private ProposedCall proposed(RunInput.ToolRequested wanted) {
    return new ProposedCall(context.rules().tool(wanted.tool()).orElseThrow(), wanted.arguments());
  }

  /** Returns the lookups for the caller's message. */
  public ToolLookups lookups() {
    String agent = ((TaskState.Calling) caller.work()).target();
    return new ToolLookups(context, caller.id(), PlanningCalls.lookupSession(agent));
  }
}
