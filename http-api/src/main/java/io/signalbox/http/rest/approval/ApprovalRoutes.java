package io.signalbox.http.rest.approval;

import static java.util.concurrent.CompletableFuture.failedStage;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.runs.ApprovalDecisionService;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceFilter;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Handling;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.ViewQuery;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The routes for approval requests and decisions. The requesting run is the authority on both. */
public final class ApprovalRoutes {
  private static final List<String> STATUSES =
      List.of("open", "approved", "rejected", "expired", "withdrawn");
  private static final List<String> DECISIONS = List.of("approve", "reject");

  private static final int MAX_REASON_LENGTH = 2000;

  private final ModuleClients modules;
  private final ApprovalDecisionService decisions;
  private final InstantSource clock;

  public ApprovalRoutes(
      ModuleClients modules, ApprovalDecisionService decisions, InstantSource clock) {
    this.modules = modules;
    this.decisions = decisions;
    this.clock = clock;
  }

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/approvals", this::list),
        HttpEndpoint.get("/v1/approvals/{id}", this::get),
        HttpEndpoint.post("/v1/approvals/{id}/decisions", this::decide)
            .requiresPermission("approval:decide")
            .urgent(),
        HttpEndpoint.post("/v1/approvals/{id}/claim", this::claim),
        HttpEndpoint.delete("/v1/approvals/{id}/claim", this::release),
        HttpEndpoint.post("/v1/approvals/{id}/delegations", this::delegate));
  }

  private CompletionStage<ApiResponse> list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    Optional<String> status = QueryParameters.choice(call, "status", STATUSES);
    if (QueryParameters.choice(call, "mine", List.of("true", "false"))
        .equals(Optional.of("true"))) {
      return listDecidable(call, limit, status);
    }
    return modules
        .views()
        .ask(
            ViewQuery.Reply.Approvals.class,
            to ->
                new ViewQuery.ListApprovals(
                    call.tenant(), status, limit, QueryParameters.cursor(call), to))
        .thenCompose(
            page ->
                NamespaceFilter.byRun(modules, call, page.items(), ApprovalView::run)
                    .thenApply(
                        items ->
                            ListResponses.page(
                                call,
                                items,
                                ApprovalView::id,
                                it -> HeldResultVisibility.toJson(it, call.caller()),
                                page.nextCursor(),
                                page.unreadable())));
  }

  /** Lists the approvals that the caller can decide now. */
  private CompletionStage<ApiResponse> listDecidable(
      ApiCall call, int limit, Optional<String> status) {
    if (status.isPresent() && !status.get().equals("open")) {
      throw ProblemException.invalid(
          "The query parameter mine can be combined only with status=open.");
    }
    return modules
        .views()
        .ask(
            ViewQuery.Reply.Approvals.class,
            to ->
                new ViewQuery.ListDecidable(
                    call.caller(), clock.instant(), limit, QueryParameters.cursor(call), to))
        .thenApply(
            page ->
                ListResponses.page(
                    call,
                    page.items(),
                    ApprovalView::id,
                    it -> HeldResultVisibility.toJson(it, call.caller()),
                    page.nextCursor(),
                    page.unreadable()));
  }

  private CompletionStage<ApiResponse> get(ApiCall call) {
    String id = call.path("id");
    return modules
        .runs()
        .askApproval(runOf(call, id), to -> new RunCommand.GetApproval(id, to))
        .thenApply(it -> show(call, it))
        .exceptionallyCompose(
            failure ->
                ProblemException.hasStatus(404, failure)
                    ? getSettled(call, id)
                    : failedStage(failure));
  }

  /**
   * Reads a settled approval from the journal's view, because the run knows only its open
   * approvals.
   */
  private CompletionStage<ApiResponse> getSettled(ApiCall call, String id) {
    return modules
        .views()
        .ask(
            ViewQuery.Reply.Approvals.class, to -> new ViewQuery.GetApproval(call.tenant(), id, to))
        .thenApply(
            page ->
                page.items().stream()
                    .findFirst()
                    .map(it -> show(call, it))
                    .orElseThrow(
                        () ->
                            ProblemException.notFound("There is no approval " + id + ".")
                                .withCode(ErrorCode.APPROVAL_NOT_FOUND)));
  }

  private CompletionStage<ApiResponse> decide(ApiCall call) {
    String id = call.path("id");
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    fields.requiredText("decision");
    String decision = fields.choice("decision", DECISIONS);
    Optional<String> reason = fields.text("reason").map(ApprovalRoutes::truncate);
    Optional<JsonNode> arguments = fields.object("arguments");
    Optional<String> hash = fields.text("argumentsHash");
    fields.validate();
    return decisions
        .decide(
            runOf(call, id),
            id,
            new ApprovalDecisionService.Decision(
                decision, call.caller(), reason, arguments, hash, Optional.empty()))
        .thenApply(it -> show(call, it));
  }

  private CompletionStage<ApiResponse> claim(ApiCall call) {
    return handle(call, Handling.CLAIM, Optional.empty(), Optional.empty());
  }

  private CompletionStage<ApiResponse> release(ApiCall call) {
    return handle(call, Handling.RELEASE, Optional.empty(), Optional.empty());
  }

  private CompletionStage<ApiResponse> delegate(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String to = fields.requiredText("to");
    Optional<String> reason = fields.text("reason").map(ApprovalRoutes::truncate);
    fields.validate();
    return handle(call, Handling.DELEGATE, Optional.of(to), reason);
  }

  private CompletionStage<ApiResponse> handle(
      ApiCall call, Handling handling, Optional<String> to, Optional<String> reason) {
    String id = call.path("id");
    return modules
        .runs()
        .askApproval(
            runOf(call, id),
            replyTo -> new RunCommand.Handle(id, handling, call.caller(), to, reason, replyTo))
        .thenApply(it -> show(call, it));
  }

  private static ApiResponse show(ApiCall call, ApprovalView approval) {
    return ApiResponse.ok(HeldResultVisibility.toJson(approval, call.caller()));
  }

  private static String truncate(String reason) {
    return reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) : reason;
  }

  private static RunId runOf(ApiCall call, String id) {
    return ApprovalIds.runOf(call.tenant(), id);
  }
}
