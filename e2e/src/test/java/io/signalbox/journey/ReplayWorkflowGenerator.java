package io.signalbox.journey;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Generates workflows that reach the outside by every path, nested in child runs, parallel branches
 * and retries. Each path ends at an address of its own below {@code /hit}.
 */
final class ReplayWorkflowGenerator {
  /** The ways in which a run can have an effect or notify a person. */
  enum Route {
    TOOL,
    HTTP,
    A2A,
    EVENT,
    MEMORY,
    APPROVED_TOOL,
    APPROVAL_TASK,
    AGENT,
    AGENT_TO_AGENT,
    REMOTE_AGENT_TOOL,
    CREW
  }

  private final Client client;
  private final String url;
  private final Random random;
  private final Set<Route> used = EnumSet.noneOf(Route.class);
  private int count;

  ReplayWorkflowGenerator(Client client, String url, long seed) {
    this.client = client;
    this.url = url;
    this.random = new Random(seed);
  }

  /** Deploys the tools, agents, crew, channel and event trigger that the workflows use. */
  void deployResources() throws Exception {
    Crews crews = new Crews(client);
    crews.put("secrets/hook", "value: 'a secret of sufficient length'");
    crews.put(
        "channels/ops", "{kind: webhook, config: {url: '%s/notify', secret: hook}}".formatted(url));
    for (String name : List.of("tool", "event", "agent", "peer", "crew", "approved")) {
      crews.put(
          "tools/" + name,
          "{kind: http, description: d, risk: write, %s config: {method: post, url: '%s/hit/%s'}}"
              .formatted(
                  name.equals("approved")
                      ? "approvers: ['role:admin'], approval: {notify: [ops]},"
                      : "",
                  url,
                  name));
    }
    crews.put(
        "tools/remote",
        "{kind: a2a, description: d, risk: write, config: {url: '%s/hit/remote'}}".formatted(url));
    crews.agent(
        "worker",
        """
        tools: [agent]
        memory: [agent]
        record: agent
        script: [{tool: agent, arguments: {}}, {tool: memory.add, arguments: {text: 'Turn {{turn}}'}}, {reply: done}]
        """);
    crews.agent("peer", "tools: [peer]\nscript: [{tool: peer, arguments: {}}, {reply: done}]");
    crews.agent(
        "asker",
        "messages: [peer]\nscript: [{tool: message.ask, arguments: {to: peer, message: Go}}, {reply: done}]");
    crews.put("agents/proxy", "{model: a2a/remote, tools: [remote]}");
    crews.agent("member", "tools: [crew]\nscript: [{tool: crew, arguments: {}}, {reply: done}]");
    crews.put("crews/team", "{process: round-robin, members: [member], maxTurns: 1}");
    client.deploy(
        "triggered",
        "schedule: {on: {one: {with: {type: generated}}}}\ndo: [{a: {call: tool, with: {tool: event}}}]");
  }

  /** Returns the routes that the generated tasks have taken so far. */
  Set<Route> used() {
    return Set.copyOf(used);
  }

  /** Returns a list of tasks that takes these routes and a few random ones. */
  String tasks(List<Route> required) throws Exception {
    List<String> tasks = new ArrayList<>();
    for (Route route : required) {
      tasks.add(named(nested(route, 1 + random.nextInt(2))));
    }
    return tasks.toString();
  }

  private String tasks(Route required, int depth) throws Exception {
    List<String> tasks = new ArrayList<>(List.of(named(nested(required, depth))));
    if (random.nextInt(3) == 0) {
      tasks.add(named(nested(anyRoute(), depth)));
    }
    return tasks.toString();
  }

  private Route anyRoute() {
    return Route.values()[random.nextInt(Route.values().length)];
  }

  private String named(String task) {
    return "{t%d: %s}".formatted(++count, task);
  }

  private String nested(Route route, int depth) throws Exception {
    return switch (depth == 0 ? 0 : random.nextInt(4)) {
      // A call that fails in a replay must not keep the later ones from being tried.
      case 0 ->
          "{try: [%s], catch: {retry: {limit: {attempt: {count: 1}}}, do: [%s]}}"
              .formatted(named(leaf(route)), named("{set: {failed: true}}"));
      case 1 -> "{fork: {branches: %s}}".formatted(tasks(route, depth - 1));
      default -> {
        String name = "child" + ++count;
        client.deploy(name, "do: " + tasks(route, depth - 1));
        yield "{run: {workflow: {namespace: journey, name: %s, version: '1.0.0'}}}".formatted(name);
      }
    };
  }

  private String leaf(Route route) {
    used.add(route);
    int n = ++count;
    return switch (route) {
      case TOOL -> "{call: tool, with: {tool: tool, arguments: {n: %d}}}".formatted(n);
      case HTTP ->
          "{call: http, with: {method: post, endpoint: '%s/hit/http', body: {n: %d}}}"
              .formatted(url, n);
      case A2A ->
          "{call: a2a, with: {method: message/send, server: '%s/hit/a2a', parameters: {message: {parts: [{kind: text, text: Go}]}}}}"
              .formatted(url);
      case EVENT ->
          "{emit: {event: {with: {source: 'https://example.com/test', type: generated, data: {n: %d}}}}}"
              .formatted(n);
      case MEMORY ->
          "{call: memory, with: {scope: 'namespace:journey', text: 'Note %d'}}".formatted(n);
      case APPROVED_TOOL -> "{call: tool, with: {tool: approved, arguments: {n: %d}}}".formatted(n);
      case APPROVAL_TASK ->
          "{call: approval, with: {title: 'Go %d?', approvers: ['role:admin'], notify: [ops]}}"
              .formatted(n);
      // The agent notes the number of its turn, so a replay that used the real session would
      // differ.
      case AGENT ->
          "{call: agent, with: {agent: worker, session: named%1$d, message: 'Go %1$d'}}"
              .formatted(n);
      case AGENT_TO_AGENT -> "{call: agent, with: {agent: asker, message: 'Go %d'}}".formatted(n);
      case REMOTE_AGENT_TOOL ->
          "{call: agent, with: {agent: proxy, message: 'Go %d'}}".formatted(n);
      case CREW -> "{call: crew, with: {crew: team, topic: 'Go %d'}}".formatted(n);
    };
  }
}
