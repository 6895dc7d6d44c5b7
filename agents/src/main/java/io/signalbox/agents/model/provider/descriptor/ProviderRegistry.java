package io.signalbox.agents.model.provider.descriptor;

import io.signalbox.agents.model.identity.CloudEnvironment;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The kinds of model provider that the configuration can use. Instances are immutable.
 *
 * <p>To add a provider:
 *
 * <ol>
 *   <li>Implement {@link ProviderDescriptor} with its {@code defaultBaseUrl}. Its {@link
 *       ProviderAdapter} lists the APIs that the provider speaks.
 *   <li>Add it to {@link #builtIn}. It now reads its key from the variable {@code KIND_API_KEY}.
 *   <li>Optionally add a block to {@code reference.conf} and regenerate
 *       docs/reference/configuration.md. Without a block, operators change its address or timeout
 *       by configuring an instance under {@code providers.NAME}.
 * </ol>
 *
 * <p>docs/contributing/extending.md has an example.
 */
public final class ProviderRegistry {
  /** The providers that ship with Signalbox. */
  public static final ProviderRegistry BUILT_IN = builtIn(CloudEnvironment::ofProcess);

  private final List<ProviderDescriptor> descriptors;

  private ProviderRegistry(List<ProviderDescriptor> descriptors) {
    this.descriptors = descriptors;
  }

  /**
   * Returns the providers that ship with Signalbox.
   *
   * @param cloud is called only for a provider that is configured to use a cloud identity
   */
  public static ProviderRegistry builtIn(Supplier<CloudEnvironment> cloud) {
    return new ProviderRegistry(List.of())
        .with(new OpenAiDescriptor())
        .with(new AnthropicDescriptor())
        .with(new OllamaDescriptor())
        .with(new AzureDescriptor(cloud))
        .with(new GeminiDescriptor())
        .with(new MistralDescriptor())
        .with(new BedrockDescriptor(cloud))
        .with(new VertexDescriptor(cloud));
  }

  /** Returns a registry that also contains the given provider, whose kind must be new. */
  public ProviderRegistry with(ProviderDescriptor descriptor) {
    if (find(descriptor.kind()).isPresent()) {
      throw new IllegalArgumentException(
          "The provider kind \"" + descriptor.kind() + "\" is already registered.");
    }
    return new ProviderRegistry(
        Stream.concat(descriptors.stream(), Stream.of(descriptor)).toList());
  }

  public Optional<ProviderDescriptor> find(String kind) {
    return descriptors.stream().filter(it -> it.kind().equals(kind)).findFirst();
  }

  public List<ProviderDescriptor> descriptors() {
    return descriptors;
  }

  public List<String> kinds() {
    return descriptors.stream().map(ProviderDescriptor::kind).toList();
  }
}
