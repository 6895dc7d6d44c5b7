package io.signalbox.http.rest.account;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.account.ConnectionKey;
import io.signalbox.protocol.account.ConnectionLoan;
import io.signalbox.protocol.account.ConnectionLoanStore;
import io.signalbox.protocol.account.ConnectionService;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The routes with which people lend their connections. A person lends only tools that they may
 * call.
 */
public record ConnectionLoanRoutes(
    ModuleClients modules, ConnectionService connections, InstantSource clock) {
  private static final String PATH = "/v1/me/connections/{server}/grants";
  private static final int MAX_TOOLS = 100;
  private static final int MAX_WAITING = 500;
  private static final Pattern AGENT = Pattern.compile("\\S{1,200}");

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get(PATH, this::list).ownOr("connection:read", OwnerRule.HANDLER),
        HttpEndpoint.post(PATH, Urgency.ORDINARY, this::lend)
            .ownOr("connection:write", OwnerRule.HANDLER),
        HttpEndpoint.delete(PATH + "/{id}", Urgency.URGENT, this::end)
            .ownOr("connection:write", OwnerRule.HANDLER));
  }

  private ApiResponse list(ApiCall call) {
    ConnectionKey key = UserConnectionRoutes.keyOf(call);
    ObjectNode body = Json.object().set("items", Json.tree(connections.store().loans().list(key)));
    call.query("agent").ifPresent(it -> addWaiting(call, key, it, body));
    return ApiResponse.ok(body);
  }

  /** Lists the calls of tools that the caller could lend. It names only runs that they may see. */
  private void addWaiting(ApiCall call, ConnectionKey key, String agent, ObjectNode body) {
    requirePerson(call);
    requireBorrower(call, agent);
    var found =
        connections.store().loans().findWaiting(key.tenant(), key.server(), agent, MAX_WAITING);
    ArrayNode waiting = body.put("moreWaiting", found.size() == MAX_WAITING).putArray("waiting");
    for (ConnectionLoanStore.WaitingCall it : found) {
      if (it.tool().map(tool -> mayCall(call, tool)).orElse(true)) {
        ObjectNode item = waiting.addObject().put("startedAt", it.startedAt().toString());
        it.tool().ifPresent(tool -> item.put("tool", tool));
        if (call.visibility().accessTo(it.owner()) != AccessLevel.NONE
            && call.caller().rights().allowsInAnyNamespace("run:read")) {
          item.put("run", it.run()).put("owner", it.owner().principal());
        }
      }
    }
  }

  private static void requirePerson(ApiCall call) {
    if (!call.caller().owner().isPerson()) {
      throw ProblemException.notAllowed(
          "Only a person can lend a connection, and " + call.caller().id() + " is none.");
    }
  }

  private void requireBorrower(ApiCall call, String agent) {
    if (!agent.startsWith(ConnectionLoan.SERVICE_PREFIX)) {
      find(call, "agent", agent);
    }
  }

  private static boolean mayCall(ApiCall call, String tool) {
    return call.caller().rights().allowsInAnyNamespace("tool:" + tool + ":call");
  }

  private ApiResponse lend(ApiCall call) {
    requirePerson(call);
    ConnectionLoan loan = parse(call);
    requireBorrower(call, loan.agent());
    loan.tools().forEach(it -> requireLendable(call, loan.server(), it));
    connections.store().loans().add(call.tenant(), loan);
    return ApiResponse.created(
        PATH.replace("{server}", loan.server()) + "/" + loan.id(), Json.tree(loan));
  }

  private ConnectionLoan parse(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    String agent = fields.requiredText("agent");
    fields.matching("agent", AGENT, "must be the name of an agent or a service: principal");
    List<String> tools = fields.texts("tools").stream().distinct().toList();
    if (tools.isEmpty() || tools.size() > MAX_TOOLS) {
      fields.addError("tools", "must name from 1 to " + MAX_TOOLS + " tools");
    }
    Optional<Instant> until = fields.time("until").filter(clock.instant()::isBefore);
    if (until.isEmpty()) {
      fields.addError("until", "must be a time in the future");
    }
    fields.validate();
    ConnectionKey key = UserConnectionRoutes.keyOf(call);
    String id = UUID.randomUUID().toString();
    return new ConnectionLoan(id, key.principal(), key.server(), agent, tools, until.orElseThrow());
  }

  private void requireLendable(ApiCall call, String server, String name) {
    ToolDefinition tool = Json.fromTree(find(call, "tool", name).body(), ToolDefinition.class);
    if (!mayCall(call, name)) {
      throw ProblemException.notAllowed(
          "You cannot lend the tool " + name + ", because you may not call it.");
    }
    if (ConnectionTarget.of(tool).filter(it -> it.name().equals(server)).isEmpty()) {
      throw ProblemException.invalid(
          "The tool " + name + " does not use the connection to " + server + ".");
    }
  }

  private CatalogResource find(ApiCall call, String kind, String name) {
    return Blocking.await(modules.catalogFor(call).get(call.tenant(), kind, name)).resource();
  }

  private ApiResponse end(ApiCall call) {
    if (!connections.store().loans().delete(UserConnectionRoutes.keyOf(call), call.path("id"))) {
      throw ProblemException.notFound(
          "You have no loan " + call.path("id") + " of this connection.");
    }
    return ApiResponse.noContent();
  }
}
