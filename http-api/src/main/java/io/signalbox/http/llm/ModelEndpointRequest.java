package io.signalbox.http.llm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.llm.exchange.AdmittedRequest;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.RouteNames;
import io.signalbox.protocol.quota.ModelCallRules;
import java.util.Optional;
import java.util.function.Supplier;

/** A parsed request to a model endpoint, and the form of response that it expects. */
record ModelEndpointRequest(ClientRequest request, AdmittedRequest.Form form) {
  private static final String END_USER_FIELD = "onBehalfOf";

  /** Returns the end user that the body names. */
  Optional<String> endUser() {
    JsonNode name = request.body().field(END_USER_FIELD);
    if (!name.isMissingNode() && !name.isNull() && !name.isTextual()) {
      throw ModelProblems.invalidParameter(END_USER_FIELD, "must be the name of an end user");
    }
    return Optional.ofNullable(name.textValue());
  }

  /** Returns the request for the route whose alias it names. Most names need no rules for that. */
  ModelEndpointRequest withoutAlias(Supplier<ModelCallRules> rules) {
    String name = request.model();
    if (!RouteNames.isAlias(name)) {
      return this;
    }
    Optional<String> route = RouteNames.findByAlias(rules.get().routes().values(), name);
    if (route.isEmpty() && !name.matches("[!-~]+")) {
      throw ModelRequestParser.invalidModel();
    }
    if (route.isEmpty()) {
      return this;
    }
    RawJson body = request.body();
    RawJson renamed =
        body.span("model").isEmpty() ? body : body.with("model", TextNode.valueOf(route.get()));
    return new ModelEndpointRequest(request.withModel(route.get()).withBody(renamed), form);
  }

  /**
   * Returns the request without the end user, the tags and LiteLLM's fields, which no provider
   * knows.
   */
  ModelEndpointRequest withoutLabels() {
    RawJson rest =
        CallLabels.withoutTags(new LiteLlmFields(request.body()).rest().without(END_USER_FIELD));
    return rest == request.body() ? this : new ModelEndpointRequest(request.withBody(rest), form);
  }
}
