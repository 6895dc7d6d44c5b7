package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.StepListReader.TaskContext;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.EventConsumption.Mode;
import io.signalbox.protocol.definition.EventCorrelation;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.EventReadMode;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.SubscriptionIterator;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads {@code listen} tasks and event consumption strategies. */
record ListenTaskReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  private static final Set<String> STRATEGIES = Set.of("one", "any", "all", "until");
  private static final Set<String> READ_MODES = Set.of("data", "envelope", "raw");
  private static final int MAX_FILTERS = 100;

  Optional<WorkflowTask> readListen(DefinitionNode task, TaskContext context) {
    DefinitionNode listen = task.at("listen");
    Optional<SubscriptionIterator> foreach = readForEach(task.at("foreach"), context);
    if (!validator.requireObject(listen, "'listen'", Set.of("to", "read"))) {
      return Optional.empty();
    }
    DefinitionNode read = listen.at("read");
    if (read.isPresent() && !READ_MODES.contains(read.text())) {
      return validator.reject(read, "must be data, envelope or raw");
    }
    if (!listen.at("to").isPresent()) {
      return validator.reject(listen, "'listen' needs 'to'");
    }
    String mode = read.isPresent() ? read.text() : "data";
    EventReadMode as = EventReadMode.valueOf(mode.toUpperCase(Locale.ROOT));
    return readConsumption(listen.at("to"), context.names())
        .map(to -> new WorkflowTask.Listen(to, as, foreach));
  }

  private Optional<SubscriptionIterator> readForEach(DefinitionNode foreach, TaskContext context) {
    Set<String> fields = Set.of("item", "at", "do", "output", "export");
    if (!foreach.isPresent() || !validator.requireObject(foreach, "'foreach'", fields)) {
      return Optional.empty();
    }
    String item = compilation.flowTasks.readVariableName(foreach.at("item"), "item");
    String at = compilation.flowTasks.readVariableName(foreach.at("at"), "index");
    if (item.equals(at)) {
      validator.addError(foreach.at("at"), "'item' and 'at' must name different variables");
    }
    VariableScope variables = context.names().plus(item, at);
    Optional<StepList> body =
        compilation.stepLists.readIfPresent(foreach.at("do"), variables, context.depth() + 1);
    var outputAs = compilation.data.read(foreach, "output", "as", variables.plus("output"));
    var exportAs = compilation.data.read(foreach, "export", "as", variables.plus("output"));
    return Optional.of(new SubscriptionIterator(item, at, body, outputAs, exportAs));
  }

  /** Reads the {@code one}, {@code any} or {@code all} of a listen task or a schedule. */
  Optional<EventConsumption> readConsumption(DefinitionNode to, VariableScope variables) {
    if (!validator.requireObject(to, "an event consumption strategy", STRATEGIES)) {
      return Optional.empty();
    }
    List<String> modes = List.of("one", "any", "all").stream().filter(to.node()::has).toList();
    if (modes.size() != 1) {
      return validator.reject(to, "needs one of 'one', 'any' and 'all'");
    }
    DefinitionNode until = to.at("until");
    if (until.isPresent() && !to.node().has("any")) {
      return validator.reject(until, "'until' can only be used with 'any'");
    }
    Mode mode = Mode.valueOf(modes.getFirst().toUpperCase(Locale.ROOT));
    List<EventFilter> filters = readFilters(to.at(modes.getFirst()), mode, variables);
    Optional<String> untilCondition =
        until.node().isObject() ? Optional.empty() : validator.readExpression(until, variables);
    Optional<EventConsumption> untilEvents =
        until.node().isObject() ? readUntil(until, variables) : Optional.empty();
    return filters.isEmpty()
        ? Optional.empty()
        : Optional.of(new EventConsumption(mode, filters, untilCondition, untilEvents));
  }

  private Optional<EventConsumption> readUntil(DefinitionNode until, VariableScope variables) {
    if (until.node().has("until")) {
      return validator.reject(until.at("until"), "an 'until' cannot contain another 'until'");
    }
    return readConsumption(until, variables);
  }

  private List<EventFilter> readFilters(
      DefinitionNode location, Mode mode, VariableScope variables) {
    if (mode == Mode.ONE) {
      return readFilter(location, variables).stream().toList();
    }
    if (!location.node().isArray()) {
      validator.addError(location, "must be a list of event filters");
      return List.of();
    }
    if (location.node().isEmpty()) {
      if (mode == Mode.ALL) {
        validator.addError(location, "needs at least one event filter");
        return List.of();
      }
      return List.of(EventFilter.MATCH_ALL);
    }
    if (location.node().size() > MAX_FILTERS) {
      validator.addError(location, "may have at most " + MAX_FILTERS + " event filters");
      return List.of();
    }
    List<EventFilter> filters = new ArrayList<>();
    for (int i = 0; i < location.node().size(); i++) {
      readFilter(location.at(i), variables).ifPresent(filters::add);
    }
    return filters;
  }

  private Optional<EventFilter> readFilter(DefinitionNode filter, VariableScope variables) {
    if (!validator.requireObject(filter, "an event filter", Set.of("with", "correlate"))) {
      return Optional.empty();
    }
    DefinitionNode with = filter.at("with");
    if (!with.node().isObject() || with.node().isEmpty()) {
      return validator.reject(
          with.isPresent() ? with : filter, "needs 'with' and at least one attribute");
    }
    Map<String, JsonNode> attributes = new HashMap<>();
    for (String name : with.fieldNames()) {
      validator.readTemplate(with.at(name), variables).ifPresent(it -> attributes.put(name, it));
    }
    validator.checkUri(with.at("source"));
    Map<String, EventCorrelation> correlate = new HashMap<>();
    DefinitionNode correlations = filter.at("correlate");
    if (correlations.isPresent() && validator.requireObject(correlations, "'correlate'")) {
      for (String name : correlations.fieldNames()) {
        readCorrelation(correlations.at(name), variables).ifPresent(it -> correlate.put(name, it));
      }
    }
    return Optional.of(new EventFilter(attributes, Optional.of(correlate)));
  }

  private Optional<EventCorrelation> readCorrelation(
      DefinitionNode correlation, VariableScope variables) {
    if (!validator.requireObject(correlation, "a correlation", Set.of("from", "expect"))) {
      return Optional.empty();
    }
    validator.requiredText(correlation, "from", "a correlation");
    // This is evaluated when an event is published, where the run's variables are not available.
    Optional<String> from =
        validator.readExpression(correlation.at("from"), new VariableScope(Set.of()));
    DefinitionNode expect = correlation.at("expect");
    return from.map(it -> new EventCorrelation(it, validator.readTemplate(expect, variables)));
  }
}
