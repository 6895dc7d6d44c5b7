package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.engine.definition.DefinitionReader;
import io.signalbox.engine.eventfilter.EventFilterResolver;
import io.signalbox.engine.policy.tenant.AccessRules;
import io.signalbox.jq.ExpressionException;
import io.signalbox.protocol.definition.EventConsumption;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.event.EventAudience;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A workflow that events start, and the events that start it. */
record EventTrigger(String digest, EventConsumption on, EventAudience audience) {

  /**
   * Evaluates a tenant's triggers when its list of definitions changes, instead of for every event.
   */
  static final class Cache {
    private static final Logger log = LoggerFactory.getLogger(EventTrigger.class);

    private final Map<String, CachedTriggers> byTenant = new ConcurrentHashMap<>();

    private record CachedTriggers(
        List<WorkflowDefinition> definitions, List<EventTrigger> triggers) {}

    // The catalog returns the same list until it loads a newer one, so identity is a cheap and
    // sufficient check.
    @SuppressWarnings("ReferenceEquality")
    List<EventTrigger> of(String tenant, List<WorkflowDefinition> definitions, AccessRules rules) {
      return byTenant
          .compute(
              tenant,
              (_, old) ->
                  old != null && old.definitions() == definitions
                      ? old
                      : new CachedTriggers(
                          definitions,
                          definitions.stream().flatMap(it -> triggerOf(it, rules)).toList()))
          .triggers();
    }

    private static Stream<EventTrigger> triggerOf(
        WorkflowDefinition definition, AccessRules rules) {
      var authors = definition.author().stream();
      EventAudience audience =
          EventAudience.of(rules.owners().ownerOfTriggeredRuns(definition), authors, rules.roles());
      try {
        Optional<EventConsumption> on =
            DefinitionReader.scheduledOn(definition)
                .map(it -> EventFilterResolver.resolve(it, NullNode.getInstance(), Map.of()));
        return on.stream().map(it -> new EventTrigger(definition.digest(), it, audience));
      } catch (ExpressionException e) {
        log.warn(
            "No event can start {} because its trigger cannot be evaluated: {}",
            definition.ref(),
            e.getMessage());
        return Stream.of();
      }
    }
  }
}
