package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.A2aMethods;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** The one rule for whether a call writes, which definitions, policies and runs share. */
public final class WriteRule {
  private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS");

  private WriteRule() {}

  /**
   * Decides it from what a dispatch records, which stays readable when its arguments are erased or
   * stored as a blob. Only the result of an OpenAPI call can show that it was a read.
   */
  public static boolean writes(CallKind kind, String target, Optional<ToolRisk> risk) {
    return switch (kind) {
      case TOOL -> risk.orElse(ToolRisk.WRITE) != ToolRisk.READ;
      case HTTP -> !SAFE_METHODS.contains(method(target));
      case OPENAPI, PROCESS -> true;
      case A2A -> A2aMethods.isMutating(method(target));
      case AGENT, APPROVAL, WORKFLOW, MODEL, JOB -> false;
    };
  }

  /** Returns whether the method of an HTTP call is safe (RFC 9110, section 9.2.1). */
  public static boolean isReadOnly(JsonNode arguments) {
    return SAFE_METHODS.contains(httpMethod(arguments));
  }

  /** Returns the method with which the target of a request begins. */
  public static String method(String target) {
    return target.split(" ", 2)[0];
  }

  /** Returns the method of an HTTP call in upper case. The default is GET. */
  public static String httpMethod(JsonNode arguments) {
    return arguments.path("method").asText("get").toUpperCase(Locale.ROOT);
  }
}
