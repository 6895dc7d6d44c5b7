package io.signalbox.runtime.run.interpreter.agent;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.DirectoryEntries;
import io.signalbox.analysis.taint.ProposedCall;
import io.signalbox.analysis.taint.TaintAnalyzer;
import io.signalbox.analysis.taint.TaintContext;
import io.signalbox.analysis.taint.TaintFinding;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.decision.RunInput;
import io.signalbox.runtime.run.state.PlanningCalls;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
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
  private static final int MAX_LOOKUPS = 20;

  /** Returns the recipients of the call that a finished lookup has found. */
  public List<String> findListed(RunInput.ToolRequested wanted) {
    List<String> listed = new ArrayList<>();
    for (ToolDefinition directory : directories(wanted)) {
      for (TaskExecution lookup : lookups()) {
        if (lookup.asked().orElseThrow().tool().equals(directory.name())
            && lookup.work() instanceof TaskState.Returned(Outcome.Succeeded ok)) {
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
        .filter(call -> !wasLookedUp(call.tool().name(), call.arguments()))
        .limit(MAX_LOOKUPS - lookups().size())
        .toList();
  }

  private boolean wasLookedUp(String tool, JsonNode arguments) {
    return lookups().stream()
        .flatMap(it -> it.asked().stream())
        .anyMatch(it -> it.tool().equals(tool) && it.arguments().equals(arguments));
  }

  public boolean hasOpenLookup() {
    return lookups().stream().anyMatch(AgentMessageTree::isOpen);
  }

  /**
   * Returns the directories of the call's tool that only read, and need nothing from the sender.
   */
  public List<ToolDefinition> directories(RunInput.ToolRequested wanted) {
    return context.rules().tool(wanted.tool()).stream()
        .flatMap(it -> it.trust().directories().stream())
        .flatMap(it -> Stream.ofNullable(context.rules().tools().get(it)))
        .filter(it -> it.risk() == ToolRisk.READ && !it.trust().outside())
        .filter(it -> !it.confirm() && ConnectionTarget.of(it).isEmpty())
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

  private List<TaskExecution> lookups() {
    return context.state().get(caller.id()).children().stream()
        .map(context.state()::get)
        .filter(PlanningCalls::isPlanning)
        .filter(it -> it.asked().orElseThrow().callId().startsWith(PlanningCalls.LOOKUP_ID))
        .toList();
  }
}
