package io.signalbox.http.rest.approval;

import static io.signalbox.http.rest.approval.ApprovalLinkPage.errorPage;
import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.FormParser;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ApprovalDecisionService;
import io.signalbox.http.runs.ModelContentInliner;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.notify.ApprovalLinkService.Reply;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.text.credential.CredentialMasker;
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
    ActionLog actions) {
  private static final int MAX_REASON_LENGTH = 2000;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/links/{token}", this::show).unauthenticated(),
        HttpEndpoint.post("/v1/links/{token}", Urgency.URGENT, this::decide).unauthenticated());
  }

  private ApiResponse show(ApiCall call) {
    return withValidLink(call, link -> page(loadApproval(link), link));
  }

  private ApiResponse page(ApprovalView view, Reply.Valid link) {
    if (!view.status().equals("open")) {
      return errorPage(
          410, "This request has been settled", "It is already " + view.status() + ".");
    }
    if (link.argumentsHash().isPresent() && !link.argumentsHash().equals(view.argumentsHash())) {
      String advice =
          "The arguments were changed after this link was sent, so the link is no longer valid.";
      return errorPage(410, "This request has changed", advice);
    }
    return formPage(new ApprovalLinkForm(view, Map.of()), link, Optional.empty());
  }

  private ApiResponse formPage(ApprovalLinkForm form, Reply.Valid link, Optional<String> error) {
    Principal reader = join(decisions.withTeamRoles(recipientOf(link), true));
    var related = new RelatedActionReader(modules, actions).readForLink(reader, form.approval());
    return ApprovalLinkPage.form(form, link, related, error);
  }

  private static Principal recipientOf(Reply.Valid link) {
    return new Principal(link.tenant(), link.principal(), Set.copyOf(link.roles()), false);
  }

  private ApprovalView loadApproval(Reply.Valid link) {
    RunId run = ApprovalIds.runOf(link.tenant(), link.approval());
    ApprovalView view =
        join(
            modules.runs().askApproval(run, to -> new RunCommand.GetApproval(link.approval(), to)));
    if (view.termsOrDefault().schema().isPresent()) {
      view = join(modules.blobInliner().blobs().resolve(link.tenant(), view));
    }
    return CredentialMasker.maskApproval(join(modelContent.inlineApproval(run, view)));
  }

  private ApiResponse decide(ApiCall call) {
    if (!call.mediaType().equals("application/x-www-form-urlencoded")) {
      throw ProblemException.unsupported(
          "Submit the page's form as application/x-www-form-urlencoded.");
    }
    Map<String, String> form =
        FormParser.parse(RequestBodyReader.text(call.body().toArrayUnsafe()));
    return withValidLink(call, link -> decide(call, link, form));
  }

  private ApiResponse decide(ApiCall call, Reply.Valid link, Map<String, String> form) {
    String decisionValue = form.getOrDefault("decision", "");
    String reason = form.getOrDefault("reason", "").strip();

    if (!decisionValue.equals("approve") && !decisionValue.equals("reject")) {
      return page(loadApproval(link), link);
    }
    // A decision without fields goes straight to the run, which also audits a late one.
    Optional<JsonNode> edited =
        decisionValue.equals("approve")
                && form.keySet().stream().anyMatch(it -> it.startsWith(ApprovalLinkForm.PREFIX))
            ? new ApprovalLinkForm(loadApproval(link), form).edited()
            : Optional.empty();
    String shortened = reason.substring(0, Math.min(reason.length(), MAX_REASON_LENGTH));
    var given = Optional.of(shortened).filter(it -> !it.isEmpty());
    var via = Optional.of("link:" + link.channel());
    var decision =
        new ApprovalDecisionService.Decision(
            decisionValue, recipientOf(link), given, edited, link.argumentsHash(), via);
    ApprovalView decided;
    try {
      RunId run = ApprovalIds.runOf(link.tenant(), link.approval());
      decided = join(decisions.decide(run, link.approval(), decision));
    } catch (ProblemException problem) {
      return problem.status() == 422
          ? formPage(
              new ApprovalLinkForm(loadApproval(link), form), link, Optional.of(describe(problem)))
          : errorPage(problem.status(), "The decision was not accepted", problem.detail());
    }
    // The link is marked after the run has the decision. The run would not accept it twice.
    join(modules.links().use(call.path("token"), decisionValue));
    return ApprovalLinkPage.confirmation(
        decisionValue, decided.status().equals("open") ? "Further approvals are required." : "");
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
