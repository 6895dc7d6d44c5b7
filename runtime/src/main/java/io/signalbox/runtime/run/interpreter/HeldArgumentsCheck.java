package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.definition.ArgumentSchemaValidator;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Fails a tool call before its approval is requested if the executor would refuse its arguments
 * afterwards. The failure is the one that the executor reports.
 */
final class HeldArgumentsCheck {
  private static final Pattern PSEUDONYM = Pattern.compile("\\[[A-Z-]{2,24}_[0-9a-z]{10}]");

  private HeldArgumentsCheck() {}

  /** Fails the call and returns true if its arguments do not fit the tool's schema. */
  static boolean failIfInvalid(
      DecisionContext context, TaskExecution execution, ToolDefinition tool, JsonNode arguments) {
    // The run completes an internal tool's arguments, and a guardrail may replace a pseudonym with
    // its value. The executor checks these arguments in their final form.
    if (InternalTools.isInternal(tool) || PSEUDONYM.matcher(arguments.toString()).find()) {
      return false;
    }
    List<ValidationError> errors =
        ArgumentSchemaValidator.validate(tool.parameters(), arguments, "");
    if (errors.isEmpty()) {
      return false;
    }
    String detail =
        errors.stream()
            .map(it -> (it.pointer().isEmpty() ? "/" : it.pointer()) + ": " + it.message())
            .collect(Collectors.joining("; ", "The arguments do not fit the tool's schema: ", ""));
    if (execution.asked().isPresent()) {
      context.record(
          new RunEvent.CallSettled(
              execution.id(),
              execution.task(),
              context.run.id() + "-" + execution.id(),
              new Outcome.Failed("validation", 422, detail, Optional.empty())
                  .withCode(ErrorCode.ARGUMENTS_INVALID),
              "answer"));
      context.schedule(execution.id());
    } else {
      context.faults.raise(
          execution,
          WorkflowError.standard("validation", 422, "Validation error", detail, execution.task())
              .withCode(ErrorCode.ARGUMENTS_INVALID),
          Optional.empty());
    }
    return true;
  }
}
