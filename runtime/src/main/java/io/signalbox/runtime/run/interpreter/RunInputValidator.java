package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.runtime.definition.DataSchemaValidator;
import io.signalbox.runtime.run.state.RunState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Applies the checks of a start to the data with which a run continues after a fork, a retry or a
 * migration. A run that failed these checks at its start must not pass them in another way. All
 * methods are pure.
 */
public final class RunInputValidator {
  private RunInputValidator() {}

  /** Returns a refusal if a run of this definition could not start with the input. */
  public static Optional<Refusal> checkInput(WorkflowDefinition definition, JsonNode input) {
    try {
      AgentMessageBuilder.validateCrewInput(definition.ref().namespace(), input);
    } catch (IllegalArgumentException e) {
      return Optional.of(invalid("/input", String.valueOf(e.getMessage())));
    }
    return DataSchemaValidator.of(definition)
        .validate("", "input", input)
        .map(it -> invalid("/input", it));
  }

  /**
   * Returns a refusal if a fork may not continue with its data.
   *
   * @param restarts whether the fork begins again at the first task, with its own input
   */
  static Optional<Refusal> checkFork(
      DecisionContext context, RunInput.Forked fork, boolean restarts) {
    RunState state = context.state();
    ForkRun command = fork.command();
    Optional<JsonNode> otherContext = command.context().filter(it -> !it.equals(state.context()));
    boolean mixesInputs =
        !restarts
            && command.input().filter(it -> !it.equals(state.startInfo().input())).isPresent();
    return checkInput(context.definition, command.input().orElse(state.startInfo().input()))
        .or(
            () ->
                ApprovalHistory.findApprovalTask(context.definition)
                    .or(fork::approvedTask)
                    .filter(_ -> mixesInputs || otherContext.isPresent())
                    .map(RunInputValidator::otherDataRefusal))
        .or(() -> otherContext.flatMap(it -> checkContext(context, fork, it)));
  }

  /**
   * Earlier tasks decided whether to ask and what to show, so even a later approval is affected.
   */
  private static Refusal otherDataRefusal(String task) {
    return new Refusal.Conflict(
            ("The approval of task %s covers only the data with which the run reached it. Fork at"
                    + " event 1 with the other input and without a context, so that it is requested again.")
                .formatted(task))
        .withCode(ErrorCode.RUN_STATE_CONFLICT);
  }

  /** No start can set the context, so it can steer a secret past the input's schema. */
  private static Optional<Refusal> checkContext(
      DecisionContext context, RunInput.Forked fork, JsonNode replacement) {
    WorkflowDefinition definition = context.definition;
    Stream<String> needed =
        definition.secrets().isEmpty()
            ? Stream.empty()
            : Stream.concat(
                Stream.of("workflow:write"),
                SecretBindings.permittedStored(definition, context.rules).stream()
                    .map(StoredSecret::permission));
    Optional<Permissions> rights =
        fork.command().caller().flatMap(it -> it.rights(context.rules.accessRules().roles()));
    return needed
        .filter(
            permission ->
                rights
                    .filter(it -> it.allowsIn(definition.ref().namespace(), permission))
                    .isEmpty())
        .findFirst()
        .<Refusal>map(
            it ->
                new Refusal.NotAllowed(
                    "The workflow sends secrets, so replacing its context needs the permission %s. Fork without a context."
                        .formatted(it),
                    "permission:" + it))
        .or(
            () ->
                fork.exportingTask()
                    .flatMap(
                        it ->
                            DataSchemaValidator.of(definition).validate(it, "export", replacement))
                    .map(it -> invalid("/context", it)));
  }

  private static Refusal invalid(String pointer, String reason) {
    return new Refusal.Invalid(reason, List.of(new ValidationError(pointer, reason)));
  }
}
