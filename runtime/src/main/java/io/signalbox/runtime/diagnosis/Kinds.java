package io.signalbox.runtime.diagnosis;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.view.Diagnosis.Kind;

/** Classifies an error by its fields and by the state of the task that failed. */
final class Kinds {
  private Kinds() {}

  static Kind of(Doing doing, WorkflowError error) {
    String rule = error.rule().orElse("");
    ErrorCode code = error.errorCode();
    if (rule.startsWith("guardrail")) {
      return Kind.GUARDRAIL;
    }
    if (rule.equals("mcp-pin")) {
      return Kind.TOOL_CHANGED;
    }
    if (doing.outcome().orElse(null) instanceof Outcome.Failed it && it.limited().isPresent()) {
      return Kind.BUDGET;
    }
    if (!rule.isEmpty()) {
      return refused(doing);
    }
    if (doing.calls(CallKind.WORKFLOW)) {
      return Kind.CHILD_RUN;
    }
    return said(code)
        ? spoken(code)
        : doing.outcome().orElse(null) instanceof Outcome.Unknown it && it.answer().isEmpty()
            ? doubted(doing)
            : standard(doing, error);
  }

  /** Classifies a call that approvers or a rule refused. */
  private static Kind refused(Doing doing) {
    if (doing.expired.isPresent()) {
      return Kind.APPROVAL_EXPIRED;
    }
    return rejected(doing) ? Kind.APPROVAL_REJECTED : Kind.POLICY;
  }

  static boolean rejected(Doing doing) {
    return doing.decided.filter(it -> it.fact().vote().decision().equals("reject")).isPresent();
  }

  /** Classifies an unknown outcome as caused by a lost node or by a missing response. */
  static Kind doubted(Doing doing) {
    return doing.doubts.stream().anyMatch(it -> it.fact().errorCode() == ErrorCode.NODE_LOST)
        ? Kind.LOST_NODE
        : Kind.UNKNOWN_OUTCOME;
  }

  private static boolean said(ErrorCode code) {
    return spoken(code) != Kind.OTHER;
  }

  /** Classifies an error by the gateway's own phrases, regardless of its status. */
  private static Kind spoken(ErrorCode code) {
    return switch (code) {
      case EGRESS_DENIED -> Kind.EGRESS;
      case MODEL_REFUSED -> Kind.MODEL_REFUSAL;
      case SECRET_MISSING -> Kind.MISSING_SECRET;
      case RESULT_INVALID -> Kind.RESULT;
      default -> Kind.OTHER;
    };
  }

  private static Kind standard(Doing doing, WorkflowError error) {
    String type = error.type().substring(error.type().lastIndexOf('/') + 1);
    boolean away = error.errorCode() == ErrorCode.DATASOURCE_UNAVAILABLE;
    if (type.equals("expression")) {
      return Kind.EXPRESSION;
    }
    if (type.equals("timeout") || error.status() == 408 || error.status() == 504) {
      return Kind.TIMEOUT;
    }
    if (away) {
      return Kind.LOST_DATABASE;
    }
    if (error.status() == 429) {
      return Kind.RATE_LIMIT;
    }
    return doing.call.isPresent() ? Kind.TOOL_ERROR : Kind.OTHER;
  }
}
