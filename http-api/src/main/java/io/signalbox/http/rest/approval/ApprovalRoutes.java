package io.signalbox.http.rest.approval;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.run.ActionRoutes;
import io.signalbox.http.runs.ApprovalDecisionService;
import io.signalbox.http.runs.ApprovalIds;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.http.runs.RunAccessGuard;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.approval.ItemAnswer;
import io.signalbox.protocol.approval.StandingGrant;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.FolderGrants;
import io.signalbox.protocol.run.HoldReason;
import io.signalbox.protocol.run.RepeatGrants;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunCommand.Handling;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.ApprovalInbox;
import io.signalbox.protocol.view.Views;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** The routes for approval requests and decisions. The requesting run is the authority on both. */
public record ApprovalRoutes(
    ModuleClients modules,
    ApprovalDecisionService decisions,
    ActionLog actions,
    CopyFreeze copyFreeze,
    InstantSource clock) {
  private static final List<String> STATUSES =
      List.of("open", "approved", "rejected", "expired", "withdrawn");
  static final List<String> DECISIONS = List.of("approve", "reject");

  static final String PREDATES_RESTORE_FIELD = "predatesRestore";

  private static final int MAX_REASON_LENGTH = 2000;
  private static final int MAX_SEARCH_LENGTH = 200;

  public List<HttpEndpoint> endpoints() {
    var release = ifVisible(it -> handle(it, Handling.RELEASE, Optional.empty(), Optional.empty()));
    var claim = ifVisible(it -> handle(it, Handling.CLAIM, Optional.empty(), Optional.empty()));
    return List.of(
        HttpEndpoint.get("/v1/approvals", this::list)
            .requires("approval:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.get("/v1/approvals/{id}", this::get)
            .requires("approval:read", OwnerRule.APPROVAL),
        HttpEndpoint.post("/v1/approvals/{id}/decisions", Urgency.URGENT, ifVisible(this::decide))
            .requires("approval:decide", OwnerRule.APPROVAL),
        HttpEndpoint.post("/v1/approvals/{id}/claim", Urgency.ORDINARY, claim)
            .requires("approval:claim", OwnerRule.APPROVAL),
        HttpEndpoint.delete("/v1/approvals/{id}/claim", Urgency.ORDINARY, release)
            .requires("approval:write", OwnerRule.APPROVAL),
        HttpEndpoint.post(
                "/v1/approvals/{id}/delegations", Urgency.ORDINARY, ifVisible(this::delegate))
            .requires("approval:delegations", OwnerRule.APPROVAL));
  }

  private ApiResponse list(ApiCall call) {
    int limit = QueryParameters.limit(call);
    Optional<String> status = QueryParameters.choice(call, "status", STATUSES);
    boolean isMine = QueryParameters.flag(call, "mine");
    if (isMine && (call.query("run").isPresent() || !status.orElse("open").equals("open"))) {
      throw ProblemException.invalid(
          "The query parameter mine can be combined only with status=open.");
    }
    boolean isHistory = QueryParameters.flag(call, "decidedByMe");
    if (isHistory && (isMine || status.isPresent() || call.query("run").isPresent())) {
      throw ProblemException.invalid(
          "The query parameter decidedByMe cannot be combined with mine, status or run.");
    }
    Optional<String> cursor = QueryParameters.cursor(call);
    String words = call.query("q").orElse("");
    ListRequest request = QueryParameters.listRequest(call, isHistory ? "votedAt" : "requestedAt");
    if (words.length() > MAX_SEARCH_LENGTH) {
      throw ProblemException.invalid(
          "The query parameter q can have at most " + MAX_SEARCH_LENGTH + " characters.");
    }
    if (isMine || isHistory) {
      var folder = isMine ? ApprovalInbox.Folder.WAITING : ApprovalInbox.Folder.DECIDED;
      var query = new ApprovalInbox.Query(folder, words, request);
      return toResponse(
          call, join(modules.views().listInbox(call.caller(), clock.instant(), query)));
    }
    if (request.counts() || request.order().isPresent() || !words.isEmpty()) {
      throw ProblemException.invalid(
          "The query parameters q, count and orderBy need mine=true or decidedByMe=true.");
    }
    Views.Page<ApprovalView> page =
        join(
            modules.views().listApprovals(call.caller(), status, call.query("run"), limit, cursor));
    List<ApprovalView> items =
        join(NamespaceScopeGuard.filterByRun(modules, call, page.items(), ApprovalView::run));
    return ListResponses.page(
        call,
        items,
        ApprovalView::id,
        listItems(call, items),
        page.nextCursor(),
        page.unreadable());
  }

  private ApiResponse toResponse(ApiCall call, ApprovalInbox inbox) {
    List<ApprovalInbox.Entry> entries = inbox.page().items();
    var render = listItems(call, entries.stream().map(ApprovalInbox.Entry::approval).toList());
    var response =
        ListResponses.page(
            call,
            entries,
            it -> it.approval().id(),
            it -> {
              ObjectNode item = render.apply(it.approval());
              it.vote().ifPresent(vote -> item.set("myVote", Json.tree(vote)));
              return item;
            },
            inbox.page().nextCursor(),
            inbox.page().unreadable());
    return ListResponses.withTotal(response, inbox.page().total());
  }

  private Function<ApprovalView, ObjectNode> listItems(ApiCall call, List<ApprovalView> items) {
    List<String> runs = items.stream().map(ApprovalView::run).distinct().toList();
    boolean seesAll = call.visibility().ignoresOwners();
    Map<String, Owner> owners =
        seesAll ? Map.of() : join(modules.views().findNamespaces(call.tenant(), runs)).owners();
    return it -> toListItem(call, it, owners.getOrDefault(it.run(), Owner.ADMINISTRATORS));
  }

  /** Another person's request is listed without its content, unless it asks the caller. */
  private ObjectNode toListItem(ApiCall call, ApprovalView approval, Owner owner) {
    ObjectNode item = (ObjectNode) toJson(approval, call.caller(), copyFreeze);
    if (approval.asks(call.caller())) {
      call.noteReading(owner, "excerpts", call.endpoint().pattern());
    } else if (call.visibility().auditsReadingOf(owner)) {
      item.remove(List.of("arguments", "schema", "terms", "preview", "delegations"));
      item.put("title", "Approval of " + approval.tool().orElse(approval.task()));
      item.putObject("details");
      item.path("decisions").forEach(it -> ((ObjectNode) it).remove(List.of("reason", "items")));
    }
    return item;
  }

  private ApiResponse get(ApiCall call) {
    ApprovalView approval = findVisible(call);
    ObjectNode json = (ObjectNode) toJson(approval, call.caller(), copyFreeze);
    if (isApprover(approval, call.caller())) {
      addKeyRevocation(modules, call.tenant(), approval, json);
    }
    return approval.tool().isEmpty() ? ApiResponse.ok(json) : showWithRelated(call, approval, json);
  }

  /** Warns an approver that the request may come from a key that is no longer trusted. */
  static void addKeyRevocation(
      ModuleClients modules, String tenant, ApprovalView approval, ObjectNode json) {
    if (approval.status().equals("open")) {
      var run = new RunId(tenant, approval.run());
      join(modules.views().findKeyRevocation(run, approval.requestedBy()))
          .ifPresent(it -> json.put("requesterKeyRevokedAt", it.toString()));
    }
  }

  /** The approval can be decided without its related actions, so a failure only leaves them out. */
  private ApiResponse showWithRelated(ApiCall call, ApprovalView approval, ObjectNode json) {
    var related = new RelatedActionReader(modules, actions).read(call, approval);
    if (related.isEmpty()) {
      return ApiResponse.ok(json.put("relatedActionsUnavailable", true));
    }
    related.get().addRejections(json);
    ArrayNode items = json.putArray("relatedActions");
    for (RelatedActionReader.Item item : related.get().items()) {
      ObjectNode action = ActionRoutes.toJson(item.action());
      item.arguments().ifPresent(it -> action.set("arguments", it));
      items.add(action);
    }
    related.get().hidden().ifPresent(it -> json.set("hiddenRelatedActions", Json.tree(it)));
    return ApiResponse.ok(json);
  }

  /**
   * A change answers with the approval, and its refusal describes it, so both need access to it.
   */
  private Function<ApiCall, ApiResponse> ifVisible(Function<ApiCall, ApprovalView> change) {
    return call -> {
      if (!call.visibility().ignoresOwners()) {
        findVisible(call);
      }
      return show(call, change.apply(call));
    };
  }

  /** Returns the approval in the path if it asks the caller, or if the caller may read its run. */
  private ApprovalView findVisible(ApiCall call) {
    String id = call.path("id");
    RunId run = runOf(call, id);
    var open = modules.runs().askApproval(run, to -> new RunCommand.GetApproval(id, to));
    // A run knows only its open approvals.
    ApprovalView approval =
        join(ProblemException.emptyIfNotFound(open))
            .or(() -> join(modules.views().findApproval(call.tenant(), id)))
            .orElseThrow(() -> missing(id));
    if (!call.visibility().ignoresOwners()) {
      Owner owner = join(new RunAccessGuard(modules).find(call, run.id())).owner();
      if (approval.asks(call.caller()) && call.caller().owner().endUser().isEmpty()) {
        call.noteReading(owner, "approval", id);
      } else {
        call.require(owner, AccessLevel.READ, "approval", id, () -> missing(id));
      }
    }
    return approval;
  }

  private static ProblemException missing(String id) {
    return ProblemException.notFound("There is no approval " + id + ".")
        .withCode(ErrorCode.APPROVAL_NOT_FOUND);
  }

  private ApprovalView decide(ApiCall call) {
    String id = call.path("id");
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String decision = fields.requiredChoice("decision", DECISIONS);
    Optional<String> reason = fields.text("reason").map(ApprovalRoutes::truncate);
    Optional<JsonNode> arguments = fields.object("arguments");
    var shown =
        new ApprovalDecisionService.Shown(
            fields.any("request").map(_ -> fields.integer("request", 1, 1, Integer.MAX_VALUE)),
            fields.time("requestedAt"),
            fields.text("argumentsHash"));
    boolean repeats = fields.flag("repeats", false);
    if (repeats && (!decision.equals("approve") || arguments.isPresent())) {
      fields.addError("repeats", "needs the decision approve, without arguments");
    }
    Optional<String> folder = fields.text("folder").map(it -> it.replaceFirst("(?<=.)/$", ""));
    if (folder.isPresent() && (!decision.equals("approve") || arguments.isPresent())) {
      fields.addError("folder", "needs the decision approve, without arguments");
    }
    Optional<Long> earlierCall =
        fields
            .any("earlierCall")
            .map(_ -> (long) fields.integer("earlierCall", 0, 1, Integer.MAX_VALUE));
    Optional<List<ItemAnswer>> items = readItems(fields);
    fields.validate();
    // Only a finalized cluster lists such calls, so no node that ignores the field gets it.
    if (earlierCall.isPresent() && findVisible(call).earlierCalls().isEmpty()) {
      throw ProblemException.invalid(
          "This approval lists no earlier call in details.earlierCalls. Decide it without earlierCall.");
    }
    ApprovalDecisionService.Decision made =
        new ApprovalDecisionService.Decision(
            decision,
            call.caller(),
            folder.map(it -> withFolder(reason, it)).or(() -> reason),
            arguments,
            shown,
            Optional.empty(),
            earlierCall,
            items);
    if (repeats && grantsOf(findVisible(call), true, Optional.empty(), call).isEmpty()) {
      throw ProblemException.invalid(
          "This approval cannot cover repeats, because it is not one person's approval of a local tool call under a policy or a taint rule. Approve it without repeats.");
    }
    folder.ifPresent(it -> requireOffered(findVisible(call), it));
    ApprovalView decided = join(decisions.decide(runOf(call, id), id, made));
    // The run has accepted the decision, so only an approver of the call can create its grants.
    if (decided.status().equals("approved")) {
      for (StandingGrant grant : grantsOf(decided, repeats, folder, call)) {
        join(
            modules.catalog().put(call.tenant(), StandingGrant.KIND, grant.id(), Json.tree(grant)));
      }
    }
    return decided;
  }

  private static void requireOffered(ApprovalView approval, String folder) {
    var folders = approval.details().path(FolderGrants.FOLDERS_FIELD);
    List<String> offered =
        folders
            .valueStream()
            .filter(_ -> approval.concernsLocalCall())
            .map(JsonNode::asText)
            .toList();
    if (!offered.contains(folder)) {
      String remedy =
          offered.isEmpty()
              ? "Approve it without a folder."
              : "It can add one of these: " + String.join(", ", offered) + ".";
      throw ProblemException.invalid(
          "This approval cannot add the folder %.200s. %s".formatted(folder, remedy));
    }
  }

  /** The grant expires, so the decision records the folder for the history and the audit log. */
  private static String withFolder(Optional<String> reason, String folder) {
    return truncate("Added the folder " + folder + " to the thread. " + reason.orElse("")).strip();
  }

  private List<StandingGrant> grantsOf(
      ApprovalView approval, boolean repeats, Optional<String> folder, ApiCall call) {
    String approver = call.caller().id();
    List<StandingGrant> grants = new ArrayList<>();
    if (repeats) {
      grants.addAll(RepeatGrants.of(approval, approver, clock.instant()));
    }
    folder.ifPresent(it -> grants.addAll(FolderGrants.of(approval, it, approver, clock.instant())));
    return grants;
  }

  static Optional<List<ItemAnswer>> readItems(JsonFieldReader fields) {
    return fields
        .any("items")
        .map(
            _ ->
                fields.objects("items").stream()
                    .map(
                        it ->
                            new ItemAnswer(
                                it.requiredChoice("decision", DECISIONS),
                                it.text("reason").map(ApprovalRoutes::truncate)))
                    .toList());
  }

  private ApprovalView delegate(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String to = fields.requiredText("to");
    Optional<String> reason = fields.text("reason").map(ApprovalRoutes::truncate);
    fields.validate();
    return handle(call, Handling.DELEGATE, Optional.of(to), reason);
  }

  private ApprovalView handle(
      ApiCall call, Handling handling, Optional<String> to, Optional<String> reason) {
    String id = call.path("id");
    RunEntityClient runs = modules.runs();
    return join(
        runs.askApproval(
            runOf(call, id),
            replyTo -> new RunCommand.Handle(id, handling, call.caller(), to, reason, replyTo)));
  }

  private ApiResponse show(ApiCall call, ApprovalView approval) {
    return ApiResponse.ok(toJson(approval, call.caller(), copyFreeze));
  }

  static String truncate(String reason) {
    return reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) : reason;
  }

  private static RunId runOf(ApiCall call, String id) {
    return ApprovalIds.runOf(call.tenant(), id);
  }

  /**
   * Limits what the reader of an approval sees. A result that a guardrail holds is shown only to
   * its approvers until it is approved. The user's request and the end user are shown to them, and
   * to those who may read the run.
   */
  static JsonNode toJson(ApprovalView approval, Principal reader, CopyFreeze copyFreeze) {
    ObjectNode json = (ObjectNode) Json.tree(approval);
    if (approval.status().equals("open")
        && copyFreeze.restoredAt().filter(approval.requestedAt()::isBefore).isPresent()) {
      json.put(PREDATES_RESTORE_FIELD, true);
    }
    if (approval.concernsLocalCall()) {
      json.put(ApprovalView.LOCAL_FIELD, true);
    }
    approval.editable().map(Json::tree).ifPresent(it -> json.set("editable", it));
    ApprovalText.preview(approval)
        .map(it -> mayReadRequest(approval, reader) ? it : it.withoutData())
        .ifPresent(it -> json.set("preview", Json.tree(it)));
    if (approval.tool().isEmpty() && json.get("terms") instanceof ObjectNode terms) {
      terms.remove("why");
      Optional.ofNullable(terms.remove("schema")).ifPresent(it -> json.set("schema", it));
    }
    // Only the approvals that guardrails request name a call and have no terms.
    boolean isGuardrailHold = HoldReason.of(approval) == HoldReason.Review.GUARDRAIL;
    boolean showsAll =
        !isGuardrailHold || approval.status().equals("approved") || isApprover(approval, reader);
    JsonNode details = showsAll ? approval.details() : HeldResults.conceal(approval.details());
    boolean showsRequest = approval.tool().isEmpty() || mayReadRequest(approval, reader);
    return json.set("details", showsRequest ? details : withoutRequest(details));
  }

  /** The routes have checked the run's owner and namespace, but not the permission to read runs. */
  private static boolean mayReadRequest(ApprovalView approval, Principal reader) {
    // The messages of an outside agent are in its thread, which has a permission of its own.
    String permission =
        approval.details().has(UserRequest.REFERENCE_FIELD) ? "thread:read" : "run:read";
    return isApprover(approval, reader)
        || reader.id().equals(approval.requestedBy())
        || reader.rights().allowsInAllNamespaces(permission);
  }

  /** Large details are a blob reference, which would give access to the request. */
  private static JsonNode withoutRequest(JsonNode details) {
    ObjectNode visible =
        details instanceof ObjectNode fields ? Json.object().setAll(fields) : Json.object();
    UserRequest.removeFrom(visible);
    return visible.without(ApprovalView.END_USER_FIELD);
  }

  private static boolean isApprover(ApprovalView approval, Principal reader) {
    return reader.localAdmin()
        || (!reader.id().equals(approval.requestedBy())
            && approval.termsOrDefault().neverBy().stream().noneMatch(reader::matches)
            && approval.asks(reader));
  }
}
