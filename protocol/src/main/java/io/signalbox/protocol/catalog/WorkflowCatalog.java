package io.signalbox.protocol.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.Views.HistoryEvent;
import io.signalbox.protocol.view.Views.SchedulePause;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The workflows and crews of a {@link Catalog}. A definition's text is YAML or JSON. */
public interface WorkflowCatalog {
  /** The place in a crew's compiled workflow that holds the crew's definition. */
  String CREW_DEFINITION = "/document/metadata/crew";

  /** Validates and stores a definition. The author's permissions must cover all that it uses. */
  CompletionStage<Catalog.Saved> deploy(Principal by, String text);

  /**
   * Compiles a crew and deploys it as the next major version of its workflow, unless the latest
   * version is identical. It counts as created only if the crew did not exist before.
   */
  CompletionStage<Catalog.Saved> putCrew(Principal by, String name, ObjectNode definition);

  /** Gets one version of a workflow, or the latest if no version is given. */
  CompletionStage<Catalog.Found> get(
      String tenant, String namespace, String name, Optional<String> version);

  /** Lists the versions of one workflow, or all workflows if no name is given, newest first. */
  CompletionStage<Catalog.Page> list(
      String tenant,
      Optional<String> namespace,
      Optional<String> name,
      int limit,
      Optional<String> cursor);

  /** Deletes a version. It is refused as a conflict while a run of that version is active. */
  CompletionStage<?> delete(String tenant, String namespace, String name, String version);

  /** Lets the principal take the place of the workflow's authors, and returns whether it exists. */
  CompletionStage<Boolean> adopt(Principal by, String namespace, String name);

  /** Keeps the schedule {@code NAMESPACE/NAME} from starting runs, also in its later versions. */
  CompletionStage<SchedulePause> pauseSchedule(Principal by, String schedule);

  /** Ends that pause without making up for it, and returns the first start time that it skips. */
  CompletionStage<Optional<Instant>> resumeSchedule(String tenant, String schedule);

  /** Finds the credentials that the versions of a workflow hold in plain text. */
  CompletionStage<List<String>> findCredentials(String tenant, WorkflowRef workflow);

  /**
   * Compares deployed definitions with their authors' current permissions, and returns the warnings
   * of those that have some, by digest.
   */
  CompletionStage<Map<String, List<ValidationError>>> findWarnings(
      String tenant, List<String> digests);

  /** Returns the warnings about the tasks of a stored definition. */
  CompletionStage<List<ValidationError>> lint(String tenant, JsonNode definition);

  /** Returns whether any task of the deployed definition with this digest may write. */
  CompletionStage<Boolean> mayWrite(String tenant, String digest);

  /**
   * Returns whether a workflow writes only through tools that have approvers and no standing grant.
   */
  CompletionStage<Boolean> hasOnlyReviewedWrites(String tenant, String digest);

  /** Validates a definition without storing it. */
  CompletionStage<Validated> validate(
      String tenant, String text, Permissions rights, Visibility visibility);

  /**
   * Evaluates an expression as a run would.
   *
   * @param variables the variables by name, without {@code $}
   */
  CompletionStage<Evaluated> evaluate(
      String tenant,
      String expression,
      JsonNode input,
      Map<String, JsonNode> variables,
      Instant now);

  /** Performs a dry run of a definition, which deploys, calls and stores nothing. */
  CompletionStage<DryRunResult> dryRun(DryRun request);

  /** The request for a dry run. */
  record DryRun(Principal by, String text, JsonNode input, List<TaskStub> standIns, Instant now) {
    public DryRun {
      standIns = List.copyOf(standIns);
    }
  }

  /**
   * The result of checking a definition.
   *
   * @param faults the errors, which are empty if it can be deployed
   * @param warnings the tool calls that would fail because of their arguments
   */
  record Validated(List<ValidationError> faults, List<ValidationError> warnings) {
    public Validated {
      warnings = List.copyOf(warnings);
      faults = List.copyOf(faults);
    }
  }

  /** The value of an expression, or its error. */
  record Evaluated(Optional<JsonNode> value, Optional<String> error) {}

  /**
   * The result of a dry run.
   *
   * @param asked the first of each task's requests for a result, a decision or events
   * @param requests all external requests in order, whether or not they had a stub
   * @param warnings the stubs that answered nothing or were refused
   * @param cut whether the dry run was stopped because it was too long
   */
  record DryRunResult(
      RunStatus status,
      Optional<JsonNode> output,
      Optional<WorkflowError> error,
      List<ExternalRequest> asked,
      List<ExternalRequest> requests,
      List<String> warnings,
      List<HistoryEvent> history,
      boolean cut) {
    public DryRunResult {
      asked = List.copyOf(asked);
      requests = List.copyOf(requests);
      warnings = List.copyOf(warnings);
      history = List.copyOf(history);
    }

    /**
     * An external request of a task.
     *
     * @param wants the stub field that answers it: {@code result}, {@code decision} or {@code
     *     events}
     * @param what the target of the call or question
     * @param with the arguments or the expected event's attributes
     */
    public record ExternalRequest(
        String task, String wants, String what, JsonNode with, boolean answered) {}
  }
}
