package io.signalbox.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.agents.tool.ToolSet;
import io.signalbox.agents.tool.auth.AuthorizationResolver;
import io.signalbox.agents.tool.http.HttpCallRunner;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.HttpRequestEncoder;
import io.signalbox.agents.tool.http.OutboundHttpTransport;
import io.signalbox.agents.tool.http.PreparedHttpCall;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.http.SecretCredential;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.extension.Extension;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.rest.connection.SecretUseCheck;
import io.signalbox.http.rest.resource.ResourceKind;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connection.ConnectionDirectory;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.openapi.OpenApiService;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Set;
import kamon.context.Context;

/** Imports OpenAPI documents as tools, and executes these tools and {@code call: openapi}. */
public final class OpenApiExtension implements Extension {
  @Override
  public String name() {
    return "openapi";
  }

  @Override
  public List<ToolSet> tools(Config config) {
    return List.of(new Tools(OpenApiSettings.from(config)));
  }

  @Override
  public List<ResourceKind<?>> resourceKinds(
      ExtensionContext node, ConnectionDirectory connections) {
    var importer =
        new OpenApiDocumentImporter(OpenApiSettings.from(node.config()).maxBytes(), node.tools());
    return List.of(new OpenApiServiceKind(importer, new SecretUseCheck(connections)));
  }

  /** Adds a kind of tool and of call, but no tool of its own. */
  private record Tools(OpenApiSettings settings) implements ToolSet {
    @Override
    public List<ToolDefinition> definitions() {
      return List.of();
    }

    @Override
    public Map<String, ToolExecutor> kindExecutors(Context node) {
      var documents = new OpenApiDocumentLoader(settings);
      var calls =
          new OpenApiCallExecutor(
              node.transport(), node.secrets(), node.authorizations(), documents);
      var tools = new OpenApiToolExecutor(node.transport(), node.secrets(), node.users());
      return Map.of(OpenApiService.TOOL_KIND, new KindExecutor(calls, tools));
    }
  }

  /** Tells a workflow's call from the call of an imported tool, whose kinds have the same name. */
  private record KindExecutor(ToolExecutor calls, ToolExecutor tools) implements ToolExecutor {
    @Override
    public Outcome send(Perform call) throws CallException {
      return (call.kind() == CallKind.OPENAPI ? calls : tools).send(call);
    }

    @Override
    public Outcome probe(Perform call) throws CallException {
      return (call.kind() == CallKind.OPENAPI ? calls : tools).probe(call);
    }
  }

  /** Executes the tools of imported OpenAPI services. It never follows a redirect. */
  private record OpenApiToolExecutor(
      OutboundHttpTransport transport, SecretStore secretStore, RequestAuthorization.Source users)
      implements ToolExecutor {

    @Override
    public Outcome send(Perform call) throws CallException {
      var masker = SecretMasker.forCall(secretStore, call);
      var user = users.authorize(call);
      try {
        HttpCallScope scope = transport.scope(call);
        return masker.mask(
            HttpCallRunner.execute(
                scope, prepare(call, masker), user, body -> user.addTo(masker).mask(body)));
      } catch (CallException e) {
        throw new CallException(user.addTo(masker).mask(e.outcome()));
      }
    }

    private static PreparedHttpCall prepare(Perform call, SecretMasker masker)
        throws CallException {
      var tool = call.tool().orElseThrow();
      var operation = ToolRequestLayout.operationOf(tool);
      var request = OpenApiRequest.ofTool(operation, call.arguments());
      var headers = request.headers();
      boolean writes = tool.risk() != ToolRisk.READ;
      if (writes || !operation.isSafe()) {
        headers.putIfAbsent("Idempotency-Key", List.of(IdempotencyMarker.of(call).text()));
      }
      var uri = HttpRequestEncoder.uri(request.address(), Json.object());
      var credential = tool.config().path("credential");
      if (credential.isObject()) {
        uri = SecretCredential.addTo(credential, uri, headers, masker);
      }
      return new PreparedHttpCall(
          operation.method(),
          uri,
          headers,
          SecretCredential.headerNames(credential),
          request.body(),
          PreparedHttpCall.Output.CONTENT,
          false,
          PreparedHttpCall.Redirects.NONE,
          OutcomeClassifier.of(writes, call));
    }
  }

