package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Loads catalog functions (DSL: catalogs) from the directories ({@code file:}) and URLs that the
 * operator allows. As the DSL specifies, a function is at {@code
 * ENDPOINT/functions/NAME/VERSION/function.yaml}.
 *
 * @param locations the allowed locations; an endpoint must equal one of them or be below one
 * @param defaultEndpoint the endpoint of the catalog named {@code default}
 * @param timeout the timeout for downloading one function
 * @param maxBytes the maximum size of one function in bytes
 */
public record FunctionCatalogs(
    List<String> locations,
    @SettingKey("default") Optional<String> defaultEndpoint,
    Duration timeout,
    @ByteSize int maxBytes) {
  /** Allows no catalogs. */
  public static final FunctionCatalogs NONE =
      new FunctionCatalogs(List.of(), Optional.empty(), Duration.ofSeconds(10), 1 << 18);

  private static final Set<String> SCHEMES = Set.of("http", "https", "file");

  /**
   * Thrown when a function cannot be loaded. The message is addressed to the author of the
   * definition.
   */
  public static final class FunctionUnavailableException extends Exception {
    private static final long serialVersionUID = 1L;

    FunctionUnavailableException(String message) {
      super(message);
    }
  }

  public FunctionCatalogs {
    locations = List.copyOf(locations);
    locations.forEach(FunctionCatalogs::validateLocation);
    defaultEndpoint.ifPresent(FunctionCatalogs::validateLocation);
    if (!timeout.isPositive() || maxBytes < 1) {
      throw new IllegalArgumentException(
          "The settings catalogs.timeout and catalogs.max-bytes must be more than 0.");
    }
  }

  private static void validateLocation(String location) {
    Optional<URI> uri = parseUri(location);
    if (uri.isEmpty() || !SCHEMES.contains(scheme(uri.get()))) {
      throw new IllegalArgumentException(
          "The location '"
              + location
              + "' in catalogs must be a URI that begins with https:, http: or file:.");
    }
  }

  /** Returns the definition of a function as JSON. May block on the disk or the network. */
  JsonNode loadFunction(String endpoint, String name, String version)
      throws FunctionUnavailableException {
    String base = withTrailingSlash(endpoint);
    if (parseUri(base).isEmpty() || !isAllowed(base)) {
      throw new FunctionUnavailableException(
          "its endpoint "
              + endpoint
              + " is not below a location that the operator allows"
              + " (signalbox.runtime.catalogs.locations)");
    }
    URI functionUri = URI.create(base + "functions/" + name + "/" + version + "/function.yaml");
    String text =
        scheme(functionUri).equals("file") ? readFile(functionUri) : download(functionUri);
    try {
      JsonNode function =
          DefinitionSourceParser.parse(text, maxBytes, DefinitionLimits.DEFAULTS.nodes());
      if (!function.isObject()) {
        throw new FunctionUnavailableException(functionUri + " does not contain a task");
      }
      return function;
    } catch (DefinitionSourceParser.UnreadableSourceException e) {
      throw new FunctionUnavailableException(functionUri + " is unreadable: " + e.reason());
    }
  }

  private boolean isAllowed(String base) {
    boolean normalized = parseUri(base).map(it -> it.normalize().equals(it)).orElse(false);
    return normalized
        && (locations.stream().map(FunctionCatalogs::withTrailingSlash).anyMatch(base::startsWith)
            || defaultEndpoint.map(FunctionCatalogs::withTrailingSlash).equals(Optional.of(base)));
  }

  private String readFile(URI functionUri) throws FunctionUnavailableException {
    try (InputStream in = Files.newInputStream(Path.of(functionUri))) {
      return readBounded(in, functionUri);
    } catch (IOException | IllegalArgumentException e) {
      throw new FunctionUnavailableException("there is no " + functionUri);
    }
  }

  private String download(URI functionUri) throws FunctionUnavailableException {
    HttpRequest request = HttpRequest.newBuilder(functionUri).timeout(timeout).GET().build();
    try (OutboundClient client = new OutboundClient(timeout)) {
      HttpResponse<InputStream> response =
          client.send(request, HttpResponse.BodyHandlers.ofInputStream());
      try (InputStream body = response.body()) {
        if (response.statusCode() != 200) {
          throw new FunctionUnavailableException(
              functionUri + " responded with HTTP status " + response.statusCode());
        }
        return readBounded(body, functionUri);
      }
    } catch (IOException e) {
      throw new FunctionUnavailableException(functionUri + " did not respond: " + e.getMessage());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new FunctionUnavailableException("interrupted while waiting for " + functionUri);
    }
  }

  private String readBounded(InputStream in, URI functionUri)
      throws IOException, FunctionUnavailableException {
    byte[] bytes = in.readNBytes(maxBytes + 1);
    if (bytes.length > maxBytes) {
      throw new FunctionUnavailableException(
          functionUri + " is larger than " + maxBytes + " bytes");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private static String withTrailingSlash(String location) {
    return location.endsWith("/") ? location : location + "/";
  }

  private static String scheme(URI uri) {
    return uri.getScheme() == null ? "" : uri.getScheme().toLowerCase(Locale.ROOT);
  }

  private static Optional<URI> parseUri(String text) {
    try {
      return Optional.of(URI.create(text));
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }
}
