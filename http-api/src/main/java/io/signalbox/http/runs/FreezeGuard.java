package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.quota.TenantLimits;
import java.time.Duration;
import java.util.Optional;

/** Refuses work that a freeze covers before it starts, for callers that wait for the result. */
public final class FreezeGuard {
  private static final Duration RETRY_AFTER = Duration.ofSeconds(10);

  private FreezeGuard() {}

  /** Fails with 503 if a freeze covers the run's namespace, or the agent or tool that it calls. */
  static void requireUnfrozen(TenantLimits limits, RunStarter.StartRequest request) {
    boolean isBuiltIn = request.namespace().equals(MessageOrigin.SYSTEM_NAMESPACE);
    if (isBuiltIn && request.name().equals("ask-agent")) {
      refuse(limits.findFreeze(Freeze.AGENT, request.input().path("agent").asText()));
    } else if (isBuiltIn && request.name().equals("call-tool")) {
      refuse(limits.findFreeze(Freeze.TOOL, request.input().path("tool").asText()));
    }
    refuse(limits.findFreeze(Freeze.NAMESPACE, request.namespace()));
  }

  /**
   * Fails with 503 if the caller or the team that pays for its request is frozen, or the whole
   * copy.
   */
  public static void requireUnfrozen(TenantLimits limits, Principal caller) {
    refuse(limits.findCopyFreeze());
    refuse(limits.findFreeze(caller.caller()));
  }

  /** Fails with 503 if a freeze covers direct messages to the agent. */
  public static void requireUnfrozenAgent(TenantLimits limits, String agent) {
    requireUnfrozen(
        limits, RunStarter.StartRequest.builtin("ask-agent", Json.object().put("agent", agent)));
  }

  /** Fails with 503 if a freeze covers a call that the client executes itself. */
  public static void requireUnfrozen(TenantLimits limits, LocalToolCall call) {
    refuse(limits.findFreeze(Freeze.NAMESPACE, MessageOrigin.SYSTEM_NAMESPACE));
    refuse(limits.findToolFreeze(call::hasName));
  }

  private static void refuse(Optional<Freeze> freeze) {
    if (freeze.isPresent()) {
      throw ProblemException.notReady(freeze.get().describeRefusal(), RETRY_AFTER)
          .withCode(ErrorCode.FROZEN)
          .withMember("rule", TextNode.valueOf(freeze.get().rule()));
    }
  }
}
