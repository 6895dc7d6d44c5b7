package io.signalbox.agents.model.provider.descriptor;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.signalbox.agents.model.identity.CloudEnvironment;
import io.signalbox.agents.model.identity.GoogleIdentity;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.formats.anthropic.ClaudeModel;
import io.signalbox.formats.passthrough.EmbeddingsFormat;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.text.oauth.JwtSigner;
import io.signalbox.text.oauth.TokenForm;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** Google's Vertex AI, which serves Gemini and Claude, each in its own API. */
record VertexDescriptor(Supplier<CloudEnvironment> cloud) implements ProviderDescriptor {
  private static final TextNode ANTHROPIC_VERSION = TextNode.valueOf("vertex-2023-10-16");

  /** The fields of a request that Vertex AI accepts when it counts tokens. */
  private static final List<String> COUNTED_FIELDS =
      List.of(
          "contents",
          "tools",
          "systemInstruction",
          "system_instruction",
          "generationConfig",
          "generation_config");

  @Override
  public String kind() {
    return "vertex";
  }

  @Override
  public Optional<ProviderConfig> configure(Config settings) {
    Optional<ProviderAuthenticator> authenticator = authenticator(settings);
    String project = settings.getString("project");
    if (project.isBlank()) {
      checkArgument(
          authenticator.isEmpty() && settings.getString("base-url").isBlank(),
          "A Vertex AI provider has no project. Set project to the id of a Google Cloud project.");
      return Optional.empty();
    }
    String location = settings.getString("location");
    checkArgument(
        location.matches("[a-z][a-z0-9-]*"),
        "A Vertex AI location must be a name such as global or europe-west1, not \"%s\".",
        location);
    boolean isDirect = settings.getString("base-url").isBlank();
    if (isDirect && authenticator.isEmpty() && settings.getString("api-key").isBlank()) {
      throw new IllegalArgumentException(
          "The Vertex AI provider for the project \"%s\" has no credentials. Set identity = cloud, a service-account or an api-key."
              .formatted(project));
    }
    Config located =
        isDirect
            ? settings.withValue(
                "base-url", ConfigValueFactory.fromAnyRef("https://" + host(location) + "/v1"))
            : settings;
    var provider = ProviderSettings.from(located, "VERTEX_API_KEY");
    String path = "/projects/" + ProviderSettings.encodeSegment(project) + "/locations/" + location;
    return Optional.of(new ProviderConfig(provider, new VertexAdapter(path), false, authenticator));
  }

  private Optional<ProviderAuthenticator> authenticator(Config settings) {
    if (CloudAuthenticators.isConfigured(settings)) {
      return Optional.of(new CloudAuthenticators.Bearer(GoogleIdentity.tokens(cloud.get())));
    }
    return Optional.of(settings.getConfig("service-account"))
        .filter(it -> !it.getString("private-key").isBlank())
        .map(ServiceAccountGrant::authenticator);
  }

  private static String host(String location) {
    return switch (location) {
      case "global" -> "aiplatform.googleapis.com";
      case "us", "eu" -> "aiplatform." + location + ".rep.googleapis.com";
      default -> location + "-aiplatform.googleapis.com";
    };
  }

  @Override
  public Set<String> credentialKeys() {
    return Set.of("api-key", "service-account.private-key", CloudAuthenticators.SETTING);
  }

  /** The host is trusted because Private Service Connect resolves it to a private address. */
  @Override
  public Set<String> publicHosts(Config settings) {
    return Set.of();
  }

  /**
   * Addresses models by their publisher.
   *
   * @param parent the path of the project and the location
   */
  private record VertexAdapter(String parent) implements ProviderAdapter {
    @Override
    public List<ModelApi> apis(String model) {
      return List.of(ClaudeModel.of(model).isClaude() ? ModelApi.ANTHROPIC : ModelApi.GEMINI);
    }

