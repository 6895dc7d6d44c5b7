package io.signalbox.agents.model.identity;

import com.google.api.client.http.HttpTransport;
import com.google.api.client.http.LowLevelHttpRequest;
import com.google.api.client.http.LowLevelHttpResponse;
import com.google.auth.oauth2.AccessToken;
import com.google.auth.oauth2.GoogleCredentials;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Google's application default credentials: the file that {@code GOOGLE_APPLICATION_CREDENTIALS}
 * names, the file that {@code gcloud} wrote, or else the metadata server. The first one present
 * decides.
 */
public final class GoogleIdentity {
  private static final String FILE = "GOOGLE_APPLICATION_CREDENTIALS";
  private static final String METADATA_HOST = "GCE_METADATA_HOST";

  private GoogleIdentity() {}

  /** Returns the identity's access tokens. */
  public static CloudCredentialCache<AccessGrant> tokens(CloudEnvironment environment) {
    return new CloudCredentialCache<>(() -> fetch(environment), environment.clock());
  }

  private static Expiring<AccessGrant> fetch(CloudEnvironment environment)
      throws IdentityException {
    var folder = environment.variable("CLOUDSDK_CONFIG").map(Path::of);
    Path ofGcloud =
        folder
            .orElse(environment.home().resolve(".config/gcloud"))
            .resolve("application_default_credentials.json");
    Optional<Path> named = environment.variable(FILE).map(Path::of);
    Optional<Path> file = named.or(() -> Optional.of(ofGcloud).filter(Files::exists));
    Expiring<AccessGrant> fetched =
        file.isPresent()
            ? GoogleCredentialFile.exchange(
                file.get(), environment.read(file.get(), FILE), environment)
            : fromMetadataServer(environment);
    AccessGrant grant = fetched.value();
    var project = environment.variable("GOOGLE_CLOUD_QUOTA_PROJECT").or(grant::quotaProject);
    return new Expiring<>(new AccessGrant(grant.token(), project), fetched.expiresAt());
  }

  private static Expiring<AccessGrant> fromMetadataServer(CloudEnvironment environment)
      throws IdentityException {
    URI target =
        CloudEnvironment.address(
            "http://" + environment.variable(METADATA_HOST).orElse("metadata.google.internal"),
            "/computeMetadata/v1/instance/service-accounts/default/token",
            METADATA_HOST);
    return environment.fetchToken(
        "Google's metadata server",
        IdentityRequest.get(target, Map.of("Metadata-Flavor", "Google")));
  }

  /**
   * Exchanges a credential file for an access token with Google's library, which knows all kinds of
   * these files. The library sends its requests through the environment's transport, and its own
   * search for credentials is never used. No other class refers to it, so it loads only when
   * needed.
   */
  private static final class GoogleCredentialFile {
    private static final String SCOPE = "https://www.googleapis.com/auth/cloud-platform";

    // The library deprecates reading a file of any kind, because an untrusted one can name any
    // address. This file comes from the operator, as it does for application default credentials.
    @SuppressWarnings("deprecation")
    static Expiring<AccessGrant> exchange(Path file, String content, CloudEnvironment environment)
        throws IdentityException {
      Transport transport = new Transport(environment);
      GoogleCredentials credentials;
      try {
        var in = new ByteArrayInputStream(content.getBytes(StandardCharsets.UTF_8));
        credentials =
            GoogleCredentials.fromStream(in, () -> transport)
                .createScoped(SCOPE)
                .createWithCustomRetryStrategy(false);
      } catch (IOException | RuntimeException _) {
        // The library's message may quote the file.
        String detail =
            "The file " + file + " holds no valid Google credentials. Create it again with gcloud.";
        throw IdentityException.refused(detail);
      }
      try {
        AccessToken token = credentials.refreshAccessToken();
        return new Expiring<>(
            new AccessGrant(
                token.getTokenValue(), Optional.ofNullable(credentials.getQuotaProjectId())),
            Objects.requireNonNull(token.getExpirationTime(), "The token has no expiry.")
                .toInstant());
      } catch (IOException | RuntimeException e) {
        throw transport.failure.orElseGet(
            () ->
                IdentityException.refused(
                    "The credentials in %s yielded no token: %s".formatted(file, e.getMessage())));
      }
    }

    private static final class Transport extends HttpTransport {
      private final CloudEnvironment environment;

      /** The library wraps failures in many ways, so the original one is kept here. */
      private Optional<IdentityException> failure = Optional.empty();

      Transport(CloudEnvironment environment) {
        this.environment = environment;
      }

      @Override
      protected LowLevelHttpRequest buildRequest(String method, String url) {
        Map<String, String> headers = new HashMap<>();
        return new LowLevelHttpRequest() {
          @Override
          public void addHeader(String name, String value) {
            if (!name.equalsIgnoreCase("Accept-Encoding")) {
              headers.put(name, value);
            }
          }

          @Override
          public LowLevelHttpResponse execute() throws IOException {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            if (getStreamingContent() != null) {
              getStreamingContent().writeTo(body);
              headers.put("Content-Type", getContentType());
            }
            return send(method, url, headers, body.toString(StandardCharsets.UTF_8));
          }
        };
      }

      private LowLevelHttpResponse send(
          String method, String url, Map<String, String> headers, String body)
          throws IdentityException {
        try {
          URI target = CloudEnvironment.address(url, "", "An address in the credential file");
          var request = new IdentityRequest(method, target, headers, body, secrets(body));
          return new Success(environment.fetch("Google's token service", request));
        } catch (IdentityException e) {
          failure = Optional.of(e);
          throw e;
        }
      }

      private static List<String> secrets(String form) {
        return Pattern.compile(
                "(?:^|&)(?:assertion|refresh_token|client_secret|subject_token)=([^&]+)")
            .matcher(form)
            .results()
            .map(it -> URLDecoder.decode(it.group(1), StandardCharsets.UTF_8))
            .toList();
      }
    }

    private static final class Success extends LowLevelHttpResponse {
      private final byte[] body;

      Success(String body) {
        this.body = body.getBytes(StandardCharsets.UTF_8);
      }

      @Override
      public InputStream getContent() {
        return new ByteArrayInputStream(body);
      }

      @Override
      public String getContentEncoding() {
        return "identity";
      }

      @Override
      public long getContentLength() {
        return body.length;
      }

      @Override
      public String getContentType() {
        return "application/json; charset=utf-8";
      }

      @Override
      public String getStatusLine() {
        return "HTTP/1.1 200 OK";
      }

      @Override
      public int getStatusCode() {
        return 200;
      }

      @Override
      public String getReasonPhrase() {
        return "OK";
      }

      @Override
      public int getHeaderCount() {
        return 0;
      }

      @Override
      public String getHeaderName(int index) {
        throw new IndexOutOfBoundsException(index);
      }

      @Override
      public String getHeaderValue(int index) {
        throw new IndexOutOfBoundsException(index);
      }
    }
  }
}
