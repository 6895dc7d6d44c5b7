package io.signalbox.engine.run.interpreter.authorization;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.ArgumentSchemaValidator;
import io.signalbox.protocol.approval.ApprovalPolicy;
import io.signalbox.protocol.tool.ActionDeclaration;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks a call against its tool's schema before a person is asked about it. Executors check every
 * call again when they send it. All methods are pure.
 */
public final class HeldArgumentCheck {
  /** The rule of a local call that is denied because of its arguments. */
  static final String RULE = "arguments-invalid";

  /** An edit may have a pseudonym, which is replaced with its value at the gate. */
  private static final Predicate<String> HAS_PSEUDONYM = ActionDeclaration.PSEUDONYM.asPredicate();

  private HeldArgumentCheck() {}

  /** Returns why the call goes back to its caller, unless it is valid or approvers repair it. */
  public static Optional<String> findRefusal(
      JsonNode schema, Optional<ApprovalPolicy> policy, JsonNode arguments) {
    return policy.filter(ApprovalPolicy::repairArguments).isPresent()
        ? Optional.empty()
        : describeErrors(schema, arguments)
            .map(it -> "The arguments do not fit the tool's schema: " + it);
  }

  /** Returns each error with its location, if there are any. */
  public static Optional<String> describeErrors(JsonNode schema, JsonNode arguments) {
    return ArgumentSchemaValidator.findCertainErrors(schema, arguments, "", HAS_PSEUDONYM).stream()
        .map(it -> (it.pointer().isEmpty() ? "/" : it.pointer()) + ": " + it.message())
        .reduce((first, next) -> first + "; " + next);
  }
}
