package io.signalbox.http.crew;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Fields;
import io.signalbox.protocol.Json;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Validates a crew definition, reporting all errors at once, and compiles it to a workflow. */
final class Crew {
  private static final List<String> PROCESSES =
      List.of(
          "sequential",
          "parallel",
          "graph",
          "hierarchical",
          "orchestrator",
          "round-robin",
          "selector",
          "swarm",
          "debate");
  private static final String SPENT =
      "{tokens: ($context.tokens + .usage.inputTokens + .usage.outputTokens), money:"
          + " ($context.money + (.usage.costMicros // 0) / 1000000)}";
  private static final int USUAL_TURNS = 50;
  private final Fields fields;
  private final Roster roster;
  private final String process;
  private final Ends ends = new Ends();
  private final Parts parts = new Parts();

  Crew(String name, ObjectNode definition) {
    ObjectNode spelt = definition.deepCopy();
    if (spelt.get("members") instanceof ArrayNode all) {
      for (int i = 0; i < all.size(); i++) {
        if (all.get(i).isTextual()) {
          all.set(i, Json.object().set("agent", all.get(i)));
        }
      }
    }
    fields = Fields.of(spelt);
    roster = new Roster(fields);
    process = fields.choice("process", PROCESSES);
    parts
        .put("name", name)
        .put("crew", definition)
        .put("title", fields.text("description").orElse("The crew " + name));
    parts
        .literal("members", roster.names())
        .literal("roster", roster.text())
        .code("spent", SPENT)
        .code("next", Json.tree(roster.names()) + " | .[$turn % length]");
    fields.object("until").ifPresent(_ -> ends.until(fields.inside("until")));
    parts.put(
        "steps",
        switch (process) {
          case "round-robin", "selector", "swarm" -> talk();
          case "debate" -> debate();
          default -> tasks();
        });
    turn();
  }

  List<Roster.Need> needs() {
    return roster.needs;
  }

  /** Returns the workflow. Fails with all validation errors, including missing dependencies. */
  JsonNode workflow(String version) {
    fields.check();
    return parts.put("version", version).make("workflow");
  }

  /** Limits the number of turns, so that the crew ends whatever its other conditions are. */
  private void bound(int needed) {
    int most =
        fields.integer(
            "maxTurns",
            Math.max(USUAL_TURNS, Math.max(needed, ends.messages) + 1),
            1,
            Ends.MOST_TURNS);
    ends.also("maxTurns", "$context.messages >= " + most);
    parts.put("maxTurns", most).code("over", ends.over()).code("ends", ends.reasons());
  }

  private void noTalk() {
    if (ends.finish.isPresent() || !ends.handoffs.isEmpty()) {
      fields.fault(
          "until",
          "finish and handoff apply only to the round-robin, selector and swarm processes; use"
              + " output and accept for a task");
    }
  }

  private JsonNode tasks() {
    noTalk();
    boolean led = process.equals("hierarchical") || process.equals("orchestrator");
    Optional<String> manager = led ? roster.need(fields, "manager", "agent") : Optional.empty();
    if (led) {
      parts.put("manager", fields.need("manager"));
    }
    if (process.equals("orchestrator")) {
      ends.also("stalled", "$context.stuck == true");
    }
    List<Fields> all = fields.each("tasks");
    bound(3 * all.size());
    Tasks tasks = new Tasks(roster, parts, process, manager, ends.over());
    if (all.size() > 200 || (all.isEmpty() && !led)) {
      fields.fault("tasks", "must have 1 to 200 tasks");
    } else if (all.isEmpty()) {
      tasks.add(
          Fields.of(
              Json.object()
                  .put("name", "topic")
                  .put("description", "Do what the user has asked.")));
    } else {
      all.forEach(tasks::add);
    }
    return tasks.steps();
  }

