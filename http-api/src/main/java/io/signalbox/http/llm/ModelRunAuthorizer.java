package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.access.ModelPermissions;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.quota.ModelCallRules;
import io.signalbox.protocol.quota.ModelDirectory;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.ThreadStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Applies a key's scopes to a run of {@code ask-model} that is started or forked through the runs
 * API. The run checks its starter's rights too, but it cannot read a stored request, and a fork can
 * continue behind that check.
 */
public record ModelRunAuthorizer(ModelDirectory directory, ThreadStore threads, BlobStore blobs) {

  /**
   * Fails with 403 if the workflow is {@code ask-model} and one of the inputs needs a model or a
   * provider's tool that is outside the caller's scopes.
   */
  public CompletionStage<Void> authorize(
      ApiCall call, String namespace, String workflow, List<JsonNode> inputs) {
    boolean hasOnlyRoles =
        call.caller().rights().sets().size() == 1 && call.caller().membership().teams().size() < 2;
    if (hasOnlyRoles
        || !namespace.equals(MessageOrigin.SYSTEM_NAMESPACE)
        || !workflow.equals("ask-model")) {
      return CompletableFuture.completedStage(null);
    }
    return CompletableFuture.runAsync(
        () ->
            inputs.forEach(it -> authorize(call, Blocking.await(blobs.resolve(call.tenant(), it)))),
        Thread::startVirtualThread);
  }

  private void authorize(ApiCall call, JsonNode input) {
    String model = input.path("model").asText();
    JsonNode request = input.path("request");
    Optional<ModelCallReference> reference = ModelCallReference.find(request);
    ModelApi api = reference.map(ModelCallReference::api).orElse(ModelApi.CHAT);
    ModelAuthorizer authorizer = new ModelAuthorizer(directory);
    ModelCallRules rules = authorizer.rules(call);
    String qualified = authorizer.qualify(call, rules, api, model);
    if (!ModelPermissions.allows(call.caller().rights(), model, qualified)) {
      throw ProblemException.notPermitted(ModelPermissions.permission(model));
    }
    var _ = authorizer.choosePayer(call, rules, model, qualified);
    if (reference.isPresent()) {
      // Another key of the same principal may have stored the request.
      threads
          .loadRequest(call.tenant(), call.caller().owner(), reference.get().stored())
          .ifPresent(it -> ModelAuthorizer.authorizeProviderTools(call, it));
    } else if (request instanceof ObjectNode body) {
      ModelAuthorizer.authorizeProviderTools(
          call, new ClientRequest(api, model, false, RawJson.of(body), Map.of()));
    }
  }
}
