package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.evaluation.store.DecisionStore;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.SuiteStore;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.runs.DefinitionGuard;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.recording.RecordedHistory;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.replay.ComparisonOptions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds suites and cases for a caller. The content of a case is shown only to a caller that may
 * read all content of its source's kind, because the source itself may be gone. Methods block.
 */
public record SuiteAccess(SuiteStore store, DefinitionGuard guard) {
  /** The permission to set a requirement, and to change a suite that is required. */
  public static final String GATE_PERMISSION = "admin:suite:write";

  /** Returns a suite of the caller's team. */
  public Suite require(ApiCall call, String name) {
    var id = new ResourceId(ResourceId.SUITE, ResourceNames.validOrNotFound("suite", name));
    guard.require(call, id, AccessLevel.FULL);
    return find(call, name);
  }

  /** Reserves the name for the caller's team before the suite is stored. */
  void claim(ApiCall call, String name) {
    guard.claim(call, new ResourceId(ResourceId.SUITE, name));
  }

  /** Returns a suite whatever its owner is. */
  Suite find(ApiCall call, String name) {
    return store
        .find(call.tenant(), ResourceNames.validOrNotFound("suite", name))
        .orElseThrow(() -> ProblemException.notFound("There is no suite '" + name + "'."));
  }

  SuiteCase requireCase(ApiCall call, String suite, String name) {
    String suiteName = require(call, suite).name();
    String caseName = ResourceNames.validOrNotFound("case", name);
    var found = store.findCase(call.tenant(), suiteName, caseName);
    return found.orElseThrow(
        () -> ProblemException.notFound("The suite '%s' has no case '%s'.".formatted(suite, name)));
  }

  public List<SuiteCase> allCases(ApiCall call, Suite suite) {
    return store.listCases(call.tenant(), suite.name(), "", Suite.MAX_CASES);
  }

  /** Returns a permission that the caller lacks for the content of the case. */
  public static Optional<String> findMissingPermission(ApiCall call, SuiteCase saved) {
    Stream<String> needed =
        switch (saved.source().kind()) {
          case SuiteCase.Source.FILE -> Stream.of();
          case SuiteCase.Source.SESSION -> Stream.of("run:read", "thread:read", "agent:read");
          default -> Stream.of("run:read", "thread:read");
        };
    return needed.filter(it -> !call.caller().rights().allowsInAllNamespaces(it)).findFirst();
  }

  public static void requireReadable(ApiCall call, SuiteCase saved) {
    Optional<String> missing = findMissingPermission(call, saved);
    if (missing.isPresent()) {
      throw ProblemException.notPermitted(
          missing.get(),
          "The case '%s' holds the content of a %s, so it needs the permission %s in every namespace."
              .formatted(saved.name(), saved.source().kind(), missing.get()));
    }
  }

  /** Returns the content of a case, or fails if the caller may not read it or it has none. */
  public CaseContent load(ApiCall call, SuiteCase saved) {
    requireReadable(call, saved);
    return store
        .loadContent(call.tenant(), saved.id())
        .map(it -> requireHistoryReadable(call, saved, CaseContent.fromJson(it)))
        .orElseThrow(() -> unusable(saved));
  }

  /** Returns the content, unless it has a session's history that the caller may not read. */
  public static CaseContent requireHistoryReadable(
      ApiCall call, SuiteCase saved, CaseContent content) {
    if (RecordedHistory.hasContent(content.recording().path("input"))
        && !saved.source().kind().equals(SuiteCase.Source.FILE)
        && !call.caller().rights().allowsInAllNamespaces("agent:read")) {
      throw ProblemException.notPermitted(
          "agent:read",
          "The case '%s' holds the history of a session, so it needs the permission agent:read in every namespace."
              .formatted(saved.name()));
    }
    return content;
  }

  /**
   * The recording of a case, with the case's input as its task, and its stand-ins.
   *
   * @param onOpened binds the replay to the case, once it has been opened
   */
  public record SavedCase(
      Recording recording, List<ReplayOptions.StandIn> standIns, Runnable onOpened) {}

  /** Returns a case for a replay in the job of the request. */
  public SavedCase load(ApiCall call, String suite, String name) {
    if (!call.caller().rights().allowsInAllNamespaces("suite:read")) {
      throw ProblemException.notPermitted("suite:read");
    }
    SuiteCase saved = requireCase(call, suite, name);
    CaseContent content = load(call, saved);
    Recording recording = content.parseRecording();
    if (!store.registerCopy(JobService.runId(call), saved.id())) {
      throw unusable(saved);
    }
    return new SavedCase(
        content.input().isTextual() && recording.input() instanceof ObjectNode input
            ? recording.withInput(input.deepCopy().set("task", content.input()))
            : recording,
        content.options(ReplayOptions.LIVE, false, TextRules.NONE).standIns(),
        () -> store.decisions().bind(JobService.runId(call), saved.id()));
  }

  /** A trial's replay has the exclusions with which it was graded. Another one gets today's. */
  public ComparisonOptions review(String tenant, String replayId) {
    DecisionStore.Holder holder = store.decisions().findHolder(new RunId(tenant, replayId));
    List<String> exclude =
        holder instanceof DecisionStore.OfCase saved && !EvaluationRuns.isReserved(replayId)
            ? store.find(tenant, saved.suite()).map(it -> it.rules().exclude()).orElse(List.of())
            : List.of();
    return new ComparisonOptions(exclude, store.decisions().load(holder).byText());
  }

  public static ProblemException unusable(SuiteCase saved) {
    return ProblemException.conflict(
            saved.status() == SuiteCase.Status.MISSING
                ? "The file of the case '%s' has not been imported. Import the suite again."
                    .formatted(saved.name())
                : "The case '%s' was erased with its source. Delete it from the suite."
                    .formatted(saved.name()))
        .withCode(ErrorCode.SUITE_CASE_UNUSABLE);
  }

  /** An author who could weaken a required suite could publish anything. */
  public void requireChangeable(ApiCall call, String name) {
    List<String> requiredBy =
        store.find(call.tenant(), name).map(Suite::requiredBy).orElse(List.of());
    if (!requiredBy.isEmpty() && !call.caller().rights().allowsInAllNamespaces(GATE_PERMISSION)) {
      throw ProblemException.notPermitted(
          GATE_PERMISSION,
          "The suite '%s' is required by %s, so changing it needs the permission %s."
              .formatted(name, String.join(", ", requiredBy), GATE_PERMISSION));
    }
  }
}
