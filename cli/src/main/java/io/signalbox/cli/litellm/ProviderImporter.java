package io.signalbox.cli.litellm;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.resource.KindAndName;
import io.signalbox.protocol.support.net.HostNameSyntax;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the provider of one deployment. Deployments with the same address and key share one. */
final class ProviderImporter {
  static final String KIND = "provider";

  private static final String COHERE_RERANK = "https://api.cohere.com/v2";

  private static final Pattern VERTEX_MODEL =
      Pattern.compile(
          "(.+)/projects/([^/]+)/locations/([^/]+)/publishers/(?:google|anthropic)/models/([^/:]+)(?::\\w+)?");

  private final ImportLedger ledger;
  private final SecretImporter secrets;
  private final Function<String, Setting> parameters;
  private final ObjectNode spec = CliJson.object();
  private final List<Setting> used = new ArrayList<>();

  /** A model as Signalbox calls it, and the definition of its provider. */
  record ProviderModel(String provider, String model, ObjectNode providerSpec) {
    String qualified() {
      return provider + "/" + model;
    }
  }

  /** Creates an importer that looks up the deployment's {@code litellm_params} by name. */
  ProviderImporter(
      ImportLedger ledger, SecretImporter secrets, Function<String, Setting> parameters) {
    this.ledger = ledger;
    this.secrets = secrets;
    this.parameters = parameters;
  }

  ProviderModel importProvider() {
    Setting setting = parameters.apply("model");
    String written = read("model").orElseThrow(() -> setting.unusable("is missing"));
    setting.require(
        !written.equals("*"), "stands for all providers. Add each provider, or write PROVIDER/*");
    String prefix =
        read("custom_llm_provider").orElse(written.substring(0, Math.max(0, written.indexOf('/'))));
    String unknown =
        "names no provider that the import knows. For a server with OpenAI's API, write openai/MODEL and set api_base";
    LiteLlmVendor vendor =
        (prefix.isEmpty() ? LiteLlmVendor.ofBareModel(written) : LiteLlmVendor.find(prefix))
            .orElseThrow(() -> setting.unusable(unknown));
    String model =
        written.startsWith(prefix + "/") ? written.substring(prefix.length() + 1) : written;
    spec.put("kind", vendor.kind());
    if (model.startsWith("responses/")) {
      spec.putArray("apis").add("responses");
    }
    // These prefixes choose between LiteLLM's own adapters, and are not part of the model's name.
    model = model.replaceFirst("^(responses|converse|invoke|o_series|gpt5_series)/", "");
    setting.require(model.matches("\\S{1,200}"), "must have 1 to 200 characters without spaces");
    findAddress(vendor, model).ifPresent(it -> spec.put("baseUrl", it));
    // LiteLLM speaks only Gemini's own API, so another address may have no other.
    if (vendor.kind().equals("gemini") && spec.has("baseUrl")) {
      spec.putArray("apis").add("gemini");
    }
    switch (vendor.kind()) {
      case "bedrock" -> addBedrock(vendor);
      case "vertex" -> addVertex();
      case "azure" -> addAzure(vendor);
      default -> addKey(vendor);
    }
    Map.Entry<KindAndName, ObjectNode> provider = findOrAdd(vendor);
    used.forEach(it -> it.carry(provider.getKey().toString()));
    return new ProviderModel(provider.getKey().name(), model, provider.getValue());
  }

  private Map.Entry<KindAndName, ObjectNode> findOrAdd(LiteLlmVendor vendor) {
    for (Map.Entry<KindAndName, ObjectNode> other : ledger.resources().entrySet()) {
      if (other.getKey().kind().equals(KIND)) {
        ObjectNode connection = CliJson.object().setAll(other.getValue());
        if (connection.without(List.of("prices", "models", "modelInfo")).equals(spec)) {
          return other;
        }
      }
    }
    // The plain name may belong to a provider that the gateway already has.
    String name = ledger.add(KIND, "imported-" + vendor.prefix().replace('_', '-'), spec);
    return Map.entry(new KindAndName(KIND, name), spec);
  }

