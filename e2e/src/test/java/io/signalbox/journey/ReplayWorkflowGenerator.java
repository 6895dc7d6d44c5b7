package io.signalbox.journey;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Generates workflows that reach the outside through random nestings of runs and agents. Each path
 * carries a marker of its own to its effect.
 */
final class ReplayWorkflowGenerator {
  /** The scope to which all generated memories go. */
  static final String SCOPE = "namespace:journey";

  /** The ways in which a task or an agent has an effect or notifies a person. */
  enum Effect {
    TOOL,
    HTTP,
    A2A,
    EVENT,
    MEMORY,
    APPROVED_TOOL,
    APPROVAL_TASK,
    REMOTE_AGENT,
    AGENT_TOOL,
    AGENT_APPROVED_TOOL,
    AGENT_MEMORY,
    AGENT_RECORD
  }

  private enum TaskNesting {
    RETRY,
    BRANCH,
    LOOP,
    CHILD,
    DETACHED_CHILD,
    COMPENSATION
  }

  private enum AgentNesting {
    ASK,
    TELL,
    HANDOFF,
    CREW_TOOL
  }

  private final Client client;
  private final Crews crews;
  private final String url;
  private final long seed;
  private final Random random;
  private final Deck<Effect> effects = new Deck<>(Effect.values());
  private final Deck<TaskNesting> taskNestings = new Deck<>(TaskNesting.values());
  private final Deck<AgentNesting> agentNestings = new Deck<>(AgentNesting.values());
  private final Map<String, String> paths = new LinkedHashMap<>();
  private int count;

  /** Deals values in random order, and every one before any is repeated. */
  private final class Deck<T> {
    private final List<T> all;
    private final Deque<T> remaining = new ArrayDeque<>();

    Deck(T[] values) {
      all = new ArrayList<>(List.of(values));
    }

    T next() {
      if (remaining.isEmpty()) {
        Collections.shuffle(all, random);
        remaining.addAll(all);
      }
      return remaining.remove();
    }
  }

  ReplayWorkflowGenerator(Client client, String url, long seed) {
    this.client = client;
    this.crews = new Crews(client);
    this.url = url;
    this.seed = seed;
    this.random = new Random(seed);
  }

  /** Deploys the tools, the channel and the event trigger that all workflows share. */
  static void deployResources(Client client, String url) throws Exception {
    Crews crews = new Crews(client);
    crews.put("secrets/hook", "value: 'a secret of sufficient length'");
    crews.put(
        "channels/ops", "{kind: webhook, config: {url: '%s/notify', secret: hook}}".formatted(url));
    String tool =
        "{kind: http, description: d, risk: write, %s config: {method: post, url: '%s/hit'}}";
    crews.put("tools/write", tool.formatted("", url));
    crews.put(
        "tools/approved",
        tool.formatted("approvers: ['role:admin'], approval: {notify: [ops]},", url));
    crews.put(
        "tools/remote",
        "{kind: a2a, description: d, risk: write, config: {url: '%s/hit/remote'}}".formatted(url));
    crews.put("agents/proxy", "{model: a2a/remote, tools: [remote]}");
    client.deploy(
        "triggered",
        "schedule: {on: {one: {with: {type: generated}}}}\n"
            + "do: [{a: {call: tool, with: {tool: write, arguments: {events: '${ . }'}}}}]");
  }

  /** Returns the description of each path so far, by its marker. */
  Map<String, String> paths() {
    return paths;
  }

