package io.signalbox.journey;

import io.signalbox.journey.MatrixRow.Hop;
import io.signalbox.journey.MatrixRow.Target;

/** Defines the target of a row, and the workflows, crews and agents that lead to it. */
record MatrixDefinitions(MatrixRow row, String rowName, MatrixStubs stubs) {

  MatrixCallee target() {
    String provider = row.entrance() == MatrixEntrance.TOKEN_COUNT ? "anthropic/" : "openai/";
    return switch (row.target()) {
      case TOOL, AGENT -> MatrixCallee.shared(row.target(), rowName);
      case MODEL -> MatrixCallee.shared(Target.MODEL, provider + rowName);
      case WORKFLOW -> new MatrixCallee(Target.WORKFLOW, rowName, "target");
      case CREW -> MatrixCallee.crew(rowName);
      case MEMORY, MEMORY_SEARCH -> new MatrixCallee(row.target(), rowName, "namespace:" + rowName);
      case KNOWLEDGE -> MatrixCallee.shared(Target.KNOWLEDGE, "knowledge:" + rowName);
    };
  }

  void defineTarget(Client admin) throws Exception {
    Target target = row.target();
    MatrixEvaluations.recordSources(admin, row, rowName);
    if (target == Target.TOOL || target == Target.WORKFLOW) {
      admin
          .put(
              "/v1/tools/" + rowName,
              "{kind: http, description: T, risk: read, config: {method: post, url: '%s'}}"
                  .formatted(stubs.service().url() + "/target/tool"))
          .expect(201);
    }
    if (target == Target.WORKFLOW) {
      String task = task(MatrixCallee.shared(Target.TOOL, rowName), "'${ .text }'");
      deploy(admin, target(), "1.0.0", "do: [{use: " + task + "}]").expect(201);
    }
    if (target == Target.AGENT || target == Target.CREW) {
      admin.put("/v1/agents/" + rowName, "{model: openai/%s}".formatted(rowName)).expect(201);
    }
    if (target == Target.CREW) {
      crew(admin, target(), MatrixCallee.shared(Target.AGENT, rowName)).expect(201);
    }
    if (target == Target.MEMORY_SEARCH) {
      admin.post("/v1/memory/" + target().name(), "{text: known}").expect(201);
    }
    if (target == Target.KNOWLEDGE) {
      admin.put("/v1/knowledge/" + rowName, "{}");
    }
  }

  /** Returns what the hop at this index is called in one attempt. */
  MatrixCallee hop(int index, String attempt) {
    String name = attempt + "-" + index;
    return switch (row.hops().get(index)) {
      case WORKFLOW, BUILT_IN_CHILD -> new MatrixCallee(Target.WORKFLOW, namespace(index), name);
      case CREW -> MatrixCallee.crew(name);
      case AGENT -> MatrixCallee.shared(Target.AGENT, "hop-" + name);
    };
  }

  String namespace(int index) {
    return rowName + "-hop" + index;
  }

  Client.Reply defineHop(Client author, int index, String attempt, String marker) throws Exception {
    MatrixCallee self = hop(index, attempt);
    MatrixCallee next = index + 1 < row.hops().size() ? hop(index + 1, attempt) : target();
    return switch (row.hops().get(index)) {
      case WORKFLOW, BUILT_IN_CHILD -> workflow(author, index, self, next, marker);
      case CREW -> crew(author, self, next);
      case AGENT -> author.put("/v1/agents/" + self.name(), agent(index, next));
    };
  }

  /** Deploys the version that a run is migrated from. It does not call the target. */
  void defineEarlierVersion(Client admin, MatrixCallee workflow) throws Exception {
    deploy(admin, workflow, "0.9.0", "do: [" + gate(workflow) + "]").expect(201);
  }

  /** Only the newest version of a workflow is scheduled. */
  void stopSchedule(Client admin, MatrixCallee workflow) throws Exception {
    deploy(admin, workflow, "2.0.0", "do: [{note: {set: {n: 1}}}]").expect(201);
    Eventually.get(
        "the schedule stops",
        () -> admin.get("/v1/schedules").expect(200).response().body(),
        it -> !it.contains(workflow.name()));
  }