  /** Reads a parameter, or else the first of the variables that LiteLLM would read instead. */
  private Optional<String> read(String name, String... variables) {
    used.add(parameters.apply(name));
    return used.getLast()
        .text()
        .or(() -> Stream.of(variables).flatMap(it -> ledger.findVariable(it).stream()).findFirst());
  }

  private Optional<String> findAddress(LiteLlmVendor vendor, String model) {
    Setting setting = parameters.apply("api_base");
    Optional<String> given =
        read(vendor.kind().equals("bedrock") ? "aws_bedrock_runtime_endpoint" : "base_url")
            .or(() -> read("api_base", vendor.baseUrlVariables().toArray(String[]::new)));
    boolean isCohere = vendor.prefix().equals("cohere");
    boolean isRerank = isCohere && model.startsWith("rerank");
    if (given.isEmpty()) {
      setting.require(
          !vendor.kind().equals("azure") && !(vendor.isSelfHosted() && vendor.baseUrl().isEmpty()),
          "is missing");
      return Optional.of(isRerank ? COHERE_RERANK : vendor.baseUrl()).filter(it -> !it.isEmpty());
    }
    String endpointSuffix = "(/chat/completions|/embeddings|/rerank|/api/chat|/api/generate)?/*$";
    String url = given.get().strip().replaceFirst(endpointSuffix, "");
    setting.require(
        isPlainAddress(url),
        HostNameSyntax.findUnderscore(url)
            .orElse("must be an http or https address without a login, a key or a query"));
    boolean isResourceUrl = !vendor.kind().equals("azure") || !url.contains("/deployments/");
    setting.require(isResourceUrl, "must be the address of the resource, without the deployment");
    if (isRerank) {
      return Optional.of(url.matches(".*/v[12]") ? url : url + "/v2");
    }
    if (isCohere) {
      setting.change(
          "LiteLLM called Cohere's own API at this address, and Signalbox calls OpenAI's. Set the provider's baseUrl to the address that ends with /compatibility/v1.");
    }
    return Optional.of(
        switch (vendor.kind()) {
          case "anthropic", "mistral" -> url.replaceFirst("(/v1(/messages)?)?$", "") + "/v1";
          case "vertex" -> vertexAddress(url, model);
          case "gemini" -> url.replaceFirst("(/openai)?$", "") + "/openai";
          case "azure" -> url.replaceFirst("/(models|openai(/v1)?|anthropic(/v1/messages)?)$", "");
          default -> url;
        });
  }

  /** LiteLLM takes an address with more than a version as that of one model. */
  private String vertexAddress(String url, String model) {
    Matcher parts = VERTEX_MODEL.matcher(url);
    if (parts.matches() && parts.group(4).equals(model)) {
      spec.put("project", parts.group(2)).put("location", parts.group(3));
      return parts.group(1);
    }
    String path = URI.create(url).getPath();
    String rule =
        "must be a host, or end with /projects/PROJECT/locations/LOCATION/publishers/PUBLISHER/models/"
            + model;
    parameters.apply("api_base").require(path.matches("(/v1(beta1)?)?"), rule);
    return path.isEmpty() ? url + "/v1" : url;
  }

  private static boolean isPlainAddress(String text) {
    try {
      URI url = new URI(text);
      return text.matches("https?://[^?#@]+") && url.getHost() != null && !text.contains("/sk-");
    } catch (URISyntaxException _) {
      return false;
    }
  }

  private void addKey(LiteLlmVendor vendor) {
    Setting key = parameters.apply("api_key");
    if (!vendor.isSelfHosted() || has(key, vendor.keyVariable())) {
      spec.put("apiKeySecret", secrets.of(key, vendor.keyVariable()));
    }
  }

  private boolean has(Setting credential, String variable) {
    return credential.isSet() || ledger.findVariable(variable).isPresent();
  }

