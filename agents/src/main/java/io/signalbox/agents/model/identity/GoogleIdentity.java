package io.signalbox.agents.model.identity;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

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
    Path ofGcloud =
        environment
            .variable("CLOUDSDK_CONFIG")
            .map(Path::of)
            .orElse(environment.home().resolve(".config/gcloud"))
            .resolve("application_default_credentials.json");
    Optional<Path> file =
        environment
            .variable(FILE)
            .map(Path::of)
            .or(() -> Optional.of(ofGcloud).filter(Files::exists));
    Expiring<AccessGrant> fetched =
        file.isPresent()
            ? GoogleCredentialFile.exchange(
                file.get(), environment.read(file.get(), FILE), environment)
            : fromMetadataServer(environment);
    AccessGrant grant = fetched.value();
    return new Expiring<>(
        new AccessGrant(
            grant.token(),
            environment.variable("GOOGLE_CLOUD_QUOTA_PROJECT").or(grant::quotaProject)),
        fetched.expiresAt());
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
}
