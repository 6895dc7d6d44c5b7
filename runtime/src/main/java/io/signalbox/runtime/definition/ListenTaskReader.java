package io.signalbox.runtime.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.EventConsumption.Mode;
import io.signalbox.protocol.definition.EventCorrelation;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.EventReadMode;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.SubscriptionIterator;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.runtime.definition.StepListReader.TaskContext;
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
      validator.addError(read, "must be data, envelope or raw");
      return Optional.empty();
    }
    if (!listen.at("to").isPresent()) {
      validator.addError(listen, "'listen' needs 'to'");
      return Optional.empty();
    }
    EventReadMode as =
        read.isPresent()
            ? EventReadMode.valueOf(read.text().toUpperCase(Locale.ROOT))
            : EventReadMode.DATA;
    return readConsumption(listen.at("to"), context.names())
        .map(to -> new WorkflowTask.Listen(to, as, foreach));
  }

  private Optional<SubscriptionIterator> readForEach(DefinitionNode foreach, TaskContext context) {
    if (!foreach.isPresent()
        || !validator.requireObject(
            foreach, "'foreach'", Set.of("item", "at", "do", "output", "export"))) {
      return Optional.empty();
    }
    String item = compilation.flowTasks.readVariableName(foreach.at("item"), "item");
    String at = compilation.flowTasks.readVariableName(foreach.at("at"), "index");
    if (item.equals(at)) {
      validator.addError(foreach.at("at"), "'item' and 'at' must name different variables");
    }
    VariableScope variables = context.names().plus(item, at);
    Optional<StepList> body =
        foreach.at("do").isPresent()
            ? Optional.of(
                compilation.stepLists.readSequence(
                    foreach.at("do"), variables, context.depth() + 1))
            : Optional.empty();
    return Optional.of(
        new SubscriptionIterator(
            item,
            at,
            body,
            compilation.data.read(foreach, "output", "as", variables.plus("output")),
            compilation.data.read(foreach, "export", "as", variables.plus("output"))));
  }

  /** Reads the {@code one}, {@code any} or {@code all} of a listen task or a schedule. */
  Optional<EventConsumption> readConsumption(DefinitionNode to, VariableScope variables) {
    if (!validator.requireObject(to, "an event consumption strategy", STRATEGIES)) {
      return Optional.empty();
    }
    List<String> modes = List.of("one", "any", "all").stream().filter(to.node()::has).toList();
    if (modes.size() != 1) {
      validator.addError(to, "needs one of 'one', 'any' and 'all'");
      return Optional.empty();
    }
    DefinitionNode until = to.at("until");
    if (until.isPresent() && !to.node().has("any")) {
      validator.addError(until, "'until' can only be used with 'any'");
      return Optional.empty();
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
      validator.addError(until.at("until"), "an 'until' cannot contain another 'until'");
      return Optional.empty();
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
      validator.addError(
          with.isPresent() ? with : filter, "needs 'with' and at least one attribute");
      return Optional.empty();
    }
    Map<String, JsonNode> attributes = new HashMap<>();
    for (Map.Entry<String, JsonNode> it : with.node().properties()) {
      validator
          .readTemplate(with.at(it.getKey()), variables)
          .ifPresent(value -> attributes.put(it.getKey(), value));
    }
    validator.checkUri(with.at("source"));
    Map<String, EventCorrelation> correlate = new HashMap<>();
    DefinitionNode correlations = filter.at("correlate");
    if (correlations.isPresent() && validator.requireObject(correlations, "'correlate'")) {
      correlations
          .node()
          .fieldNames()
          .forEachRemaining(
              name ->
                  readCorrelation(correlations.at(name), variables)
                      .ifPresent(it -> correlate.put(name, it)));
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
    return from.map(
        it ->
            new EventCorrelation(it, validator.readTemplate(correlation.at("expect"), variables)));
  }
}
