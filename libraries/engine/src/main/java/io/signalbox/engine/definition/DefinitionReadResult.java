package io.signalbox.engine.definition;

import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.WorkflowDefinition;
import java.util.List;

/** The result of reading a definition. */
public sealed interface DefinitionReadResult {
  /** The definition is valid and may be deployed. */
  record Valid(WorkflowDefinition definition) implements DefinitionReadResult {}

  /** The definition is invalid. All validation errors are listed. */
  record Invalid(List<ValidationError> errors) implements DefinitionReadResult {
    public Invalid {
      errors = List.copyOf(errors);
    }
  }
}
