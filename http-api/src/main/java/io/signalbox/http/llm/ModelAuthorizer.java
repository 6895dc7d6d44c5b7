package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.codec.ProviderToolFinder;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.llm.exchange.AdmittedRequest;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.model.RouteNames;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.quota.ModelPayer;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.trace.Traces;
import java.util.List;
import java.util.Optional;

/** Checks that a caller may use a model and the tools that its provider runs. Methods block. */
record ModelAuthorizer(ModelDirectory directory) {
  ModelCallRules rules(ApiCall call) {
    return Blocking.await(directory.rules(call.tenant()));
  }

  /** Returns the request's route or model by its full name, or fails with 403. */
  String authorize(ApiCall call, ModelCallRules rules, ClientRequest request) {
    String model = request.model();
    if (!allows(call, rules, request.api(), model)) {
      String rule = "permission:" + permission(model);
      call.request()
          .getAttribute(ApiCall.SPAN)
          .ifPresent(
              it ->
                  Traces.startDenied(it, true, model, rule, NodeClock.now())
                      .finish(NodeClock.now()));
      throw refuse(
          call.caller().scopes().filter(it -> !allows(it, call, rules, request.api(), model)),
          permission(model),
          "This request needs the permission %s. %s"
              .formatted(permission(model), advise(call, rules, request.api(), model)));
    }
    return qualify(call, rules, request.api(), model);
  }

  /** A permission for a bare name does not cover the same model with its provider's name. */
  private String advise(ApiCall call, ModelCallRules rules, ModelApi api, String model) {
    String bare = model.substring(model.indexOf('/') + 1);
    return !bare.isEmpty()
            && allows(call, rules, api, bare)
            && qualify(call, rules, api, bare).equals(model)
        ? "This key may call the model only as %s. Write that name, or ask an administrator to add %s to the models of the key's team or role."
            .formatted(bare, model)
        : "GET /v1/models lists the models that this key may call, with names such as PROVIDER/MODEL.";
  }

  /**
   * Returns the call as paid by a team that lists the model, or fails with 403 if the caller named
   * another team. A job keeps its team, and its run chooses the payer of each call.
   */
  ApiCall choosePayer(ApiCall call, ModelCallRules rules, String model, String qualified) {
    Membership membership = call.caller().membership();
    Optional<String> other = findOtherPayer(call, rules, model, qualified);
    if (other.isPresent() && membership.namedTeam().isPresent()) {
      throw ProblemException.notOwner(
          "The team %s does not list the model %s, but the team %s does. Use a key of that team, or name it in the header Signalbox-Team."
              .formatted(membership.namedTeam().get(), model, other.get()));
    }
    return other
        .filter(_ -> !JobService.isJobRequest(call))
        .map(it -> call.withPrincipal(call.caller().with(membership.paidBy(it))))
        .orElse(call);
  }

  /** Returns the caller's team that lists the model, if the team that would pay does not. */
  Optional<String> findOtherPayer(
      ApiCall call, ModelCallRules rules, String model, String qualified) {
    if (model.startsWith(AdmittedRequest.AGENT_PREFIX)) {
      return Optional.empty();
    }
    var teams = call.caller().membership().teams();
    return ModelPayer.findOtherTeam(
        rules.teams(), call.caller().owner(), teams, model, List.of(qualified));
  }

  static void authorizeProviderTools(ApiCall call, ClientRequest request) {
    for (String type : ProviderToolFinder.find(request.api(), request.body())) {
      if (type.equals("mcp")) {
        requireServerUrls(request);
      }
      if (!ModelPermissions.allowsProviderTool(call.caller().rights(), type)) {
        String permission = ModelPermissions.providerToolPermission(type);
        throw refuse(
            call.caller().scopes().filter(it -> !ModelPermissions.allowsProviderTool(it, type)),
            permission,
            type.equals(ProviderToolFinder.FALLBACKS)
                ? "The request names other models in the field fallbacks or models. The gateway does not follow these fields, and takes fallbacks from a route. Remove the field, or grant the permission %s to pass it to a provider that reads it."
                    .formatted(permission)
                : "The request uses %s, which runs at the model's provider, where the gateway cannot check it. Remove it, or grant the permission %s."
                    .formatted(type, permission));
      }
    }
  }

  /**
   * A tool that is meant for LiteLLM has the gateway's key in its headers, so it must not leave.
   */
  private static void requireServerUrls(ClientRequest request) {
    for (JsonNode tool : request.body().tree().findParents("server_url")) {
      JsonNode url = tool.path("server_url");
      if (tool.path("type").asText().equals("mcp")
          && !url.isNull()
          && !url.asText().matches("(?i)https?://\\S+")) {
        throw ProblemException.invalid(
            "The server_url of an mcp tool must be an http or https address, because the model's provider calls it. Signalbox does not run tools for litellm_proxy. Call the gateway's tools at /mcp, or give them to a hosted agent.");
      }
    }
  }

  private static ProblemException refuse(
      Optional<Permissions> excludingScopes, String permission, String detail) {
    String cause =
        " This key's scopes exclude the permission, so a role alone cannot grant it. Use a key whose scopes include it.";
    return ProblemException.notPermitted(
        permission, excludingScopes.isPresent() ? detail + cause : detail);
  }

  boolean allows(ApiCall call, ModelCallRules rules, ModelApi api, String model) {
    return allows(call.caller().rights(), call, rules, api, model);
  }

  private boolean allows(
      Permissions rights, ApiCall call, ModelCallRules rules, ModelApi api, String model) {
    if (model.startsWith(AdmittedRequest.AGENT_PREFIX)) {
      return rights.allowsInAnyNamespace(permission(model));
    }
    var meanings =
        RouteNames.forPermission(rules.routes().keySet(), model, qualify(call, rules, api, model));
    return ModelPermissions.allows(rights, model, meanings);
  }

  String qualify(ApiCall call, ModelCallRules rules, ModelApi api, String model) {
    if (model.startsWith(AdmittedRequest.AGENT_PREFIX) || model.startsWith(ModelRoute.PREFIX)) {
      return model;
    }
    return RouteNames.find(rules.routes().keySet(), model).isPresent()
        ? ModelRoute.PREFIX + model
        : directory.qualify(call.tenant(), api, model);
  }

  private static String permission(String model) {
    return model.startsWith(AdmittedRequest.AGENT_PREFIX)
        ? model + ":message"
        : ModelPermissions.permission(model);
  }
}
