package io.signalbox.agents.model;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.signalbox.agents.hands.kit.Secret;
import io.signalbox.agents.model.OpenAiFormat.Dialect;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One provider as the configuration has it.
 *
 * @param needsKey whether asking without one is pointless
 */
public record Supply(
    ProviderSettings at, Format format, boolean needsKey, Optional<SignIn> signIn) {
  /** The kinds, each with a provider of its own name. */
  static final List<String> KINDS =
      List.of("openai", "anthropic", "ollama", "azure", "gemini", "mistral", "bedrock");

  /** Empty where its address is not set. */
  static Optional<Supply> from(String kind, Config config) {
    return switch (kind) {
      case "azure" ->
          config.getString("base-url").isBlank() ? Optional.empty() : Optional.of(azure(config));
      case "bedrock" -> Optional.of(bedrock(config));
      default ->
          Optional.of(
              keyed(
                  kind, ProviderSettings.from(config, kind.toUpperCase(Locale.ROOT) + "_API_KEY")));
    };
  }

  private static Supply keyed(String kind, ProviderSettings at) {
    Format format =
        switch (kind) {
          case "anthropic" -> new AnthropicFormat();
          case "ollama" -> new OllamaFormat();
          case "gemini" -> new OpenAiFormat(Dialect.GEMINI);
          case "mistral" -> new OpenAiFormat(Dialect.MISTRAL);
          default -> OpenAiFormat.at(at.baseUrl().getHost());
        };
    // servers that copy OpenAI's API on other hosts often want no key
    return new Supply(
        at,
        format,
        kind.equals("openai")
            ? OpenAiFormat.isOpenAi(at.baseUrl().getHost())
            : !kind.equals("ollama"),
        Optional.empty());
  }

  private static Supply azure(Config config) {
    String version = config.getString("api-version");
    boolean dated = !version.equals("v1");
    String base =
        config.getString("base-url").replaceAll("(/openai(/v1)?)?/*$", "")
            + (dated ? "/openai?api-version=" + ProviderSettings.segment(version) : "/openai/v1");
    ProviderSettings at = ProviderSettings.from(at(config, base), "AZURE_OPENAI_API_KEY");
    boolean entra = at.apiKey().isEmpty() && !config.getString("entra.client-secret").isBlank();
    return new Supply(
        at,
        new OpenAiFormat(dated ? Dialect.AZURE_DATED : Dialect.AZURE),
        !entra,
        entra ? Optional.of(new EntraTokens(config.getConfig("entra"))) : Optional.empty());
  }

  private static Supply bedrock(Config config) {
    String region = config.getString("region");
    ProviderSettings at =
        ProviderSettings.from(
            config.getString("base-url").isBlank()
                ? at(config, "https://bedrock-runtime." + region + ".amazonaws.com")
                : config,
            "AWS_BEARER_TOKEN_BEDROCK");
    boolean signs = at.apiKey().isEmpty() && !config.getString("access-key-id").isBlank();
    return new Supply(
        at,
        new BedrockFormat(),
        !signs,
        signs
            ? Optional.of(
                new AwsSignature(
                    region,
                    config.getString("access-key-id"),
                    new Secret(config.getString("secret-access-key")),
                    new Secret(config.getString("session-token")),
                    InstantSource.system()))
            : Optional.empty());
  }

  private static Config at(Config config, String address) {
    return config.withValue("base-url", ConfigValueFactory.fromAnyRef(address));
  }

  Stream<URI> addresses() {
    return Stream.concat(
        Stream.of(at.baseUrl()),
        signIn.stream()
            .flatMap(
                it ->
                    it instanceof EntraTokens entra
                        ? Stream.of(entra.endpoint())
                        : Stream.empty()));
  }
}
