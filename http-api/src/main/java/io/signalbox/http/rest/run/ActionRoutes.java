package io.signalbox.http.rest.run;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.action.Action;
import io.signalbox.protocol.action.ActionCorrection;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Lists and corrects actions. A caller sees an action if it may list its run. */
public record ActionRoutes(ModuleClients modules, ActionLog actions) {
  private static final List<String> STATES =
      Stream.concat(Stream.of(CallState.values()).map(CallState::text), Stream.of("reversed"))
          .toList();
  private static final List<String> OUTCOMES = List.of("succeeded", "failed", "reversed");

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/actions", this::list)
            .ownOr("run:read", OwnerRule.HANDLER)
            .inAnyNamespace(),
        HttpEndpoint.post("/v1/actions/{id}/corrections", Urgency.ORDINARY, this::correct)
            .requires(ActionCorrection.PERMISSION, OwnerRule.OVERSEERS));
  }

  private ApiResponse correct(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String outcome = fields.requiredChoice("outcome", OUTCOMES);
    String reason = fields.requiredText("reason");
    fields.validate();
    Action action =
        actions
            .find(call.tenant(), call.path("id"))
            .orElseThrow(
                () -> ProblemException.notFound("There is no action " + call.path("id") + "."));
    Action corrected =
        new ActionCorrectionService(modules, actions)
            .correct(call, action, ActionCorrection.Verdict.parse(outcome), reason);
    boolean mayReadContent = call.visibility().listsContentOf(action.owner());
    return ApiResponse.ok(toJson(mayReadContent ? corrected : corrected.withoutContent()));
  }

  private ApiResponse list(ApiCall call) {
    Optional<String> tool = call.query("tool");
    Optional<String> state = QueryParameters.choice(call, "state", STATES);
    var filter = new ActionLog.Filter(tool, state, call.query("endUser"));
    int limit = QueryParameters.limit(call);
    Optional<String> cursor = QueryParameters.cursor(call);
    ActionLog.Page page = actions.list(call.tenant(), call.visibility(), filter, limit, cursor);
    var visible = join(NamespaceScopeGuard.filterByRun(modules, call, page.items(), Action::run));
    return ListResponses.page(
        call, visible, Action::id, ActionRoutes::toJson, page.nextCursor(), List.of());
  }

  /** Returns an action as the API shows it. */
  public static ObjectNode toJson(Action action) {
    ObjectNode json =
        Json.object()
            .put("id", action.id())
            .put("run", action.run())
            .put("tool", action.tool())
            .put("state", action.stateText())
            .put("unreported", action.unreported())
            .put("at", action.at().toString())
            .put("owner", action.owner().principal());
    action.owner().team().ifPresent(it -> json.put("team", it));
    action.owner().endUser().ifPresent(it -> json.put("endUser", it));
    action.amount().ifPresent(it -> json.put("amount", it));
    action.unit().ifPresent(it -> json.put("unit", it));
    action.correction().ifPresent(it -> json.set("correction", Json.tree(it)));
    return action.agent().isEmpty() ? json : json.put("agent", action.agent());
  }
}