  /** Returns this many tasks, each with a path of its own that has up to this many nestings. */
  List<String> tasks(int size, int maxDepth) throws Exception {
    List<String> tasks = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      String marker = name("mark") + "z";
      paths.put(marker, "seed " + seed);
      tasks.add(named(nested(marker, random.nextInt(maxDepth + 1), maxDepth)));
    }
    return tasks;
  }

  String name(String kind) {
    return kind + seed + "n" + ++count;
  }

  private <T> T take(Deck<T> deck, String marker) {
    T next = deck.next();
    paths.merge(marker, " > " + next, String::concat);
    return next;
  }

  private String named(String task) {
    return "{%s: %s}".formatted(name("task"), task);
  }

  /** A call that fails in a replay must not keep the later ones from being tried. */
  private String caught(String task, String retry) {
    return "{try: [%s], catch: {%s do: [%s]}}"
        .formatted(named(task), retry, named("{set: {failed: true}}"));
  }

  private String nested(String marker, int depth, int maxDepth) throws Exception {
    if (depth == 0) {
      return caught(effect(marker, random.nextInt(maxDepth + 1)), "");
    }
    TaskNesting nesting = take(taskNestings, marker);
    String inner = nested(marker, depth - 1, maxDepth);
    return switch (nesting) {
      case RETRY ->
          caught(
              "{do: [%s, %s]}".formatted(named(inner), raise()),
              "retry: {limit: {attempt: {count: 1}}},");
      case BRANCH -> "{fork: {branches: [%s, %s]}}".formatted(named(inner), named("{set: {n: 1}}"));
      case LOOP -> "{for: {in: '${ [1, 2] }'}, do: [%s]}".formatted(named(inner));
      case CHILD -> child(named(inner), "");
      case DETACHED_CHILD -> child(named(inner), "await: false,");
      case COMPENSATION -> {
        String done =
            "{set: {n: 1}, metadata: {signalbox: {compensate: [%s]}}}".formatted(named(inner));
        yield caught(child(named(done) + ", " + raise(), ""), "");
      }
    };
  }

  /** Returns a task that faults its run. */
  String raise() {
    return named("{raise: {error: {type: 'https://example.com/end', status: 500}}}");
  }

  private String child(String tasks, String options) throws Exception {
    String name = name("child");
    client.deploy(name, "do: [" + tasks + "]");
    return "{run: {%s workflow: {namespace: journey, name: %s, version: '1.0.0'}}}"
        .formatted(options, name);
  }

  private String effect(String marker, int agentDepth) throws Exception {
    Effect effect = take(effects, marker);
    String task =
        switch (effect) {
          case TOOL -> "{call: tool, with: {tool: write, arguments: {n: MARK}}}";
          case HTTP -> "{call: http, with: {method: post, endpoint: 'URL/hit', body: {n: MARK}}}";
          case A2A ->
              "{call: a2a, with: {method: message/send, server: 'URL/hit/a2a', parameters: {message: {parts: [{kind: text, text: MARK}]}}}}";
          case EVENT ->
              "{emit: {event: {with: {source: 'https://example.com/test', type: generated, data: {n: MARK}}}}}";
          case MEMORY -> "{call: memory, with: {scope: 'SCOPE', text: MARK}}";
          case APPROVED_TOOL -> "{call: tool, with: {tool: approved, arguments: {n: MARK}}}";
          case APPROVAL_TASK ->
              "{call: approval, with: {title: MARK, approvers: ['role:admin'], notify: [ops]}}";
          case REMOTE_AGENT -> "{call: agent, with: {agent: proxy, message: MARK}}";
          case AGENT_TOOL ->
              agents(marker, agentDepth, calling("tools: [write]", "write", "n: MARK"));
          case AGENT_APPROVED_TOOL ->
              agents(marker, agentDepth, calling("tools: [approved]", "approved", "n: MARK"));
          case AGENT_MEMORY ->
              agents(marker, agentDepth, calling("memory: ['SCOPE']", "memory.add", "text: MARK"));
          case AGENT_RECORD ->
              agents(
                  marker,
                  agentDepth,
                  "memory: ['SCOPE']\nrecord: 'SCOPE'\nscript: [{reply: MARK}]");
        };
    return fill(task, marker);
  }

  private String fill(String text, String marker) {
    return text.replace("MARK", marker).replace("URL", url).replace("SCOPE", SCOPE);
  }

  private static String calling(String abilities, String tool, String arguments) {
    return "%s\nscript: [{tool: %s, arguments: {%s}}, {reply: done}]"
        .formatted(abilities, tool, arguments);
  }

  /** Returns a task that reaches an agent with this definition through a chain of other agents. */
  private String agents(String marker, int depth, String definition) throws Exception {
    String agent = name("agent");
    crews.agent(agent, fill(definition, marker));
    if (depth == 0) {
      return random.nextBoolean()
          ? "{call: crew, with: {crew: %s, topic: Go}}".formatted(crew(agent))
          : "{call: agent, with: {agent: %s, session: named, message: Go}}".formatted(agent);
    }
    String message = "to: " + agent + ", message: Go";
    String sender =
        switch (take(agentNestings, marker)) {
          case ASK -> calling("messages: [" + agent + "]", "message.ask", message);
          case TELL -> calling("messages: [" + agent + "]", "message.tell", message);
          case HANDOFF -> calling("handoffs: [" + agent + "]", "message.handoff", message);
          case CREW_TOOL -> {
            String tool = "crew." + crew(agent);
            yield calling("tools: [" + tool + "]", tool, "topic: Go");
          }
        };
    return agents(marker, depth - 1, sender);
  }

  private String crew(String member) throws Exception {
    String name = name("crew");
    crews.put(
        "crews/" + name, "{process: round-robin, members: [%s], maxTurns: 1}".formatted(member));
    return name;
  }
}
