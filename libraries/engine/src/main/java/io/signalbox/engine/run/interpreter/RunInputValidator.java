package io.signalbox.engine.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.DataSchemaValidator;
import io.signalbox.engine.run.interpreter.agent.AgentMessageBuilder;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.decision.RunInput;
import io.signalbox.engine.run.interpreter.decision.WorkflowSecretAccess;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.connection.StoredSecret;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.ForkRun;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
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
    return checkInput(context.definition(), command.input().orElse(state.startInfo().input()))
        .or(
            () ->
                fork.approvedTask()
                    .or(
                        () ->
                            ApprovalHistory.findApprovalTask(context.definition())
                                .filter(_ -> !mayChangeWorkflow(context, command)))
                    .filter(_ -> mixesInputs || otherContext.isPresent())
                    .map(RunInputValidator::otherDataRefusal))
        .or(
            () ->
                fork.approvedTask()
                    .filter(_ -> context.rules().separatesTeams() && !restarts)
                    .filter(
                        _ ->
                            context.rules().hasSafeDefaults()
                                || !mayChangeWorkflow(context, command))
                    .map(RunInputValidator::secondUseRefusal))
        .or(() -> otherContext.flatMap(it -> checkContext(context, fork, it)));
  }

  /**
   * Returns a refusal if a fork could send a call again that was approved for its source. An agent
   * begins anew in a fork, so its calls are decided again.
   *
   * @param history the events that led to the state
   */
  public static Optional<Refusal> checkApprovedCalls(RunState state, Stream<RunEvent> history) {
    return history
        .filter(RunEvent.ApprovalDecided.class::isInstance)
        .map(it -> state.live().get(((RunEvent.ApprovalDecided) it).id()))
        .filter(it -> it != null && it.asked().isEmpty())
        .filter(it -> it.work() instanceof TaskState.Calling || it.work() instanceof TaskState.Held)
        .findFirst()
        .map(it -> secondUseRefusal(it.task()));
  }

  private static Refusal secondUseRefusal(String task) {
    return new Refusal.Conflict(
            "The approval of task %s covers one run. Fork before its decision, so that it is requested again."
                .formatted(task))
        .withCode(ErrorCode.RUN_STATE_CONFLICT);
  }

  /**
   * Earlier tasks decided whether to ask and what to show, so even a later approval is affected.
   * Only somebody who could also remove the approval may replace their data.
   */
  private static boolean mayChangeWorkflow(DecisionContext context, ForkRun command) {
    TenantRoles roles = context.rules().accessRules().roles();
    Owner author = context.rules().accessRules().owners().currentOwnerOf(context.definition());
    Predicate<Owner> isAuthor =
        it ->
            author.team().isPresent()
                ? author.team().equals(it.team())
                : author.principal().equals(it.principal());
    boolean isOfAuthors = command.caller().map(Caller::owner).filter(isAuthor).isPresent();
    boolean sharesOwner = isOfAuthors || !roles.teams().separated();
    return command
        .caller()
        .flatMap(it -> it.rights(roles))
        .filter(it -> it.allowsIn(context.definition().ref().namespace(), "workflow:write"))
        .filter(it -> sharesOwner || it.allowsInAllNamespaces("admin:role:write"))
        .isPresent();
  }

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
    WorkflowDefinition definition = context.definition();
    if (!definition.secrets().isEmpty() && !mayChangeWorkflow(context, fork.command())) {
      return Optional.of(contextRefusal("workflow:write"));
    }
    Optional<Permissions> rights =
        fork.command().caller().flatMap(it -> it.rights(context.rules().accessRules().roles()));
    WorkflowSecretAccess secrets = new WorkflowSecretAccess(definition, context.rules());
    for (String secret : definition.declaredSecrets()) {
      if (context.hasSecret(secret) && secrets.check(secret).isEmpty()) {
        String permission = StoredSecret.permission(secret);
        if (rights.filter(it -> it.allowsIn(definition.ref().namespace(), permission)).isEmpty()) {
          return Optional.of(contextRefusal(permission));
        }
      }
    }
    return fork.exportingTask()
        .flatMap(it -> DataSchemaValidator.of(definition).validate(it, "export", replacement))
        .map(it -> invalid("/context", it));
  }

  private static Refusal invalid(String pointer, String reason) {
    return new Refusal.Invalid(reason, List.of(new ValidationError(pointer, reason)));
  }

  private static Refusal contextRefusal(String permission) {
    return new Refusal.NotAllowed(
        "The workflow sends secrets, so replacing its context needs the permission %s for it. Fork without a context."
            .formatted(permission),
        "permission:" + permission);
  }
}
