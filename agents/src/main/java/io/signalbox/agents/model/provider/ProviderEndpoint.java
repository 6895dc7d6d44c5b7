package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.descriptor.CallerKeyAuthenticator;
import io.signalbox.agents.model.provider.descriptor.ProviderConfig;
import io.signalbox.agents.model.provider.descriptor.ProviderOperation;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.CallerKey;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.run.Usage;
import java.net.URI;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A configured provider and the means to call it.
 *
 * @param name the provider's name in model names
 * @param isLlamaCpp whether the latest response named llama.cpp as its server
 */
record ProviderEndpoint(
    String name,
    String kind,
    ProviderConfig config,
    ProviderHttpClient transport,
    ModelPriceTable prices,
    long maxAnswerBytes,
    BetaNegotiator betas,
    AtomicBoolean isLlamaCpp,
    DeploymentHeaders headers) {

  /** Returns the provider as one model of a route calls it. */
  ProviderEndpoint withHeaders(DeploymentHeaders other) {
    return new ProviderEndpoint(
        name, kind, config, transport, prices, maxAnswerBytes, betas, isLlamaCpp, other);
  }

  /** Returns the same provider with one tenant's prices. */
  ProviderEndpoint withPrices(ModelPriceTable table) {
    return new ProviderEndpoint(
        name, kind, config, transport, table, maxAnswerBytes, betas, isLlamaCpp, headers);
  }

  ProviderEndpoint withAccess(ProviderConfig other, ProviderHttpClient client) {
    return new ProviderEndpoint(
        name, kind, other, client, prices, maxAnswerBytes, betas, isLlamaCpp, headers);
  }

  Optional<URI> address() {
    return Optional.of(config.settings().baseUrl());
  }

  /** Returns the provider for one call with the caller's own key, which teaches others nothing. */
  ProviderEndpoint withCallerKey(Optional<CallerKey> key) {
    var withKey = CallerKeyAuthenticator.applyTo(config, key);
    var betas = new BetaNegotiator();
    return new ProviderEndpoint(
        name, kind, withKey, transport, prices, maxAnswerBytes, betas, isLlamaCpp, headers);
  }

  ProviderCodec codec(ModelApi api, String model) {
    return config.adapter().codec(api, model);
  }

  /** Returns the request body for a prompt. */
  RawJson encode(Prompt prompt, ProviderOperation operation, TranslationLosses losses) {
    return RawJson.of(translate(prompt, operation, losses));
  }

  /** Returns the request body for a prompt as a tree. */
  ObjectNode translate(Prompt prompt, ProviderOperation operation, TranslationLosses losses) {
    String model = operation.model();
    String real = config.settings().modelBehind(model);
    ProviderTarget target =
        new ProviderTarget(real, operation.streams(), prices.maxOutputTokens(name + "/" + model));
    ObjectNode body = codec(operation.api(), model).encodeRequest(prompt, target, losses);
    // The request is written for the abilities of the real model, but it names the deployment.
    return body.has("model") ? body.put("model", model) : body;
  }

  /** Returns the tokens with their cost. */
  ProviderResult.Consumption price(String model, TokenUsage tokens) {
    return prices.charge(name + "/" + model, tokens);
  }

  /** Returns the result of a failed call, with the cost of what it consumed. */
  <T> ProviderResult.Failed<T> toResult(
      String model, ProviderCallException e, ProviderContact contact) {
    return toResult(e, e.tokens().map(it -> price(model, it)), contact);
  }

  /** Returns the result of a failed call whose consumption is already priced. */
  <T> ProviderResult.Failed<T> toResult(
      ProviderCallException e,
      Optional<ProviderResult.Consumption> consumption,
      ProviderContact contact) {
    Optional<Usage> usage = consumption.map(ProviderResult.Consumption::toUsage);
    var charged = consumption.map(it -> e.isUnfinished() ? it.asEstimate() : it);
    return new ProviderResult.Failed<>(
        ProviderCallException.billed(e.failure(), usage), e.details(), charged, contact);
  }
}
