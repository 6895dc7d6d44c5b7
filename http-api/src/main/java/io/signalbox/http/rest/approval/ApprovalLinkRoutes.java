package io.signalbox.http.rest.approval;

import static io.signalbox.http.rest.approval.ApprovalLinkPage.errorPage;
import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.FormParser;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.rest.run.ActionRoutes;
import io.signalbox.http.runs.ApprovalDecisionService;
import io.signalbox.http.runs.ApprovalIds;
import io.signalbox.http.runs.ModelContentInliner;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.approval.ItemAnswer;
import io.signalbox.protocol.approval.UserRequest;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.guardrail.HeldResults;
import io.signalbox.protocol.notify.ApprovalLinkService.Reply;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.text.credential.CredentialMasker;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Serves the page behind an approval link. Opening the link has no effect, so a mail scanner cannot
 * decide. Only the form's POST decides, once, as the person for whom the link was created.
 */
public record ApprovalLinkRoutes(
    ModuleClients modules,
    ApprovalDecisionService decisions,
    ModelContentInliner modelContent,
    ActionLog actions,
    CopyFreeze copyFreeze) {

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/links/{token}", this::show).unauthenticated(),
        HttpEndpoint.post("/v1/links/{token}", Urgency.URGENT, this::decide).unauthenticated());
  }

  private ApiResponse show(ApiCall call) {
    return withValidLink(call, link -> page(call, link));
  }

  private ApiResponse page(ApiCall call, Reply.Valid link) {
    ApprovalView view = loadApproval(link);
    if (link.request() != view.number()) {
      String advice =
          "The call needed another approval after this link was sent. Use the link in the newest message.";
      return errorPage(410, "This request has changed", advice);
    }
    if (!view.status().equals("open")) {
      return errorPage(
          410, "This request has been settled", "It is already " + view.status() + ".");
    }
    if (link.argumentsHash().isPresent() && !link.argumentsHash().equals(view.argumentsHash())) {
      String advice =
          "The arguments were changed after this link was sent, so the link is no longer valid. Use the link in the newest message.";
      return errorPage(410, "This request has changed", advice);
    }
    Principal reader = join(decisions.withTeamRoles(recipientOf(link), true));
    // A lead chooses the recipient of a team's link, so it does not show that person's other calls.
    Optional<RelatedActionReader.Related> related =
        join(decisions.findTeamOfChannel(link.tenant(), link.channel())).isPresent()
            ? Optional.empty()
            : new RelatedActionReader(modules, actions).readForLink(reader, view);
    ObjectNode approval = (ObjectNode) ApprovalRoutes.toJson(view, reader, copyFreeze).deepCopy();
    ApprovalRoutes.addKeyRevocation(modules, link.tenant(), view, approval);
    if (view.tool().isPresent()) {
      // Every reader of a channel can open its links, so they show less than the console does.
      approval.set("details", HeldResults.conceal(approval.path("details")));
      if (!link.showsUserRequest()) {
        UserRequest.removeFrom(approval.withObjectProperty("details"));
      }
      if (!offersEdit(view)) {
        approval.putArray("editable");
      }
      related.ifPresentOrElse(
          it -> addRelated(approval, it), () -> approval.put("relatedActionsUnavailable", true));
    }
    JsonNode content = Json.object().put("recipient", link.principal()).set("approval", approval);
    String warning =
        approval.has(ApprovalRoutes.PREDATES_RESTORE_FIELD)
            ? "<p class=\"no\">" + ApprovalText.RESTORE_WARNING + "</p>"
            : "";
    return ApprovalLinkPage.open(
        call.request(),
        view.title(),
        content,
        warning + ApprovalLinkPage.summary(view, link, related));
  }

  private static void addRelated(ObjectNode approval, RelatedActionReader.Related related) {
    related.addRejections(approval);
    for (RelatedActionReader.Item item : related.items()) {
      ObjectNode action = ActionRoutes.toJson(item.action()).retain("tool", "state", "at");
      item.arguments().ifPresent(it -> action.set("arguments", CredentialMasker.mask(it)));
      approval.withArrayProperty("relatedActions").add(action);
    }
    related.hidden().ifPresent(it -> approval.set("hiddenRelatedActions", Json.tree(it)));
  }

  /** A link edits only the values that the author of the request has declared editable. */
  private static boolean offersEdit(ApprovalView view) {
    return view.termsOrDefault().schema().isPresent() || view.editable().isPresent();
  }

  private static Principal recipientOf(Reply.Valid link) {
    return new Principal(link.tenant(), link.principal(), Set.copyOf(link.roles()), false);
  }

  private ApprovalView loadApproval(Reply.Valid link) {
    RunId run = ApprovalIds.runOf(link.tenant(), link.approval());
    ApprovalView view =
        join(
            modules.runs().askApproval(run, to -> new RunCommand.GetApproval(link.approval(), to)));
    view = join(modules.blobInliner().blobs().resolve(link.tenant(), view));
    return CredentialMasker.maskApproval(join(modelContent.inlineApproval(run, view)));
  }

  private ApiResponse decide(ApiCall call) {
    if (isJson(call)) {
      return withValidLink(call, link -> decideInJson(call, link));
    }
    if (!call.mediaType().equals("application/x-www-form-urlencoded")) {
      throw ProblemException.unsupported(
          "Send the decision as application/json or application/x-www-form-urlencoded.");
    }
    Map<String, String> form =
        FormParser.parse(RequestBodyReader.text(call.body().toArrayUnsafe()));
    return withValidLink(call, link -> decide(call, link, form));
  }

  private ApiResponse decide(ApiCall call, Reply.Valid link, Map<String, String> form) {
    String decisionValue = form.getOrDefault("decision", "");
    String reason = form.getOrDefault("reason", "").strip();

    if (!decisionValue.equals("approve") && !decisionValue.equals("reject")) {
      return page(call, link);
    }
    // A decision without fields goes straight to the run, which also audits a late one.
    Optional<JsonNode> edited =
        decisionValue.equals("approve")
                && form.keySet().stream().anyMatch(it -> it.startsWith(PostedFields.PREFIX))
            ? new PostedFields(loadApproval(link), form).edited()
            : Optional.empty();
    Optional<Instant> requestedAt = JsonFieldReader.of(Json.tree(form)).time("requestedAt");
    try {
      boolean isOpen =
          submit(call, link, decisionValue, reason, edited, requestedAt, Optional.empty())
              .status()
              .equals("open");
      return ApprovalLinkPage.confirmation(
          decisionValue, isOpen ? "Further approvals are required." : "");
    } catch (ProblemException problem) {
      return errorPage(problem.status(), "The decision was not accepted", describe(problem));
    }
  }

  private ApiResponse decideInJson(ApiCall call, Reply.Valid link) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String decision = fields.requiredChoice("decision", ApprovalRoutes.DECISIONS);
    String reason = fields.text("reason").orElse("");
    Optional<JsonNode> edited = fields.object("arguments");
    Optional<Instant> requestedAt = fields.time("requestedAt");
    if (edited.isPresent() && !offersEdit(loadApproval(link))) {
      fields.addError("arguments", "can be changed only after signing in");
    }
    Optional<List<ItemAnswer>> items = ApprovalRoutes.readItems(fields);
    fields.validate();
    var decided =
        (ObjectNode) Json.tree(submit(call, link, decision, reason, edited, requestedAt, items));
    return ApiResponse.rawJson(
        200,
        CredentialMasker.mask(
            decided.retain("status", "quorum", "decisions", "argumentsHash", "request")));
  }

  private ApprovalView submit(
      ApiCall call,
      Reply.Valid link,
      String choice,
      String reason,
      Optional<JsonNode> edited,
      Optional<Instant> requestedAt,
      Optional<List<ItemAnswer>> items) {
    var given = Optional.of(ApprovalRoutes.truncate(reason)).filter(it -> !it.isEmpty());
    var via = Optional.of("link:" + link.channel());
    var decision =
        new ApprovalDecisionService.Decision(
            choice,
            recipientOf(link),
            given,
            edited,
            new ApprovalDecisionService.Shown(
                Optional.of(link.request()), requestedAt, link.argumentsHash()),
            via,
            Optional.empty(),
            items);
    RunId run = ApprovalIds.runOf(link.tenant(), link.approval());
    ApprovalView decided = join(decisions.decide(run, link.approval(), decision));
    // The link is marked after the run has the decision. The run would not accept it twice.
    join(modules.links().use(call.path("token"), choice));
    return decided;
  }

  private static boolean isJson(ApiCall call) {
    return call.mediaType().equals("application/json");
  }

  private static String describe(ProblemException problem) {
    StringBuilder text = new StringBuilder(problem.detail());
    for (JsonNode error : problem.toResponse("").body().orElseThrow().path("errors")) {
      String field = error.path("pointer").asText().replaceFirst("^/(arguments/?)?", "");
      String label = field.isEmpty() ? "Data" : ApprovalText.label(field);
      text.append(" %s: %s.".formatted(label, error.path("message").asText()));
    }
    return text.toString();
  }

  private ApiResponse withValidLink(ApiCall call, Function<Reply.Valid, ApiResponse> handler) {
    return switch (join(modules.links().open(call.path("token")))) {
      case Reply.Valid link -> {
        try {
          yield handler.apply(link);
        } catch (ProblemException problem) {
          if (problem.status() != 404) {
            throw problem;
          }
          yield errorPage(410, "This request has been settled", "It no longer needs a decision.");
        }
      }
      case Reply.Used used ->
          invalidLinkPage(
              call,
              "approval-link-used",
              410,
              "This link has been used",
              "It was used to " + used.decision() + ". A link can be used only once.");
      case Reply.Expired _ ->
          invalidLinkPage(
              call,
              "approval-link-expired",
              410,
              "This link has expired",
              "Request a new notification, or decide in the console.");
      case Reply.Unknown _ ->
          invalidLinkPage(
              call,
              "approval-link-invalid",
              404,
              "This link is not valid",
              "The link may be truncated. Copy the complete URL from the message.");
      case Reply.Unavailable _ ->
          errorPage(503, "Temporarily unavailable", "Try again in a few seconds.");
    };
  }

  /**
   * Records only a POST in the audit trail, because it is an attempt to decide and viewing is
   * harmless.
   */
  private ApiResponse invalidLinkPage(
      ApiCall call, String rule, int status, String title, String text) {
    if (call.endpoint().method().equals("POST")) {
      decisions.recordInvalidLink(AuditNote.NO_TENANT, rule, title);
    }
    return errorPage(status, title, text);
  }
}
