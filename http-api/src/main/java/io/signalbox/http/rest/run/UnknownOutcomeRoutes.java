package io.signalbox.http.rest.run;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ListResponses;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.NamespaceScopeGuard;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.view.Views;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Lists the calls whose unknown outcomes wait for a person, such as the writes of restored runs. A
 * page holds all such calls of its runs. The calls come from the runs themselves, so one that has
 * been resolved is never listed.
 */
public record UnknownOutcomeRoutes(ModuleClients modules) {
  private static final String KIND = "outcome";
  private static final int EVENTS_PER_READ = 2_000;

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/unknown-outcomes", this::list)
            .requires("run:read", OwnerRule.HANDLER)
            .inAnyNamespace());
  }

  private ApiResponse list(ApiCall call) {
    Optional<String> any = Optional.empty();
    var filter =
        new Views.RunFilter(
            call.tenant(),
            call.visibility(),
            any,
            any,
            any,
            any,
            any,
            Optional.empty(),
            Optional.empty(),
            Optional.of(KIND),
            true,
            true,
            any);
    var request = QueryParameters.listRequest(call, "startedAt");
    var page =
        join(
            modules.views().listRuns(filter, NamespaceScopeGuard.visibleNamespaces(call), request));
    List<JsonNode> items = new ArrayList<>();
    List<String> unreadable = new ArrayList<>(page.unreadable());
    for (Views.RunRow row :
        NamespaceScopeGuard.filter(call, page.items(), Views.RunRow::namespace)) {
      try {
        items.addAll(describe(call, row));
      } catch (ProblemException e) {
        // Neither a damaged run nor one that was just deleted may hide the calls of the others.
        if (ErrorCode.ENTITY_UNREADABLE.id().equals(e.errorCodeId())) {
          unreadable.add(row.id());
        } else if (e.status() != 404) {
          throw e;
        }
      }
    }
    return ListResponses.page(
        call, items, it -> it.path("run").asText(), it -> it, page.nextCursor(), unreadable);
  }

  private List<JsonNode> describe(ApiCall call, Views.RunRow row) {
    RunId run = new RunId(call.tenant(), row.id());
    List<RunView.WaitingFor> waits =
        join(modules.runs().get(run)).waitingFor().stream()
            .filter(it -> it.kind().equals(KIND))
            .toList();
    // The history is read second, so it has every resolution that preceded these waits.
    CallFacts facts = readFacts(run, waits.stream().flatMap(it -> it.id().stream()).toList());
    boolean mayRead = call.visibility().accessTo(row.owner()).allows(AccessLevel.READ);
    if (mayRead && !waits.isEmpty()) {
      call.noteReading(row.owner(), "excerpts", call.endpoint().pattern());
    }
    List<JsonNode> items = new ArrayList<>();
    for (RunView.WaitingFor wait : waits) {
      String key = wait.id().orElseThrow();
      ObjectNode item =
          Json.object().put("run", row.id()).put("task", wait.task()).put("call", key);
      JsonNode cause = facts.causes().getOrDefault(key, Json.object());
      if (!wait.keyUnknown()) {
        item.put("idempotencyKey", wait.idempotencyKey().orElse(key));
      }
      item.put("code", cause.path("code").asText(ErrorCode.OUTCOME_UNKNOWN.id()));
      item.set("resolvedCalls", Json.tree(facts.resolved()));
      if (mayRead) {
        item.put("target", wait.what()).put("reason", cause.path("why").asText());
        Optional.ofNullable(facts.arguments().get(key)).ifPresent(it -> item.set("arguments", it));
      }
      items.add(item);
    }
    return items;
  }

  /** The causes and arguments of some calls by key, and the calls that a person has resolved. */
  private record CallFacts(
      Map<String, JsonNode> causes, Map<String, JsonNode> arguments, Set<String> resolved) {}

  private CallFacts readFacts(RunId run, List<String> keys) {
    CallFacts facts = new CallFacts(new HashMap<>(), new HashMap<>(), new LinkedHashSet<>());
    long after = 0;
    boolean hasMore = !keys.isEmpty();
    while (hasMore) {
      Views.Events events = join(modules.views().history(run, after, EVENTS_PER_READ));
      for (Views.HistoryEvent event : events.items()) {
        JsonNode data = event.data();
        String key = data.path("key").asText();
        if (event.type().equals("tool.resolved")) {
          facts.resolved().add(key);
        } else if (keys.contains(key) && data.has("arguments")) {
          facts.arguments().put(key, data.path("arguments"));
        } else if (keys.contains(key) && event.type().equals("tool.unknown")) {
          facts.causes().put(key, data);
        }
        after = event.seq();
      }
      hasMore = events.more() && !events.items().isEmpty();
    }
    return facts;
  }
}
