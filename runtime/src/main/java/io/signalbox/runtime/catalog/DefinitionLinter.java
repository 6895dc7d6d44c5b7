package io.signalbox.runtime.catalog;

import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.runtime.definition.RejectionRule;
import io.signalbox.runtime.definition.RetriedWrites;
import java.util.List;
import java.util.stream.Stream;

/** Finds the parts of a valid workflow that are unlikely to do what their author wants. */
final class DefinitionLinter {
  /** Returns the warnings that checking, deploying and reading the workflow report. */
  static List<ValidationError> findWarnings(WorkflowDefinition definition, TenantRules rules) {
    var retried = RetriedWrites.findWarnings(definition, rules::tool).stream();
    return Stream.concat(RejectionRule.findWarnings(definition).stream(), retried).toList();
  }
}
