package io.signalbox.http.crew;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Fields;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles a crew's tasks to workflow steps, either in sequence or in stages of tasks that do not
 * depend on each other.
 */
final class Tasks {
  private static final Pattern NAME =
      Pattern.compile(
          "(?!(begin|result|continue|exit|end|(stage|back)\\d+)$)[A-Za-z][A-Za-z0-9_-]{0,63}");
  private final Roster roster;
  private final Parts parts;
  private final String process;
  private final Optional<String> manager;
  private final String over;
  private final Map<String, Read> tasks = new LinkedHashMap<>();

  private record Read(String name, int stage, JsonNode step, Optional<Back> back) {}

  private record Back(int stage, String when) {}

  Tasks(Roster roster, Parts parts, String process, Optional<String> manager, String over) {
    this.roster = roster;
    this.parts = parts;
    this.process = process;
    this.manager = manager;
    this.over = over;
  }

  void add(Fields task) {
    task.need("name");
    String name =
        task.matching(
                "name",
                NAME,
                "must consist of letters, digits, _ and -, and must not be begin, result, continue,"
                    + " exit or end")
            .orElse("");
    if (tasks.containsKey(name)) {
      task.fault("name", "must be unique");
    }
    boolean staged = process.equals("parallel") || process.equals("graph");
    List<String> context = earlier(task, "context");
    List<String> after = earlier(task, "after");
    List<String> needed = Stream.concat(context.stream(), after.stream()).distinct().toList();
    int stage =
        staged ? needed.stream().mapToInt(it -> stage(it) + 1).max().orElse(0) : tasks.size();
    Parts own = parts.copy().put("task", name);
    if (staged || task.any("context").isPresent()) {
      own.code(
          "hears",
          "[$context.tasks["
              + Json.tree(Stream.concat(needed.stream(), Stream.of(name)).toList())
              + "[]].position // empty] + ($context.sentBack // [])");
    }
    List<String> conditions = new ArrayList<>(List.of("(" + over + " | not)"));
    if (!after.isEmpty()) {
      conditions.add("any($context.tasks[" + Json.tree(after) + "[]]; . != null)");
    }
    task.text("if").ifPresent(it -> conditions.add("($context | " + Parts.bare(it) + ")"));
    ObjectNode step =
        Json.object()
            .put("if", "${ " + String.join(" and ", conditions) + " }")
            .setAll((ObjectNode) body(task, own));
    tasks.put(
        name,
        new Read(
            name, stage, step, task.object("back").map(_ -> back(task.inside("back"), stage))));
  }

  private JsonNode body(Fields task, Parts own) {
    String wanted =
        task.need("description") + task.text("expected").map(it -> " Expected: " + it).orElse("");
    Optional<String> member = task.text("member");
    boolean led = member.isEmpty() && manager.isPresent();
    if (!led && member.filter(roster.names()::contains).isEmpty()) {
      task.fault("member", "must be one of the members: " + String.join(", ", roster.names()));
    }
    own.literal("member", member.or(() -> manager).orElse(""))
        .literal("description", wanted)
        .literal("message", led ? "Give the result of this task now: " + wanted : wanted)
        .put("first", led ? "announce" : "work");
    task.object("output")
        .ifPresent(
            it -> {
              own.literal("output", it);
              if (member.filter(who -> !roster.names("agent").contains(who)).isPresent()) {
                task.fault("output", "is allowed only for tasks assigned to agents");
              }
            });
    if (led) {
      own.put("lead", own.make(process));
    }
    Optional<Fields> accept = task.object("accept").map(_ -> task.inside("accept"));
    accept.ifPresent(
        it ->
            own.put("attempts", it.integer("attempts", 3, 1, 20))
                .put("check", roster.check(it, parts, wanted)));
    return led || accept.isPresent()
        ? own.put("work", own.make("work")).make("task")
        : own.make("work");
  }

  private List<String> earlier(Fields task, String field) {
    List<String> names = task.texts(field);
    if (!tasks.keySet().containsAll(names)) {
      task.fault(field, "must name tasks that are listed before this one");
    }
    return names;
  }

  private int stage(String task) {
    return Optional.ofNullable(tasks.get(task)).map(Read::stage).orElse(0);
  }

  private Back back(Fields back, int from) {
    String to = back.need("to");
    if (!tasks.containsKey(to) || stage(to) >= from) {
      back.fault("to", "must name a task that completes before this one");
    }
    return new Back(stage(to), Parts.bare(back.need("when")));
  }

  JsonNode steps() {
    ArrayNode steps = Json.MAPPER.createArrayNode();
    List<String> names = new ArrayList<>();
    tasks.values().stream()
        .collect(Collectors.groupingBy(Read::stage, TreeMap::new, Collectors.toList()))
        .forEach(
            (stage, all) -> {
              names.add(all.size() == 1 ? all.getFirst().name() : "stage" + (stage + 1));
              ArrayNode into =
                  all.size() == 1
                      ? steps
                      : steps
                          .addObject()
                          .putObject(names.getLast())
                          .putObject("fork")
                          .putArray("branches");
              all.forEach(it -> into.addObject().set(it.name(), it.step()));
              all.forEach(
                  it ->
                      it.back()
                          .ifPresent(
                              back -> {
                                // Loop back only for a result that has not been sent back yet, so
                                // that every round includes a turn.
                                String position =
                                    "$context.tasks[" + Json.tree(it.name()) + "].position";
                                ObjectNode step =
                                    steps
                                        .addObject()
                                        .putObject("back" + steps.size())
                                        .put(
                                            "if",
                                            "${ (%s | not) and %s > $context.sentBack[0] and ($context | %s) }"
                                                .formatted(over, position, back.when()));
                                step.putObject("set").put("sentBack", "${ [" + position + "] }");
                                step.put("then", names.get(back.stage()))
                                    .putObject("export")
                                    .put("as", "${ $context + . }");
                              }));
            });
    return steps;
  }
}
