package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.anthropic.AnthropicThreads;
import io.signalbox.formats.codec.ProviderToolFinder;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.thread.ThreadStore;
import java.util.Optional;

/**
 * Decides whether a request may use a conversation that Anthropic keeps. All callers share the
 * gateway's account there, so a caller may continue only its own. Methods block.
 */
record ProviderThreadGuard(ThreadStore threads) {
  private static final String FIELD = AnthropicThreads.FIELD;

  /** Fails with the answer from which Anthropic's SDKs recover, unless the thread may pass. */
  void check(ApiCall call, ClientRequest request, ModelCallRules rules) {
    if (request.api() == ModelApi.ANTHROPIC
        && ProviderToolFinder.find(request.api(), request.body()).contains(FIELD)) {
      Optional<String> obstacle = findObstacle(call, request, rules);
      if (obstacle.isPresent()) {
        throw AnthropicThreads.refuse(obstacle.get());
      }
    }
  }

  private Optional<String> findObstacle(ApiCall call, ClientRequest request, ModelCallRules rules) {
    if (!ModelPermissions.allowsProviderTool(call.caller().rights(), FIELD)) {
      return Optional.of("The gateway cannot check a conversation that the provider keeps.");
    }
    JsonNode thread = request.body().field(FIELD);
    boolean continues = AnthropicThreads.continues(thread);
    // Another form could name a message in a field that is not checked here.
    boolean isKnown =
        continues
            ? thread.size() == 2
            : thread.size() == 1 && thread.path("type").asText().equals("create");
    if (!isKnown) {
      return Optional.of("The gateway does not know this form of 'thread'.");
    }
    // A thread may keep tools that this request does not repeat.
    if (rules.governsLocalCalls() && (continues || !request.body().field("tools").isEmpty())) {
      return Optional.of("The gateway's rules for tools need the whole conversation.");
    }
    if (!continues) {
      return Optional.empty();
    }
    Optional<ThreadStore.PastCall> previous =
        AnthropicThreads.previousMessage(thread)
            .flatMap(it -> threads.findByClientId(call.tenant(), call.caller().owner(), it));
    // The reply to a translated request is in no thread.
    return previous.filter(it -> it.call().result().passthrough()).isPresent()
        ? Optional.empty()
        : Optional.of("You did not receive that message in a thread, or it has been erased.");
  }
}
