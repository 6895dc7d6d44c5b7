package io.signalbox.runtime.catalog;

import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.guardrail.Guardrail;
import io.signalbox.protocol.guardrail.GuardrailCheck;
import java.util.ArrayList;
import java.util.List;

/** Validates a guardrail before it is stored, and reports all errors at once. */
final class GuardrailValidator {
  private static final int MAX_CHECKS = 50;

  private GuardrailValidator() {}

  static List<ValidationError> validate(Guardrail guardrail) {
    List<ValidationError> errors = new ArrayList<>();
    if (!guardrail.name().matches("[A-Za-z0-9][A-Za-z0-9._-]{0,127}")) {
      errors.add(
          new ValidationError("/name", "must have 1 to 128 letters, digits, '.', '_' and '-'"));
    }
    if (guardrail.checks().isEmpty() || guardrail.checks().size() > MAX_CHECKS) {
      errors.add(new ValidationError("/checks", "must hold from 1 to " + MAX_CHECKS + " checks"));
    }
    for (int i = 0; i < guardrail.checks().size(); i++) {
      GuardrailCheck check = guardrail.checks().get(i);
      if (check.on().isEmpty()) {
        errors.add(new ValidationError("/checks/" + i + "/on", "must name a stage"));
      }
    }
    for (int i = 0; i < guardrail.approvers().size(); i++) {
      if (!guardrail.approvers().get(i).matches("(role|user):.+")) {
        errors.add(new ValidationError("/approvers/" + i, "must be role:NAME or user:ID"));
      }
    }
    return errors;
  }
}