  /**
   * Executes the DSL's {@code call: openapi}: it loads the document and sends the operation's
   * request.
   */
  private record OpenApiCallExecutor(
      OutboundHttpTransport transport,
      SecretStore secretStore,
      AuthorizationResolver authorizations,
      OpenApiDocumentLoader documents)
      implements ToolExecutor {

    @Override
    public Outcome send(Perform call) throws CallException {
      var masker = SecretMasker.forCall(secretStore, call);
      try {
        return masker.mask(execute(call, masker));
      } catch (CallException e) {
        throw new CallException(masker.mask(e.outcome()));
      }
    }

    /**
     * An idempotent operation may be sent again. The outcome of any other operation cannot be
     * verified.
     */
    @Override
    public Outcome probe(Perform call) throws CallException {
      var masker = SecretMasker.forCall(secretStore, call);
      try {
        var operation = findOperation(transport.scope(call), call, masker);
        // After a restore, a PUT or a DELETE could undo a later change.
        return (call.mayRepeatOriginal() ? operation.isSafe() : operation.isIdempotent())
            ? ToolOutcomes.absent()
            : new Outcome.Unknown(
                "The outcome cannot be verified because the operation leaves no marker.");
      } catch (CallException e) {
        throw new CallException(masker.mask(e.outcome()));
      }
    }

    private Outcome execute(Perform call, SecretMasker masker) throws CallException {
      var http = transport.scope(call);
      var callArguments = call.arguments();
      var operation = findOperation(http, call, masker);
      var authorization =
          authorizations.resolveEndpoint(callArguments, call.run().tenant(), masker);
      authorization.expose(http.boundBy(masker), callArguments, masker);
      Outcome outcome =
          HttpCallRunner.execute(
              http.boundBy(masker),
              buildCall(call, operation, masker),
              authorization,
              masker::mask);
      return outcome instanceof Outcome.Succeeded it
          ? new Outcome.Succeeded(it.result(), it.usage(), it.note(), operation.isSafe())
          : outcome;
    }

    private OpenApiOperation findOperation(HttpCallScope http, Perform call, SecretMasker masker)
        throws CallException {
      var endpoint = call.arguments().at("/document/endpoint");
      var access = UpstreamAccess.of(endpoint);
      var tenant = call.run().tenant();
      boolean sendsSecret = masker.containsMarker(endpoint) || access.authentication().isPresent();
      var scope = sendsSecret ? http.boundBy(masker) : http;
      String written = (endpoint.isTextual() ? endpoint : endpoint.path("uri")).asText();
      URI address = parseAddress(masker.resolveAddress(written));
      var authorization = authorizations.resolveEndpoint(endpoint, tenant, masker);
      String id = call.arguments().path("operationId").asText();
      return documents.operation(scope, address, tenant, access.toString(), authorization, id);
    }

    private static URI parseAddress(String text) throws CallException {
      if (text.startsWith("file:")) {
        try {
          return URI.create(text);
        } catch (IllegalArgumentException e) {
          throw CallException.invalid("/document/endpoint: not a valid address: " + e.getMessage());
        }
      }
      return HttpRequestEncoder.uri(text, Json.object());
    }

    private static PreparedHttpCall buildCall(
        Perform call, OpenApiOperation operation, SecretMasker masker) throws CallException {
      var callArguments = call.arguments();
      var parameters = callArguments.path("parameters");
      if (!parameters.isObject() && !parameters.isNull() && !parameters.isMissingNode()) {
        throw CallException.failed(
            "validation", 400, "/parameters: must be an object of names and values");
      }
      JsonNode arguments = parameters.isObject() ? masker.resolve(parameters) : Json.object();
      var request = OpenApiRequest.of(operation, arguments, masker::mask);
      var headers = request.headers();
      if (!operation.isSafe()) {
        headers.putIfAbsent("Idempotency-Key", List.of(IdempotencyMarker.of(call).text()));
      }
      boolean containsSecret = masker.containsMarker(parameters);
      return new PreparedHttpCall(
          operation.method(),
          HttpRequestEncoder.uri(request.address(), Json.object()),
          headers,
          containsSecret ? Set.copyOf(headers.keySet()) : Set.of(),
          request.body(),
          PreparedHttpCall.Output.parse(callArguments.path("output")),
          containsSecret,
          PreparedHttpCall.Redirects.NONE.orAll(callArguments.path("redirect")),
          OutcomeClassifier.of(!operation.isSafe(), call));
    }
  }
}
