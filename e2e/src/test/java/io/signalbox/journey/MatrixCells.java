package io.signalbox.journey;

import io.signalbox.journey.MatrixRow.Control;
import io.signalbox.journey.MatrixRow.Hop;
import io.signalbox.journey.MatrixRow.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.regex.Pattern;

/**
 * Applies each control to one row. A row has its own target, and each cell has its own keys and
 * markers.
 *
 * @param refused collects the markers that must never reach a target
 */
record MatrixCells(
    Client admin, MatrixDatabase database, MatrixDefinitions definitions, Queue<String> refused) {

  private MatrixRow row() {
    return definitions.row();
  }

  /**
   * Proves that the row works with a role and with scopes that differ from those of the refused
   * cells only in the target's permission.
   */
  void reachWithoutControl() throws Exception {
    definitions.defineTarget(admin);
    String cell = definitions.rowName() + "-open-";
    String grants =
        grants(List.of(row().hops().contains(Hop.AGENT) ? "*" : definitions.target().namespace()));
    attempt(cell, "a", keys(cell, role(cell, grants) + ", scopes: " + grants)).assertReached();
  }

  /** Returns whether the cell's control also stops other rows, so that it must run alone. */
  boolean isExclusive(Control control) {
    return switch (control) {
      case BUDGET -> row().target().family() == Target.MEMORY;
      case FREEZE -> !freezeScope("").contains(definitions.rowName()) && !freezesHopAgent();
      case ROLE, SCOPE, NAMESPACE, GUARDRAIL, ERASURE -> false;
    };
  }

  void apply(Control control) throws Exception {
    String cell = definitions.rowName() + "-" + control.name().toLowerCase(Locale.ROOT) + "-";
    switch (control) {
      case ROLE -> deny(control, cell, role(cell, grants(List.of())));
      case SCOPE -> deny(control, cell, "scopes: " + grants(List.of()));
      case NAMESPACE -> deny(control, cell, role(cell, grants(List.of("elsewhere"))));
      case BUDGET -> budget(cell);
      case FREEZE -> freeze(cell);
      case GUARDRAIL -> guardrail(cell);
      case ERASURE -> {
        MatrixAttempt attempt = attempt(cell, "a", keys(cell, "roles: [member]"));
        attempt.assertReached();
        new MatrixErasure(admin, database, definitions, attempt).verify();
      }
    }
  }

  /**
   * The key that sends the request, and the one that needs the permission. Both may be the same.
   */
  private record Keys(Client caller, Client accountable) {}

  private Keys keys(String cell, String rights) throws Exception {
    if (row().accountable() == MatrixRow.CALLER) {
      Client caller = key(cell + "caller", rights);
      return new Keys(caller, caller);
    }
    return new Keys(key(cell + "caller", "roles: [member]"), key(cell + "author", rights));
  }

  private Client key(String name, String rights) throws Exception {
    String key = "{principal: 'service:%s', %s}".formatted(name, rights);
    return admin.as(admin.post("/v1/keys", key).expect(201).json().path("secret").asText());
  }

  private String role(String cell, String grants) throws Exception {
    admin.put("/v1/roles/" + cell + "role", "permissions: " + grants).expect(201);
    return "roles: [" + cell + "role]";
  }

  /** Returns the rights for every hop, and for the target in the given namespaces. */
  private String grants(List<String> targetNamespaces) {
    List<String> grants =
        new ArrayList<>(
            List.of(
                "'mcp:*', 'run:read', 'run:fork', 'workflow:write', 'agent:write'",
                "'agent:hop-*:message'"));
    String grant = "{namespace: '%s', permission: '%s'}";
    grants.add(grant.formatted(definitions.rowName() + "-hop*", "run:start"));
    grants.add(grant.formatted("signalbox", "run:start"));
    grants.add(MatrixEvaluations.GRANTS);
    if (row().target() != Target.CREW) {
      grants.add(grant.formatted("crews", "run:start"));
    }
    if (row().entrance() == MatrixEntrance.REPLAY) {
      grants.add("'thread:read'");
    }
    if (row().target() == Target.MEMORY) {
      grants.add("'memory:*:read'");
    }
    targetNamespaces.forEach(it -> grants.add(grant.formatted(it, permission())));
    return grants.toString();
  }

  /** An agent starts a crew through a built-in tool, and its caller needs that tool. */
  private String permission() {
    MatrixCallee target = definitions.target();
    return row().way() == MatrixRow.Way.AGENT && target.kind() == Target.CREW
        ? "tool:crew." + target.name() + ":call"
        : target.permission();
  }

  private MatrixAttempt attempt(String cell, String suffix, Keys keys) {
    return new MatrixAttempt(
        admin, database, definitions, cell, suffix, keys.caller(), keys.accountable());
  }

  private void expectRefusal(Control control, MatrixAttempt attempt, String refusal)
      throws Exception {
    if (ControlMatrix.findExemption(row(), control).isPresent()) {
      attempt.assertReached();
      return;
    }
    attempt.assertRefused(Pattern.compile(refusal));
    if (control != Control.FREEZE) {
      attempt.awaitEnd();
      refused.add(attempt.marker());
    }
  }

  private void deny(Control control, String cell, String rights) throws Exception {
    String refusal = "permission:" + Pattern.quote(permission());
    if (row().target() == Target.MEMORY && row().accountable() == MatrixRow.CALLER) {
      refusal += "|memory-scope";
    }
    if (row().hops().isEmpty()) {
      // These entrances answer as if a target that the caller may not use did not exist.
      refusal +=
          switch (row().entrance()) {
            case MCP, MCP_STATELESS -> "|Unknown tool: ";
            case A2A, A2A_ALL_SKILLS, A2A_LEGACY -> "|There is no such skill";
            case REST -> "|workflow_not_found";
            default -> "";
          };
    }
    expectRefusal(control, attempt(cell, "a", keys(cell, rights)), refusal);
  }

  /** The first attempt uses the only call of the budget, which proves that the call is counted. */
  private void budget(String cell) throws Exception {
    String name = cell + "limit";
    String model =
        row().target() == Target.MODEL
            ? definitions.target().name()
            : "openai/" + definitions.rowName();
    String payer = row().entrance().isTrigger() ? "" : ", key: 'service:" + cell + "caller'";
    if (startsWithWorkflow()) {
      payer += ", namespace: " + definitions.namespace(0);
    }
    String scope =
        switch (row().target()) {
          case TOOL, WORKFLOW -> "{tool: " + definitions.rowName() + payer + "}";
          case MODEL, AGENT, CREW -> "{model: " + model + payer + "}";
          case MEMORY, MEMORY_SEARCH, KNOWLEDGE -> "'key:system:memory'";
        };
    admin
        .put("/v1/budgets/" + name, "{scope: %s, limits: {calls: 1}}".formatted(scope))
        .expect(201);
    try {
      Keys keys = keys(cell, "roles: [member]");
      attempt(cell, "a", keys).assertReached();
      expectRefusal(Control.BUDGET, attempt(cell, "b", keys), name);
    } finally {
      admin.send("DELETE", "/v1/budgets/" + name, "").expect(204);
    }
  }

  private boolean startsWithWorkflow() {
    return !row().hops().isEmpty() && definitions.hop(0, "").kind() == Target.WORKFLOW;
  }

  private boolean freezesHopAgent() {
    return row().target() == Target.MODEL && row().hops().contains(Hop.AGENT);
  }

  /** No freeze names a model, so the agent or the namespace that calls it is frozen. */
  private String freezeScope(String attempt) {
    MatrixCallee target = definitions.target();
    int last = row().hops().size() - 1;
    return switch (row().target()) {
      case TOOL -> "tool:" + target.name();
      case AGENT -> "agent:" + target.name();
      case WORKFLOW, CREW, MEMORY, MEMORY_SEARCH -> "namespace:" + target.namespace();
      case KNOWLEDGE -> "everything";
      case MODEL ->
          freezesHopAgent()
              ? "agent:" + definitions.hop(last, attempt).name()
              : last < 0 ? "everything" : "namespace:" + definitions.namespace(last);
    };
  }

  private void freeze(String cell) throws Exception {
    Keys keys = keys(cell, "roles: [member]");
    String freeze = "{scope: '%s', reason: %sdrill}".formatted(freezeScope(cell + "a"), cell);
    String id = admin.post("/v1/freezes", freeze).expect(201).json().path("id").asText();
    MatrixAttempt attempt = attempt(cell, "a", keys);
    try {
      expectRefusal(Control.FREEZE, attempt, "freeze:" + id + "|" + cell + "drill");
    } finally {
      admin.send("DELETE", "/v1/freezes/" + id, "").expect(204);
    }
    attempt.awaitEnd();
  }

  /** The guardrail names the first workflow's namespace, so it has to follow the work. */
  private void guardrail(String cell) throws Exception {
    String name = cell + "check";
    Target target = row().target();
    boolean callsTool = target == Target.TOOL || target == Target.WORKFLOW;
    String where = "";
    if (target == Target.MEMORY || target == Target.MEMORY_SEARCH) {
      where = ", namespaces: [" + definitions.rowName() + "]";
    } else if (startsWithWorkflow()) {
      where = ", namespaces: [" + definitions.namespace(0) + "]";
    }
    if (target == Target.AGENT || target == Target.CREW) {
      where += ", agents: [" + definitions.rowName() + "]";
    }
    admin
        .put(
            "/v1/guardrails/" + name,
            "{checks: [{detector: words, any: [%s], 'on': [%s], action: block}]%s}"
                .formatted(
                    MatrixAttempt.marker(cell + "a"), callsTool ? "arguments" : "input", where))
        .expect(201);
    try {
      expectRefusal(Control.GUARDRAIL, attempt(cell, "a", keys(cell, "roles: [member]")), name);
    } finally {
      admin.send("DELETE", "/v1/guardrails/" + name, "").expect(204);
    }
  }
}
