package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.definition.Beyond;
import io.signalbox.protocol.definition.Flow;
import io.signalbox.protocol.definition.Step;
import io.signalbox.protocol.definition.Steps;
import io.signalbox.protocol.definition.Task;
import io.signalbox.runtime.definition.StepLists.Surroundings;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads calls of a workflow's functions. A function is declared under {@code use.functions}, or
 * loaded from a catalog ({@code name:version@catalog}) and then stored in the definition. A call is
 * expanded to the function's task, with {@code with} as its input, below the pointer of the call.
 */
final class Functions {
  private static final String PART = "([A-Za-z0-9][A-Za-z0-9._+-]{0,127})";
  private static final Pattern CATALOGUED = Pattern.compile(PART + ":" + PART + "@" + PART);

  private final Compilation in;
  private final CatalogLocations locations;
  private final Map<String, JsonNode> pinned = new LinkedHashMap<>();
  private final Map<String, Boolean> sound = new HashMap<>();
  private final Deque<String> open = new ArrayDeque<>();

  Functions(Compilation in, CatalogLocations locations) {
    this.in = in;
    this.locations = locations;
  }

  /** Returns the functions loaded from catalogs, by the name used to call them. */
  Map<String, JsonNode> pinned() {
    return Map.copyOf(pinned);
  }

  /**
   * Validates every declared function, so that its errors are reported even if it is never called.
   */
  void declared() {
    in.use.section("functions").fieldNames().forEachRemaining(name -> sound(name, place(name)));
    in.use
        .section("catalogs")
        .fieldNames()
        .forEachRemaining(name -> endpoint(in.use.place("catalogs", name)));
  }

  Optional<Task> call(Place task, Surroundings around) {
    String name = task.at("call").text();
    Place with = task.at("with");
    if (with.present() && !in.findings.object(with, "'with'")) {
      return Optional.empty();
    }
    Optional<JsonNode> arguments = in.findings.template(with, around.names());
    Optional<Place> function = function(task.at("call"), name);
    if (function.isEmpty() || !sound(name, function.get())) {
      return Optional.empty();
    }
    if (open.contains(name)) {
      in.findings.fault(task.at("call"), "function '" + name + "' calls itself");
      return Optional.empty();
    }
    open.push(name);
    Optional<Step> body =
        read(new Place(task.pointer() + "/call", function.get().node()), name, around);
    open.pop();
    return body.map(it -> arguments.map(given -> given(task, it, given)).orElse(it))
        .map(it -> new Task.Do(new Steps(task.pointer() + "/call", List.of(it))));
  }

  /**
   * Returns the function's task with the arguments as its input. The task's own input filter is
   * applied afterwards.
   */
  private Step given(Place task, Step body, JsonNode with) {
    boolean plain = body.inputFrom().isEmpty() && body.when().isEmpty();
    Step step =
        new Step(
            plain ? body.pointer() : task.pointer() + "/with",
            body.name(),
            plain ? body.task() : new Task.Do(new Steps(body.pointer(), List.of(body))),
            Optional.empty(),
            Optional.of(with),
            plain ? body.outputAs() : Optional.empty(),
            plain ? body.exportAs() : Optional.empty(),
            plain ? body.timeout() : Optional.empty(),
            plain ? body.then() : new Flow.Continue(),
            plain ? body.source() : unchecked(body.source()),
            plain ? body.beyond() : Beyond.NOTHING);
    in.steps.put(step.pointer(), step);
    return step;
  }

  /** Removes the schemas, which apply to the function's task nested inside this step. */
  private static JsonNode unchecked(JsonNode source) {
    ObjectNode rest = source.deepCopy();
    rest.remove(DataSchemas.PLACES);
    return rest;
  }

  private Optional<Step> read(Place body, String name, Surroundings around) {
    if (around.depth() >= in.limits.nesting()) {
      in.findings.fault(body, "tasks are nested deeper than " + in.limits.nesting());
      return Optional.empty();
    }
    in.tasks++;
    return in.reader.read(
        body, name, new Surroundings(Names.EVERYWHERE, around.depth() + 1, Set.of()));
  }

  /**
   * Returns whether the function's declaration is valid. Its errors are reported once, at the
   * declaration.
   */
  private boolean sound(String name, Place function) {
    Boolean known = sound.get(name);
    if (known != null) {
      return known;
    }
    if (open.contains(name)) {
      // Recursion is reported at the call site.
      return true;
    }
    int before = in.findings.all().size();
    int tasks = in.tasks;
    open.push(name);
    read(function, name, new Surroundings(Names.EVERYWHERE, 1, Set.of()));
    open.pop();
    in.tasks = tasks;
    in.steps.keySet().removeIf(pointer -> Findings.within(pointer, function.pointer()));
    boolean fine = in.findings.all().size() == before;
    sound.put(name, fine);
    return fine;
  }

  private Place place(String name) {
    return in.use.place("functions", name);
  }

  private Optional<Place> function(Place call, String name) {
    Place declared = place(name);
    if (declared.present()) {
      return Optional.of(declared);
    }
    Matcher catalogued = CATALOGUED.matcher(name);
    if (catalogued.matches()) {
      return fromCatalog(call, name, catalogued);
    }
    Set<String> known = new TreeSet<>(Set.of("http", "agent", "tool", "approval"));
    in.use.section("functions").fieldNames().forEachRemaining(known::add);
    in.findings.fault(
        call,
        "there is no function '%s'; use one of %s, or a catalog function as name:version@catalog"
            .formatted(name, String.join(", ", known)));
    return Optional.empty();
  }

  private Optional<Place> fromCatalog(Place call, String name, Matcher parts) {
    JsonNode known = pinned.get(name);
    if (known != null) {
      return Optional.of(new Place(call.pointer(), known));
    }
    Place catalog = in.use.place("catalogs", parts.group(3));
    if (!catalog.present() && !parts.group(3).equals("default")) {
      in.findings.fault(call, "there is no catalog '" + parts.group(3) + "' in use.catalogs");
      return Optional.empty();
    }
    Optional<String> endpoint = catalog.present() ? endpoint(catalog) : locations.standard();
    if (endpoint.isEmpty()) {
      if (!catalog.present()) {
        in.findings.fault(
            call, "no default catalog is configured (signalbox.runtime.catalogs.default)");
      }
      return Optional.empty();
    }
    try {
      JsonNode function = locations.function(endpoint.get(), parts.group(1), parts.group(2));
      pinned.put(name, function);
      return Optional.of(new Place(call.pointer(), function));
    } catch (CatalogLocations.Unavailable e) {
      in.findings.fault(call, "function '" + name + "' could not be loaded: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** Reads a catalog's endpoint: a URI, either plain or in an endpoint object. */
  private Optional<String> endpoint(Place catalog) {
    if (!in.findings.object(catalog, "a catalog")) {
      return Optional.empty();
    }
    in.findings.only(catalog, "a catalog", Set.of("endpoint"));
    Place endpoint = catalog.at("endpoint");
    if (endpoint.node().isObject()) {
      in.findings.only(endpoint, "a catalog's endpoint", Set.of("uri"));
      endpoint = endpoint.at("uri");
    }
    if (!endpoint.present()) {
      in.findings.fault(catalog, "a catalog needs 'endpoint', a URI");
      return Optional.empty();
    }
    return in.findings.text(endpoint);
  }
}
