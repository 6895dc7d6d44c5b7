package io.signalbox.agents.model.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.protocol.support.net.OutboundClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Everything from outside that a cloud identity uses. An identity reads variables and sends
 * requests only through this record, so its creator decides which addresses can be reached.
 *
 * @param home the directory that holds {@code .aws} and {@code .config/gcloud}
 */
public record CloudEnvironment(
    Map<String, String> variables, Path home, IdentityTransport transport, InstantSource clock) {
  private static final int MAX_FILE_BYTES = 1 << 20;
  private static final Pattern XML_ERROR = Pattern.compile("<(?:Code|Message)>([^<]*)<");
  private static final Set<String> JSON_ERROR_FIELDS =
      Set.of("error", "error_description", "code", "Code", "message", "Message");

  public CloudEnvironment {
    variables = Map.copyOf(variables);
  }

  /** Returns the environment of this process. */
  public static CloudEnvironment ofProcess() {
    Map<String, String> variables = System.getenv();
    Path home = Path.of(variables.getOrDefault("HOME", System.getProperty("user.home", "")));
    return new CloudEnvironment(variables, home, new IdentityHttpClient(), NodeClock.SOURCE);
  }

  Optional<String> variable(String name) {
    return Optional.ofNullable(variables.get(name)).map(String::strip).filter(it -> !it.isEmpty());
  }

  /** Reads a file anew, because platforms rotate token files in place. */
  String read(Path file, String origin) throws IdentityException {
    try (InputStream input = Files.newInputStream(file)) {
      byte[] bytes = input.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IOException("it is larger than 1 MiB");
      }
      return new String(bytes, StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw IdentityException.refused(
          "The file %s cannot be read (%s). Check %s.".formatted(file, e, origin));
    }
  }

  /** Parses an address from the environment and appends a path to it. */
  static URI address(String base, String path, String origin) throws IdentityException {
    try {
      URI address = new URI(path.isEmpty() ? base : base.replaceAll("/+$", "") + path);
      if (address.getHost() != null
          && Set.of("http", "https").contains(String.valueOf(address.getScheme()))) {
        return address;
      }
    } catch (URISyntaxException _) {
      // The message below covers this case too.
    }
    throw IdentityException.refused(
        origin + " must be an http(s) address, but it is " + base + ".");
  }

  /**
   * Returns the body of a successful response.
   *
   * @param issuer the subject of an error message, such as "AWS STS"
   */
  String fetch(String issuer, IdentityRequest request) throws IdentityException {
    IdentityTransport.Response response;
    try {
      response = transport.send(request);
    } catch (IOException e) {
      throw IdentityException.unavailable(
          "%s cannot be reached at %s: %s".formatted(issuer, request.server(), e.getMessage()));
    }
    if (response.status() == 200) {
      return response.body();
    }
    String reason = reason(response.body());
    for (String secret : request.secrets()) {
      reason = secret.isEmpty() ? reason : reason.replace(secret, "***");
    }
    throw IdentityException.ofStatus(
        response.status(),
        "%s answered with status %d. %s".formatted(issuer, response.status(), reason).strip());
  }

  /** Returns only the known error fields, because the rest of a body might hold credentials. */
  private static String reason(String body) {
    return Stream.concat(
            XML_ERROR.matcher(body).results().map(it -> it.group(1)),
            parse(body).properties().stream()
                .filter(it -> JSON_ERROR_FIELDS.contains(it.getKey()))
                .map(it -> it.getValue().path("message").asText(it.getValue().asText())))
        .collect(Collectors.joining(": "));
  }

  /** Returns a missing node for malformed JSON, because a parser's message quotes its input. */
  static JsonNode parse(String body) {
    return UntrustedJson.parse(body).orElse(MissingNode.getInstance());
  }

  /** Requests an OAuth 2.0 access token. Azure may give its expiry as a time instead. */
  Expiring<AccessGrant> fetchToken(String issuer, IdentityRequest request)
      throws IdentityException {
    Instant requestedAt = clock.instant();
    JsonNode response = parse(fetch(issuer, request));
    String token = response.path("access_token").asText("");
    long expiresOn = response.path("expires_on").asLong();
    long lifetime =
        expiresOn > 0
            ? expiresOn - requestedAt.getEpochSecond()
            : response.path("expires_in").asLong();
    if (token.isEmpty() || lifetime <= 0) {
      throw IdentityException.unavailable(issuer + " did not return a valid access token.");
    }
    return new Expiring<>(
        new AccessGrant(token, Optional.empty()),
        requestedAt.plusSeconds(Math.min(lifetime, Integer.MAX_VALUE)));
  }

  /** Omits the variables, which hold secrets. */
  @Override
  public String toString() {
    return "CloudEnvironment[" + home + "]";
  }

  /**
   * Sends identity requests over HTTP. It is separate from the client for providers, so that a
   * metadata address never has to be exempt from the egress rules. Requests are rare, so it keeps
   * no connection and no thread between them.
   */
  static final class IdentityHttpClient implements IdentityTransport {
    /** A metadata service is on the local link, and outside a cloud nothing answers there. */
    private static final Duration LOCAL_CONNECT_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_RESPONSE_BYTES = 1 << 20;

    @Override
    public Response send(IdentityRequest request) throws IOException {
      HttpRequest.Builder builder =
          HttpRequest.newBuilder(request.target())
              .method(request.method(), HttpRequest.BodyPublishers.ofString(request.body()));
      try {
        request.headers().forEach(builder::header);
      } catch (IllegalArgumentException _) {
        // The library's message would quote the value.
        throw new IOException("a token has characters that a header cannot hold");
      }
      try (OutboundClient client = newClient(request.target().getScheme().equals("https"))) {
        var handler =
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofString(), MAX_RESPONSE_BYTES);
        HttpResponse<String> response = client.send(builder.build(), handler, TIMEOUT);
        return new Response(response.statusCode(), response.body());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the request was cancelled", e);
      }
    }

    /** Plain HTTP goes only to local services, whose credentials must not pass through a proxy. */
    private static OutboundClient newClient(boolean isRemote) {
      HttpClient.Builder builder =
          HttpClient.newBuilder()
              .version(HttpClient.Version.HTTP_1_1)
              .connectTimeout(isRemote ? TIMEOUT : LOCAL_CONNECT_TIMEOUT);
      return new OutboundClient(isRemote ? builder : builder.proxy(HttpClient.Builder.NO_PROXY));
    }
  }
}