  private Client.Reply workflow(
      Client author, int index, MatrixCallee self, MatrixCallee next, String marker)
      throws Exception {
    MatrixEntrance entrance = index == 0 ? row.entrance() : MatrixEntrance.REST;
    // Erasure reaches neither definitions nor received events, so a trigger computes its marker.
    String text =
        entrance.isTrigger()
            ? "'${ \"%s\" + \"%s\" }'".formatted(marker.substring(0, 3), marker.substring(3))
            : "'${ $workflow.input.text }'";
    String task =
        row.hops().get(index) == Hop.BUILT_IN_CHILD
            ? "{run: {workflow: {namespace: signalbox, name: %s, version: latest, input: %s}}}"
                .formatted(next.builtInWorkflow(), next.arguments(computed(next), text))
            : task(next, text);
    String onEvent = "schedule: {on: {one: {with: {type: %s%s}}}}\ndo: [";
    String start =
        switch (entrance) {
          case SCHEDULE -> "schedule: {every: PT2S}\ndo: [";
          case EVENT, EMIT -> onEvent.formatted("", self.name());
          case WEBHOOK -> onEvent.formatted("com.github.", self.name());
          case RETRY, FORK, MIGRATION -> "do: [" + gate(self) + ", ";
          case APPROVAL ->
              "do: [{sign: {call: approval, with: {title: Sign, approvers: ['role:admin']}}}, ";
          default -> "do: [";
        };
    return deploy(author, self, "1.0.0", start + "{use: " + task + "}]");
  }

  private String gate(MatrixCallee workflow) {
    return "{gate: {call: http, with: {method: get, endpoint: '%s/gate/%s'}}}"
        .formatted(stubs.service().url(), workflow.name());
  }

  /** An expression passes the check at deployment, so the run itself must refuse the call. */
  private static String computed(MatrixCallee callee) {
    return "'${ \"" + callee.name() + "\" }'";
  }

  private static String task(MatrixCallee callee, String text) {
    String arguments = callee.arguments(computed(callee), text);
    return switch (callee.kind()) {
      case WORKFLOW -> "{run: {workflow: " + arguments + "}}";
      case TOOL, MODEL, AGENT, CREW ->
          "{call: %s, with: %s}".formatted(MatrixRow.words(callee.kind()), arguments);
      case MEMORY, MEMORY_SEARCH, KNOWLEDGE -> "{call: memory, with: " + arguments + "}";
    };
  }

  private String agent(int index, MatrixCallee next) {
    // A crew gives its members the topic as a conversation, and the data unchanged.
    boolean isMember = index > 0 && row.hops().get(index - 1) == Hop.CREW;
    String scripted =
        ("{model: scripted/x, %s: ['%s'], script: [{tool: %s, arguments: {%s: 'TEXT'}},"
                + " {reply: 'TEXT'}]}")
            .replace("TEXT", isMember ? "{{data.text}}" : "{{message}}");
    String name = next.name();
    return switch (next.kind()) {
      case MODEL -> "{model: " + name + "}";
      case TOOL -> scripted.formatted("tools", name, name, "text");
      case AGENT ->
          scripted.formatted("messages", name, "message.ask", "to: " + name + ", message");
      case CREW -> scripted.formatted("tools", "crew." + name, "crew." + name, "topic");
      case MEMORY ->
          scripted.formatted("memory", name, "memory.add", "scope: '" + name + "', text");
      case WORKFLOW, MEMORY_SEARCH, KNOWLEDGE ->
          throw new IllegalArgumentException("No agent of the matrix calls " + next + ".");
    };
  }

  private static Client.Reply crew(Client author, MatrixCallee self, MatrixCallee member)
      throws Exception {
    return author.put(
        "/v1/crews/" + self.name(),
        "{process: round-robin, members: [{%s: %s}], maxTurns: 1}"
            .formatted(MatrixRow.words(member.kind()), member.name()));
  }

  private static Client.Reply deploy(
      Client author, MatrixCallee workflow, String version, String tasks) throws Exception {
    String text =
        "document: {dsl: '1.0.3', namespace: %s, name: %s, version: '%s'}\n"
                .formatted(workflow.namespace(), workflow.name(), version)
            + tasks;
    return author.send("POST", "/v1/workflows", text, "Content-Type", "application/yaml");
  }
}
