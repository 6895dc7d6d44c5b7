package io.signalbox.agents.model.identity;

import io.signalbox.text.oauth.TokenForm;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * An Azure identity that needs no secret: a workload identity on Kubernetes, the managed identity
 * of App Service or Container Apps, or that of a virtual machine. The first one present decides.
 *
 * @param authority the address of Microsoft Entra ID, for a workload identity
 * @param tenant the directory of a workload identity
 * @param clientId the application of a workload identity or a user-assigned managed identity; it is
 *     empty for a system-assigned one
 * @param scope the scope of the tokens, which ends in {@code /.default}
 */
public record AzureIdentity(String authority, String tenant, String clientId, String scope) {
  private static final String TOKEN_FILE = "AZURE_FEDERATED_TOKEN_FILE";
  private static final String ENDPOINT = "IDENTITY_ENDPOINT";
  private static final String METADATA_HOST = "AZURE_POD_IDENTITY_AUTHORITY_HOST";

  /**
   * Returns the identity's access tokens. Azure's variables supply an empty tenant or client id.
   */
  public CloudCredentialCache<AccessGrant> tokens(CloudEnvironment environment) {
    var tenantId = tenant.isBlank() ? environment.variable("AZURE_TENANT_ID").orElse("") : tenant;
    var client = clientId.isBlank() ? environment.variable("AZURE_CLIENT_ID").orElse("") : clientId;
    var completed = new AzureIdentity(authority, tenantId, client, scope);
    return new CloudCredentialCache<>(() -> completed.fetch(environment), environment.clock());
  }

  private Expiring<AccessGrant> fetch(CloudEnvironment environment) throws IdentityException {
    Optional<String> tokenFile = environment.variable(TOKEN_FILE);
    if (tokenFile.isPresent()) {
      return environment.fetchToken(
          "Microsoft Entra ID", exchange(environment.read(Path.of(tokenFile.get()), TOKEN_FILE)));
    }
    Optional<String> endpoint = environment.variable(ENDPOINT);
    if (endpoint.isPresent()) {
      Optional<String> secret = environment.variable("IDENTITY_HEADER");
      if (secret.isEmpty() || environment.variable("IDENTITY_SERVER_THUMBPRINT").isPresent()) {
        throw IdentityException.refused(
            ENDPOINT
                + " belongs to Azure Arc or Service Fabric, which Signalbox does not support. Use a client secret or a workload identity.");
      }
      URI target = CloudEnvironment.address(endpoint.get() + query("2019-08-01"), "", ENDPOINT);
      return environment.fetchToken(
          "The managed identity endpoint",
          IdentityRequest.get(target, Map.of("X-IDENTITY-HEADER", secret.get()), secret.get()));
    }
    String host = environment.variable(METADATA_HOST).orElse("http://169.254.169.254");
    String path = "/metadata/identity/oauth2/token" + query("2018-02-01");
    URI target = CloudEnvironment.address(host, path, METADATA_HOST);
    return environment.fetchToken(
        "The Azure instance metadata service",
        IdentityRequest.get(target, Map.of("Metadata", "true")));
  }

  /** Exchanges the pod's service account token for an access token (RFC 7523). */
  private IdentityRequest exchange(String assertion) throws IdentityException {
    if (tenant.isBlank() || clientId.isBlank()) {
      throw IdentityException.refused(
          "A workload identity needs a tenant and a client id. Set AZURE_TENANT_ID and AZURE_CLIENT_ID.");
    }
    TokenForm form =
        TokenForm.clientCredentials()
            .withOptional("scope", scope)
            .withClientAssertion(clientId, assertion);
    String path = "/" + URLEncoder.encode(tenant, StandardCharsets.UTF_8) + "/oauth2/v2.0/token";
    URI target = CloudEnvironment.address(authority, path, "entra.authority");
    return IdentityRequest.post(target, form.body(), Map.of(), assertion);
  }

  private String query(String version) {
    String resource = scope.replaceFirst("/\\.default$", "");
    var parameters = Map.of("api-version", version, "resource", resource, "client_id", clientId);
    return "?" + IdentityRequest.form(parameters);
  }
}