  private JsonNode talk() {
    if (fields.flag("stopLoops", true)) {
      ends.also("stalled", "$context.last.stalled == true");
    }
    if (!ends.handoffs.isEmpty()) {
      parts.put("handoffs", ends.handoffs);
    }
    if (process.equals("swarm")) {
      swarm();
    }
    if (process.equals("selector")) {
      selector(fields.inside("selector"));
    }
    ends.finish.ifPresent(
        it ->
            parts
                .literal(
                    "finish",
                    it.object("schema").orElseGet(() -> Json.object().put("type", "object")))
                .put("check", roster.check(it, parts, "what the user has asked")));
    bound(roster.members.size());
    return parts.make("talk");
  }

  private void swarm() {
    JsonNode members = Json.tree(roster.names());
    ObjectNode own = Json.object();
    roster.members.stream()
        .filter(it -> !it.handoffs().isEmpty())
        .forEach(it -> own.set(it.name(), Json.tree(it.handoffs())));
    parts.code(
        "handoffs", "(%s[.member] // %s) + %s".formatted(own, members, Json.tree(ends.handoffs)));
    parts.code(
        "next",
        "%s as $all | ($context.last.handoff.to | select(IN($all[]))) // $context.holder // $all[0]"
            .formatted(members));
    parts.put("agents", roster.names("agent")).put("holding", parts.make("holding"));
    if (roster.members.stream().limit(1).anyMatch(it -> !it.kind().equals("agent"))) {
      fields.fault("members", "must start with an agent in a swarm");
    }
    ends.also(
        "answered",
        "($context.last | .by == $context.holder and .handoff == null and .finished == null)");
  }

  private void selector(Fields selector) {
    Optional<String> agent = roster.need(selector, "agent", "agent");
    Optional<String> expression = selector.text("expression").map(Parts::bare);
    if (agent.isPresent() == expression.isPresent()) {
      selector.faultAt("", "must have exactly one of agent and expression");
    }
    agent.ifPresent(it -> parts.put("selector", it).code("next", ".data.next"));
    expression.ifPresent(
        it ->
            parts.code(
                "next",
                "$context | (%s) | if IN(%s[]) then . else error(\"\\(.) is no member of the crew\") end"
                    .formatted(it, Json.tree(roster.names()))));
  }

  private JsonNode debate() {
    noTalk();
    Fields vote =
        fields.object("vote").isPresent() ? fields.inside("vote") : Fields.of(Json.object());
    String by = vote.choice("by", List.of("majority", "weighted", "judge"));
    List<String> options = vote.texts("options");
    int rounds = fields.integer("rounds", 2, 1, 15);
    parts.put("rounds", rounds).literal("options", options.isEmpty() ? roster.names() : options);
    roster.need(vote, "judge", "agent").ifPresent(it -> parts.put("judge", it));
    if (by.equals("judge")) {
      vote.need("judge");
    } else {
      parts.put(
          "weights",
          roster.members.stream()
              .collect(
                  Collectors.toMap(
                      Roster.Member::name,
                      it -> by.equals("weighted") ? it.weight() : 1,
                      (one, _) -> one)));
    }
    bound((rounds + 1) * roster.members.size() + 1);
    return parts.make("debate");
  }

  /** Builds the function that gives one member a turn. */
  private void turn() {
    if (!ends.texts.isEmpty()) {
      parts.literal("mentions", ends.texts);
    }
    if (fields.flag("messages", false)) {
      parts.put("talkers", roster.names("agent"));
    }
    ObjectNode people = Json.object();
    roster.members.forEach(
        it ->
            it.person()
                .ifPresent(
                    who ->
                        people
                            .putObject(it.name())
                            .put("person", who)
                            .set("notify", Json.tree(it.channels()))));
    if (!people.isEmpty()) {
      parts.literal("people", people);
    }
    if (!roster.names("crew").isEmpty()) {
      parts.put("crews", roster.names("crew"));
    }
    parts
        .put(
            "agents",
            roster.needs.stream()
                .filter(it -> it.kind().equals("agent"))
                .map(Roster.Need::name)
                .distinct()
                .toList())
        .put("agent", parts.make("agent"));
    parts.put(
        "turn",
        parts.make(roster.names("agent").size() == roster.members.size() ? "agent" : "anybody"));
  }
}