    @Override
    public URI address(ProviderSettings settings, ProviderOperation operation) {
      String path =
          switch (operation.api()) {
            case GEMINI -> "/publishers/google" + operation.standardPath();
            case EMBEDDINGS ->
                "/publishers/google/models/"
                    + ProviderSettings.encodeSegment(operation.model()).replace("%40", "@")
                    + (EmbeddingsFormat.onVertex(settings.modelBehind(operation.model()))
                            == EmbeddingsFormat.EMBED_CONTENT
                        ? ":embedContent"
                        : ":predict");
            case ANTHROPIC -> "/publishers/anthropic/models/" + claudeMethod(operation);
            default ->
                throw RefusalException.invalid(
                    "Vertex AI is called in the APIs gemini and anthropic, not in "
                        + operation.api().id()
                        + ".");
          };
      return settings.resolve(parent + path);
    }

    @Override
    public Optional<EmbeddingsFormat> embeddingsFormat(String model) {
      return Optional.of(EmbeddingsFormat.onVertex(model));
    }

    @Override
    public Optional<BetaDialect> betaDialect() {
      return Optional.of(BetaDialect.VERTEX);
    }

    private static String claudeMethod(ProviderOperation operation) {
      String model = ProviderSettings.encodeSegment(operation.model()).replace("%40", "@");
      return switch (operation.kind()) {
        case GENERATE -> model + ":rawPredict";
        case STREAM -> model + ":streamRawPredict";
        case COUNT_TOKENS -> "count-tokens:rawPredict";
      };
    }

    @Override
    public Map<String, String> headers(ProviderOperation operation, Optional<String> key) {
      return ProviderConventions.headers(ModelApi.GEMINI, key);
    }

    @Override
    public RawJson adapt(ProviderOperation operation, RawJson body) {
      boolean counts = operation.kind() == ProviderOperation.Kind.COUNT_TOKENS;
      if (operation.api() == ModelApi.ANTHROPIC) {
        // The path names the model, except when tokens are counted.
        return (counts ? body : body.without("model")).with("anthropic_version", ANTHROPIC_VERSION);
      }
      // The Gemini API counts the tokens of a wrapped request, and Vertex AI those of its fields.
      for (String wrapper : List.of("generateContentRequest", "generate_content_request")) {
        if (counts && body.field(wrapper) instanceof ObjectNode request) {
          return RawJson.of(request.retain(COUNTED_FIELDS));
        }
      }
      return body.without("model");
    }
  }

  /** Proves the key of a Google service account with a signed assertion (RFC 7523, section 2.1). */
  private static final class ServiceAccountGrant implements TokenAuthenticator.Grant {
    private static final String SCOPE = "https://www.googleapis.com/auth/cloud-platform";
    private static final long LIFETIME_SECONDS = 3600;

    private final String email;
    private final String privateKey;
    private final URI endpoint;

    private ServiceAccountGrant(Config account) {
      this.email = account.getString("email");
      this.privateKey = account.getString("private-key");
      String url = account.getString("token-url");
      checkArgument(
          url.matches("https?://[A-Za-z0-9.-]+(:\\d{1,5})?(/[\\w./-]*)?"),
          "The token address of a service account must be an http(s) address without a query.");
      this.endpoint = URI.create(url);
    }

    static ProviderAuthenticator authenticator(Config account) {
      ServiceAccountGrant grant = new ServiceAccountGrant(account);
      return new TokenAuthenticator("Google's token service", grant.endpoint, grant);
    }

    @Override
    public TokenForm form() throws CallException {
      long now = NodeClock.now().getEpochSecond();
      JsonNode claims =
          Json.object()
              .put("iss", email)
              .put("scope", SCOPE)
              .put("aud", endpoint.toString())
              .put("iat", now)
              .put("exp", now + LIFETIME_SECONDS);
      try {
        return TokenForm.assertion(JwtSigner.of(privateKey, "", "").sign(claims));
      } catch (IllegalArgumentException _) {
        throw CallException.unauthenticated(
            "The service account has no valid private key. Use its key file as Google issued it.");
      }
    }
  }
}