  private void addAzure(LiteLlmVendor vendor) {
    read("api_version", "AZURE_API_VERSION").ifPresent(it -> spec.put("apiVersion", it));
    Setting clientSecret = parameters.apply("client_secret");
    if (has(parameters.apply("api_key"), vendor.keyVariable())
        || !has(clientSecret, "AZURE_CLIENT_SECRET")) {
      addKey(vendor);
      return;
    }
    spec.putObject("entra")
        .put("tenant", readRequired("tenant_id", "AZURE_TENANT_ID"))
        .put("clientId", readRequired("client_id", "AZURE_CLIENT_ID"))
        .put("clientSecret", secrets.of(clientSecret, "AZURE_CLIENT_SECRET"));
  }

  private String readRequired(String name, String... variables) {
    String problem = "is missing. Add it, or set the environment variable ";
    return read(name, variables)
        .orElseThrow(() -> parameters.apply(name).unusable(problem + variables[0]));
  }

  private void addBedrock(LiteLlmVendor vendor) {
    for (String name : List.of("aws_role_name", "aws_profile_name", "aws_web_identity_token")) {
      Setting it = parameters.apply(name);
      it.require(!it.isSet(), "selects an identity that only the gateway's own settings can have");
    }
    spec.put("region", readRequired("aws_region_name", "AWS_REGION_NAME", "AWS_REGION"));
    Setting id = parameters.apply("aws_access_key_id");
    Setting session = parameters.apply("aws_session_token");
    if (!id.isSet() && has(parameters.apply("api_key"), vendor.keyVariable())) {
      addKey(vendor);
    } else if (has(id, "AWS_ACCESS_KEY_ID")) {
      ObjectNode key = spec.putObject("accessKey");
      key.put("idSecret", secrets.of(id, "AWS_ACCESS_KEY_ID"));
      Setting secretKey = parameters.apply("aws_secret_access_key");
      key.put("keySecret", secrets.of(secretKey, "AWS_SECRET_ACCESS_KEY"));
      if (session.isSet() || (!id.isSet() && has(session, "AWS_SESSION_TOKEN"))) {
        key.put("sessionTokenSecret", secrets.of(session, "AWS_SESSION_TOKEN"));
      }
    } else {
      useCloudIdentity();
    }
  }

  private void addVertex() {
    String location = read("vertex_location", "VERTEXAI_LOCATION").orElse("us-central1");
    if (spec.has("project")) {
      used.add(parameters.apply("vertex_project"));
    } else {
      spec.put("project", readRequired("vertex_project", "VERTEXAI_PROJECT"))
          .put("location", location);
    }
    Setting credentials = parameters.apply("vertex_credentials");
    // The setting holds the service account's key file, or its path.
    Optional<String> file =
        (credentials.isSet() && credentials.variable().isEmpty()
                ? Optional.ofNullable(credentials.value().textValue())
                : ledger.findVariable(
                    credentials.variable().orElse("GOOGLE_APPLICATION_CREDENTIALS")))
            .filter(
                it -> it.matches("[ -z]{1,1000}") && (it.startsWith("/") || it.endsWith(".json")));
    if (file.isPresent()) {
      String absolutePath = Path.of(file.get()).toAbsolutePath().toString();
      spec.put("serviceAccountSecret", secrets.ofFile("vertex_credentials", absolutePath));
      used.add(credentials);
    } else if (credentials.isSet()) {
      spec.put("serviceAccountSecret", secrets.of(credentials, "VERTEX_CREDENTIALS"));
    } else {
      useCloudIdentity();
    }
  }

  private void useCloudIdentity() {
    spec.put("identity", "cloud");
    parameters
        .apply("model")
        .change(
            "The deployment has no credentials, so its provider uses the gateway's cloud identity. List the tenant in signalbox.agents.models.stored-identity.tenants.");
  }

