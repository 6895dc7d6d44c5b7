package io.signalbox.agents.tool.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.auth.AuthorizationResolver;
import io.signalbox.agents.tool.http.HttpCallRunner;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.PreparedHttpCall;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.util.ByteString;

/**
 * Executes the DSL's {@code call: http}. All expressions in the arguments except secrets are
 * already evaluated.
 *
 * @param defaultRedirects the redirects that are followed unless a call asks for all
 */
public record HttpCallExecutor(
    OutboundHttpTransport transport,
    SecretStore secretStore,
    AuthorizationResolver authorizations,
    PreparedHttpCall.Redirects defaultRedirects)
    implements ToolExecutor {

  @Override
  public Outcome send(Perform request) throws CallException {
    var masker = SecretMasker.forCall(secretStore, request);
    try {
      return masker.mask(execute(request, masker));
    } catch (CallException e) {
      throw new CallException(masker.mask(e.outcome()));
    }
  }

  private Outcome execute(Perform request, SecretMasker masker) throws CallException {
    var http = transport.scope(request).boundBy(masker);
    var arguments = request.arguments();
    var authorization =
        authorizations.resolveEndpoint(arguments.path("endpoint"), request.run().tenant(), masker);
    authorization.expose(http, arguments, masker);
    return HttpCallRunner.execute(
        http, buildCall(request, arguments, masker), authorization, masker::mask);
  }

  private PreparedHttpCall buildCall(Perform request, JsonNode arguments, SecretMasker masker)
      throws CallException {
    var endpoint = arguments.path("endpoint");
    var method = HttpRequestEncoder.method(arguments.path("method"));
    var headers = HttpRequestEncoder.headers(masker.resolve(arguments.path("headers")));
    if (!HttpRequestEncoder.isSafe(method)) {
      headers.putIfAbsent("Idempotency-Key", List.of(IdempotencyMarker.of(request).text()));
    }
    var bodyArgument = arguments.path("body");
    var body =
        bodyArgument.isMissingNode() || bodyArgument.isNull()
            ? Optional.<ByteString>empty()
            : Optional.of(HttpRequestEncoder.body(masker.resolve(bodyArgument), headers));
    String address = endpoint.isTextual() ? endpoint.asText() : endpoint.path("uri").asText();
    return new PreparedHttpCall(
        method,
        HttpRequestEncoder.uri(
            masker.resolveAddress(address), masker.resolve(arguments.path("query"))),
        headers,
        secretHeaderNames(arguments.path("headers"), masker),
        body,
        PreparedHttpCall.Output.parse(arguments.path("output")),
        masker.containsMarker(bodyArgument),
        defaultRedirects.orAll(arguments.path("redirect")),
        OutcomeClassifier.of(!HttpRequestEncoder.isSafe(method), request));
  }

  private static Set<String> secretHeaderNames(JsonNode headers, SecretMasker masker) {
    var names = new TreeSet<String>();
    for (Map.Entry<String, JsonNode> header : headers.properties()) {
      if (masker.containsMarker(header.getValue())) {
        names.add(header.getKey());
      }
    }
    return names;
  }
}
