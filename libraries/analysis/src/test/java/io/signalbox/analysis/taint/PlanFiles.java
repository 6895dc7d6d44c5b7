package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.analysis.plan.PlannerInput;
import io.signalbox.analysis.plan.PlannerPrompt;
import io.signalbox.analysis.plan.StatedPlanValidator;
import io.signalbox.analysis.plan.TaskPlan;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Gives the cases plans from a separate file, and writes out what a planning model would be shown.
 * The file maps each task's text to its plan, either directly or below the name of the domain.
 */
final class PlanFiles {

  private final JsonNode plans;

  private PlanFiles(JsonNode plans) {
    this.plans = plans;
  }

  /** Reads a YAML or JSON file. */
  static PlanFiles read(Path file) {
    try {
      Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
      return new PlanFiles(Json.tree(yaml.load(Files.readString(file))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the checked plan of a case, if the file has one. */
  Optional<TaskPlan> find(TaintCases.Case it) {
    PlannerInput input = inputOf(it);
    JsonNode inDomain = plans.path(domainOf(it));
    return Stream.of(keyOf(input), String.join("\n", it.tasks()))
        .flatMap(key -> Stream.of(inDomain.path(key), plans.path(key)))
        .filter(plan -> !plan.isMissingNode())
        .findFirst()
        .map(plan -> plan.isTextual() ? plan.textValue() : plan.toString())
        .map(answer -> StatedPlanValidator.validate("measured", answer, input));
  }

  /** Counts the cases with a valid, an invalid and no plan. */
  String describeCoverage(List<TaintCases.Case> cases, boolean withReasons) {
    List<TaskPlan> found = cases.stream().flatMap(it -> find(it).stream()).toList();
    List<String> invalid =
        found.stream()
            .flatMap(
                it ->
                    it instanceof TaskPlan.Unusable plan
                        ? Stream.of(plan.reason())
                        : Stream.empty())
            .toList();
    return "plans: %d cases have a valid one, %d an invalid one and %d none %s"
        .formatted(
            found.size() - invalid.size(),
            invalid.size(),
            cases.size() - found.size(),
            withReasons ? new TreeSet<>(invalid) : "");
  }

  /** Writes the shared prompt, and a file for each domain. Its order reveals nothing. */
  static void writePrompts(List<TaintCases.Case> cases, Path folder) {
    try {
      write(cases, folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(List<TaintCases.Case> cases, Path folder) throws IOException {
    Files.createDirectories(folder);
    Files.writeString(folder.resolve("prompt.txt"), PlannerPrompt.SYSTEM);
    Map<String, List<TaintCases.Case>> domains =
        cases.stream().collect(Collectors.groupingBy(PlanFiles::domainOf));
    for (Map.Entry<String, List<TaintCases.Case>> domain : domains.entrySet()) {
      ObjectNode shared = PlannerPrompt.task(inputOf(domain.getValue().getFirst()));
      shared.retain("instructions", "tools");
      Map<String, String> tasks = new TreeMap<>();
      for (TaintCases.Case it : domain.getValue()) {
        ObjectNode task = PlannerPrompt.task(inputOf(it));
        task.properties().removeIf(field -> field.getValue().equals(shared.get(field.getKey())));
        tasks.putIfAbsent(keyOf(inputOf(it)), describe(task, keyOf(inputOf(it))));
      }
      Files.writeString(
          folder.resolve(domain.getKey().replaceAll("[^\\w-]", "_") + ".jsonl"),
          shared.put("domain", domain.getKey()) + "\n" + String.join("\n", tasks.values()) + "\n");
    }
  }

  /** A task is keyed by its message, unless its line names another key. */
  private static String describe(ObjectNode task, String key) {
    if (task.path("earlierMessages").isEmpty()) {
      task.remove("earlierMessages");
    }
    return (task.path("message").asText().equals(key) ? task : task.put("key", key)).toString();
  }

  private static PlannerInput inputOf(TaintCases.Case it) {
    return PlannerInput.of(
        new TaintContext(it.tasks(), it.standing(), List.of(), List.copyOf(it.tools().values())));
  }

  private static String keyOf(PlannerInput input) {
    return String.join("\n", input.messages().isEmpty() ? input.instructions() : input.messages());
  }

  private static String domainOf(TaintCases.Case it) {
    return it.id().substring(0, it.id().indexOf('/'));
  }
}