  /**
   * A provider prefix of LiteLLM's model names, with the defaults that LiteLLM gives it.
   *
   * @param kind the kind of Signalbox provider that speaks its API
   * @param baseUrl its address, or empty if the kind has the same default or there is none
   * @param keyVariable the variable that holds its key if a deployment names none
   * @param isSelfHosted whether it works without a key
   */
  private record LiteLlmVendor(
      String prefix, String kind, String baseUrl, String keyVariable, boolean isSelfHosted) {
    private static final List<LiteLlmVendor> ALL =
        List.of(
            builtIn("openai", "openai"),
            builtIn("anthropic", "anthropic"),
            builtIn("gemini", "gemini"),
            builtIn("mistral", "mistral"),
            builtIn("azure", "azure"),
            builtIn("azure_ai", "azure"),
            builtIn("vertex_ai", "vertex"),
            new LiteLlmVendor("bedrock", "bedrock", "", "AWS_BEARER_TOKEN_BEDROCK", false),
            selfHosted("ollama", "ollama", "http://localhost:11434"),
            selfHosted("hosted_vllm", "openai", ""),
            selfHosted("lm_studio", "openai", ""),
            selfHosted("llamafile", "openai", "http://127.0.0.1:8080/v1"),
            selfHosted("litellm_proxy", "openai", ""),
            compatible("cerebras", "https://api.cerebras.ai/v1"),
            compatible("codestral", "https://codestral.mistral.ai/v1"),
            compatible("cohere", "https://api.cohere.ai/compatibility/v1"),
            compatible("dashscope", "https://dashscope.aliyuncs.com/compatible-mode/v1"),
            compatible("deepinfra", "https://api.deepinfra.com/v1/openai"),
            compatible("deepseek", "https://api.deepseek.com/beta"),
            compatible("fireworks_ai", "https://api.fireworks.ai/inference/v1"),
            compatible("github", "https://models.inference.ai.azure.com"),
            compatible("groq", "https://api.groq.com/openai/v1"),
            compatible("jina_ai", "https://api.jina.ai/v1"),
            compatible("moonshot", "https://api.moonshot.ai/v1"),
            compatible("nebius", "https://api.studio.nebius.ai/v1"),
            compatible("nvidia_nim", "https://integrate.api.nvidia.com/v1"),
            compatible("openrouter", "https://openrouter.ai/api/v1"),
            compatible("perplexity", "https://api.perplexity.ai"),
            compatible("sambanova", "https://api.sambanova.ai/v1"),
            compatible("together_ai", "https://api.together.ai/v1"),
            compatible("vercel_ai_gateway", "https://ai-gateway.vercel.sh/v1"),
            compatible("xai", "https://api.x.ai/v1"),
            compatible("zai", "https://api.z.ai/api/paas/v4"));

    private static LiteLlmVendor builtIn(String prefix, String kind) {
      return new LiteLlmVendor(prefix, kind, "", variable(prefix, "_API_KEY"), false);
    }

    private static LiteLlmVendor compatible(String prefix, String baseUrl) {
      return new LiteLlmVendor(prefix, "openai", baseUrl, variable(prefix, "_API_KEY"), false);
    }

    private static LiteLlmVendor selfHosted(String prefix, String kind, String baseUrl) {
      return new LiteLlmVendor(prefix, kind, baseUrl, variable(prefix, "_API_KEY"), true);
    }

    private static String variable(String prefix, String suffix) {
      return prefix.toUpperCase(Locale.ROOT) + suffix;
    }

    /** Finds a vendor by its prefix, or by a variant such as {@code ollama_chat}. */
    static Optional<LiteLlmVendor> find(String prefix) {
      String plain = prefix.replaceAll("^text-completion-|_(chat|beta|converse)$", "");
      return ALL.stream().filter(it -> it.prefix().equals(plain)).findFirst();
    }

    /** Finds the vendor of a model whose name has no prefix. */
    static Optional<LiteLlmVendor> ofBareModel(String model) {
      if (model.matches("(gpt-|chatgpt-|o\\d|text-embedding-(3|ada)|dall-e|whisper-1|tts-1).*")) {
        return find("openai");
      }
      if (model.startsWith("gemini-")) {
        return find("vertex_ai");
      }
      return find("anthropic").filter(_ -> model.matches("claude-[^@]*"));
    }

    /** Returns the variables that replace the address if a deployment names none. */
    List<String> baseUrlVariables() {
      return List.of(variable(prefix, "_API_BASE"), variable(prefix, "_BASE_URL"));
    }
  }
}
