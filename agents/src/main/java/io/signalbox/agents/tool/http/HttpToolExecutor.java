package io.signalbox.agents.tool.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.secrets.SecretStore;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.IdempotencyMarker;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.schema.ExpansionBudget;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.net.URI;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.util.ByteString;

/**
 * Executes tools of kind http. The config has method, url, headers, query, body, output,
 * credential, idempotencyHeader and probe, and its strings may contain {@code {name}} placeholders.
 * Arguments that no placeholder uses go into the query of a GET or DELETE and into the JSON body of
 * other methods, unless the config defines the query or body.
 *
 * @param maskBody masks credentials in a response body, which is no longer possible once the body
 *     is encoded as base64
 */
public record HttpToolExecutor(
    OutboundHttpTransport transport,
    Map<String, ToolCredential> credentials,
    SecretStore secretStore,
    RequestAuthorization.Source users,
    BiFunction<Perform, ByteString, ByteString> maskBody)
    implements ToolExecutor {
  public HttpToolExecutor {
    credentials = Map.copyOf(credentials);
  }

  @Override
  public Outcome send(Perform call) throws CallException {
    var tool = call.tool().orElseThrow();
    var masker = maskerFor(call);
    var user = users.authorize(call);
    try {
      HttpCallScope scope = transport.scope(call);
      PreparedHttpCall prepared = buildCall(tool, call, masker);
      return masker.mask(
          HttpCallRunner.execute(
              scope, prepared, user, body -> user.addTo(masker).mask(maskBody.apply(call, body))));
    } catch (CallException e) {
      throw new CallException(user.addTo(masker).mask(e.outcome()));
    }
  }

  private SecretMasker maskerFor(Perform call) throws CallException {
    return call.tool().orElseThrow().config().path("credential").isObject()
        ? SecretMasker.forCall(secretStore, call)
        : SecretMasker.empty(secretStore);
  }

  /** Adds the tool's credential to the headers or to the address, and returns the address. */
  private URI addCredential(
      ToolDefinition tool, URI uri, Map<String, List<String>> headers, SecretMasker masker)
      throws CallException {
    var declared = tool.config().path("credential");
    if (declared.isObject()) {
      return SecretCredential.addTo(declared, uri, headers, masker);
    }
    var configured = findCredential(tool);
    return configured.isPresent() ? configured.get().addTo(uri, headers) : uri;
  }

  @Override
  public Outcome probe(Perform call) throws CallException {
    var tool = call.tool().orElseThrow();
    if (!HttpToolProbe.isDeclared(tool)) {
      return ToolExecutor.super.probe(call);
    }
    var uri = HttpToolProbe.address(call);
    var template = new ArgumentTemplate(call.arguments());
    var headers = HttpRequestEncoder.headers(template.fill(tool.config().path("headers")));
    // A cache may have kept the 404 of an earlier probe.
    headers.putIfAbsent("Cache-Control", List.of("no-cache"));
    var masker = maskerFor(call);
    uri = addCredential(tool, uri, headers, masker);
    var user = users.authorize(call);
    try {
      var http = transport.scope(call);
      var outcome = HttpToolProbe.execute(http, OutboundRequest.get(uri, headers), user);
      return user.addTo(masker).mask(outcome);
    } catch (CallException e) {
      throw new CallException(user.addTo(masker).mask(e.outcome()));
    }
  }

  private PreparedHttpCall buildCall(ToolDefinition tool, Perform call, SecretMasker masker)
      throws CallException {
    var config = tool.config();
    var method = HttpRequestEncoder.method(config.path("method"));
    var template = new ArgumentTemplate(call.arguments());
    var address = template.fillAddress(config.path("url").asText());
    var headers = HttpRequestEncoder.headers(template.fill(config.path("headers")));
    boolean writes = tool.risk() != ToolRisk.READ;
    var idempotencyHeader = config.path("idempotencyHeader").asText("");
    if (!idempotencyHeader.isEmpty()) {
      headers.put(idempotencyHeader, List.of(IdempotencyMarker.of(call).text()));
    } else if (writes) {
      headers.putIfAbsent("Idempotency-Key", List.of(IdempotencyMarker.of(call).text()));
    }
    var query = template.fill(config.path("query"));
    var body = body(config.path("body"), template, call.arguments());
    boolean bodyless = HttpRequestEncoder.isSafe(method) || method.equals("DELETE");
    var unused = template.unusedArguments();
    if (bodyless && config.path("query").isMissingNode()) {
      query = unused;
    }
    if (!bodyless && body.isEmpty()) {
      body = Optional.of(unused);
    }
    var bytes = Optional.<ByteString>empty();
    if (body.isPresent()) {
      bytes = Optional.of(HttpRequestEncoder.body(body.get(), headers));
    }
    var uri = HttpRequestEncoder.uri(address, query.isObject() ? query : Json.object());
    uri = addCredential(tool, uri, headers, masker);
    var configured = findCredential(tool).map(it -> Set.of(it.header()));
    var secretHeaders = configured.orElse(SecretCredential.headerNames(config.path("credential")));
    var output = PreparedHttpCall.Output.parse(config.path("output"));
    var redirects = PreparedHttpCall.Redirects.NONE;
    var classifier = OutcomeClassifier.of(writes, call);
    return new PreparedHttpCall(
        method, uri, headers, secretHeaders, bytes, output, false, redirects, classifier);
  }

  /** Returns the credential that the config names, if any. */
  private Optional<ToolCredential> findCredential(ToolDefinition tool) throws CallException {
    var name = tool.config().path("credential").asText("");
    if (name.isEmpty()) {
      return Optional.empty();
    }
    var credential = credentials.get(name);
    if (credential == null) {
      throw CallException.invalid("/config/credential: '%s' is not configured".formatted(name))
          .withCode(ErrorCode.CONFIGURATION_INVALID);
    }
    return Optional.of(credential);
  }

  private static Optional<JsonNode> body(
      JsonNode declared, ArgumentTemplate template, JsonNode arguments) throws CallException {
    if (declared.isMissingNode() || declared.isNull()) {
      return Optional.empty();
    }
    boolean useAllArguments = declared.isTextual() && declared.asText().equals("arguments");
    return Optional.of(useAllArguments ? arguments : template.fill(declared));
  }

  /**
   * Checks whether a call of an http tool took effect. It sends a GET to the config's {@code
   * probe.url}, in which {@code {idempotencyKey}} is replaced by the call key. A success means that
   * the call took effect, and the body is its result. Status 404 means that it did not. Any other
   * status leaves the outcome unknown.
   */
  private static final class HttpToolProbe {
    private static final int NOT_FOUND = 404;

    static boolean isDeclared(ToolDefinition tool) {
      return tool.config().path("probe").hasNonNull("url");
    }

    static URI address(Perform call) throws CallException {
      ObjectNode arguments = Json.object();
      arguments.setAll((ObjectNode) call.arguments());
      arguments.put("idempotencyKey", IdempotencyMarker.of(call).text());
      var probe = call.tool().orElseThrow().config().path("probe");
      return HttpRequestEncoder.uri(
          new ArgumentTemplate(arguments).fillAddress(probe.path("url").asText()), Json.object());
    }

    static Outcome execute(HttpCallScope http, OutboundRequest request, RequestAuthorization user)
        throws CallException {
      var response = http.send(request, user);
      if (response.isSuccess()) {
        return ToolOutcomes.succeeded(ResponseBodyParser.parse(response, OutcomeClassifier.READ));
      }
      return response.status() == NOT_FOUND
          ? ToolOutcomes.absent()
          : new Outcome.Unknown(
              "GET %s answered %d: %s"
                  .formatted(request.uri().getPath(), response.status(), response.excerpt()));
    }
  }

  /**
   * Fills {@code {name}} placeholders from a call's arguments. A value cannot change the structure
   * around it: it is percent-encoded in an address, and in JSON it keeps its type if the
   * placeholder is the whole string.
   */
  static final class ArgumentTemplate {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([A-Za-z_][A-Za-z0-9_-]*)}");

    private final ExpansionBudget budget = new ExpansionBudget("The tool's request", 64);
    private final JsonNode arguments;
    private final Set<String> used = new HashSet<>();

    ArgumentTemplate(JsonNode arguments) {
      this.arguments = arguments;
    }

    /** Returns the arguments that no template has used so far. */
    ObjectNode unusedArguments() {
      var all = Json.object();
      arguments.forEachEntry(all::set);
      return all.remove(used);
    }

    String fillAddress(String template) throws CallException {
      try {
        return fillAddress(template, new ExpansionBudget("The tool's address", 1));
      } catch (RefusalException e) {
        throw CallException.invalid(e.refusal().detail());
      }
    }

    private String fillAddress(String template, ExpansionBudget addressBudget)
        throws CallException {
      var filled = new StringBuilder();
      int copiedTo = 0;
      for (var placeholder : PLACEHOLDER.matcher(template).results().toList()) {
        var value = value(placeholder);
        if (!value.isValueNode() || value.isNull()) {
          throw CallException.invalid("/" + placeholder.group(1) + ": needed in the address");
        }
        filled
            .append(template, copiedTo, placeholder.start())
            .append(PathSegments.encode(addressBudget.charged(value.asText())));
        copiedTo = placeholder.end();
      }
      return filled.append(template.substring(copiedTo)).toString();
    }

    /**
     * Fills a JSON template. A member that consists of one placeholder is omitted if its argument
     * is missing.
     */
    JsonNode fill(JsonNode template) throws CallException {
      try {
        return fillNode(template);
      } catch (RefusalException e) {
        throw CallException.invalid(e.refusal().detail());
      }
    }

    private JsonNode fillNode(JsonNode template) {
      if (template.isTextual()) {
        return fillText(template.asText());
      }
      if (template.isObject()) {
        var filled = JsonNodeFactory.instance.objectNode();
        for (var member : template.properties()) {
          var value = fillNode(member.getValue());
          if (!value.isMissingNode()) {
            filled.set(member.getKey(), value);
          }
        }
        return filled;
      }
      if (template.isArray()) {
        var filled = JsonNodeFactory.instance.arrayNode();
        for (JsonNode member : template) {
          var value = fillNode(member);
          if (!value.isMissingNode()) {
            filled.add(value);
          }
        }
        return filled;
      }
      return template;
    }

    private JsonNode fillText(String template) {
      var matcher = PLACEHOLDER.matcher(template);
      if (matcher.matches()) {
        return budget.charged(value(matcher.toMatchResult()));
      }
      return TextNode.valueOf(
          matcher.replaceAll(it -> Matcher.quoteReplacement(budget.charged(value(it).asText()))));
    }

    private JsonNode value(MatchResult placeholder) {
      used.add(placeholder.group(1));
      return arguments.path(placeholder.group(1));
    }
  }
}
