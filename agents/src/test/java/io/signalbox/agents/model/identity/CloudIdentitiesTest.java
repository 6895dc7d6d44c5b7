package io.signalbox.agents.model.identity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CloudIdentitiesTest {
  private static final String ROLE = "arn:aws:iam::123456789012:role/";
  private static final String FIXED_KEY =
      "aws_access_key_id = FIXED\naws_secret_access_key = secret-FIXED\n";
  private static final String SCOPE = "https://cognitiveservices.azure.com/.default";

  private final StandInCloud cloud;
  private final Path tokenFile;

  CloudIdentitiesTest(@TempDir Path home) throws IOException {
    cloud = new StandInCloud(home);
    tokenFile = cloud.write("token", StandInCloud.POD_TOKEN + "\n");
  }

  @AfterEach
  void stop() {
    cloud.close();
  }

  private AwsCredentials aws(String... variables) throws IdentityException {
    return AwsIdentity.credentials(cloud.environment(variables), "eu-west-1").get();
  }

  private String azure(String clientId, String... variables) throws IdentityException {
    return new AzureIdentity(cloud.url(), "", clientId, SCOPE)
        .tokens(cloud.environment(variables))
        .get()
        .token();
  }

  private AccessGrant google(String... variables) throws IdentityException {
    return GoogleIdentity.tokens(cloud.environment(variables)).get();
  }

  private String googleFile(String json) throws IOException {
    return "GOOGLE_APPLICATION_CREDENTIALS=" + cloud.write("google.json", json.replace('\'', '"'));
  }

  @Test
  void eachAwsSourceTakesPrecedenceOverTheLaterOnes() throws IOException {
    assertThat(aws())
        .isEqualTo(AwsCredentials.of("INSTANCE", "secret-INSTANCE", "session-INSTANCE"));
    List<String> variables =
        new ArrayList<>(
            List.of(
                "AWS_CONTAINER_CREDENTIALS_FULL_URI=" + cloud.url() + "/container",
                "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE=" + tokenFile));
    cloud.write(".aws/config", "[default]\nregion = eu-west-1\n");
    assertThat(aws(variables.toArray(String[]::new)).keyId()).isEqualTo("CONTAINER");
    cloud.write(".aws/credentials", "[default]\n" + FIXED_KEY);
    assertThat(aws(variables.toArray(String[]::new)).keyId()).isEqualTo("FIXED");
    variables.addAll(
        List.of("AWS_WEB_IDENTITY_TOKEN_FILE=" + tokenFile, "AWS_ROLE_ARN=" + ROLE + "pod"));
    assertThat(aws(variables.toArray(String[]::new)))
        .isEqualTo(AwsCredentials.of("pod", "secret-pod", "session-pod"));
    variables.addAll(
        List.of("AWS_ACCESS_KEY_ID=id", "AWS_SECRET_ACCESS_KEY=key", "AWS_SESSION_TOKEN=session"));
    assertThat(aws(variables.toArray(String[]::new)))
        .isEqualTo(AwsCredentials.of("id", "key", "session"));
  }

  @ParameterizedTest
  @CsvSource({"chained,partner", "itself,own", "instance,node", "pod,pod"})
  void aProfileAssumesItsRoleWithTheCredentialsOfItsSource(String profile, String role)
      throws IOException {
    cloud.write(".aws/credentials", "[itself]\r\n" + FIXED_KEY);
    cloud.write(
        ".aws/config",
        """
        # The role of another account.
        [profile chained]
        role_arn = %1$spartner ; a comment
        external_id=agreed
        source_profile = instance
        s3 =
          role_arn = ignored
        [chained]
        role_arn = ignored
        [ profile instance ]
        role_arn = %1$snode
        credential_source = Ec2InstanceMetadata
        [profile itself]
        role_arn = %1$sown
        source_profile = itself
        [profile pod]
        role_arn = %1$spod
        web_identity_token_file = %2$s
        """
            .formatted(ROLE, tokenFile));
    assertThat(aws("AWS_PROFILE=" + profile).keyId()).isEqualTo(role);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      AWS_ACCESS_KEY_ID=id                                   | no complete AWS key
      AWS_WEB_IDENTITY_TOKEN_FILE=token                      | without AWS_ROLE_ARN
      AWS_PROFILE=absent                                     | "absent" does not exist
      AWS_PROFILE=loop                                       | is its own source
      AWS_PROFILE=sso                                        | uses sso_session
      AWS_PROFILE=orphan                                     | no credentials with which to assume
      AWS_CONTAINER_CREDENTIALS_FULL_URI=http://example.com/ | names the host example.com
      AWS_CONTAINER_CREDENTIALS_FULL_URI=file:/credentials   | must be an http(s) address
      AWS_EC2_METADATA_DISABLED=true                         | No AWS credentials were found
      """)
  void aBrokenAwsSourceIsAnErrorAndNoReasonToTryTheNext(String variable, String message)
      throws IOException {
    cloud.write(
        ".aws/config",
        """
        [profile loop]
        role_arn = a
        source_profile = loop
        [profile sso]
        sso_session = company
        [profile orphan]
        role_arn = a
        """);
    assertThatThrownBy(() -> aws(variable))
        .hasMessageContaining(message)
        .hasFieldOrPropertyWithValue("temporary", false);
    assertThat(cloud.served).isEmpty();
    assertThat(cloud.blocked).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/container,status 401,false",
    "/moved,status 302,false",
    "/failing,status 500,true",
    "/empty,did not return an access key,true"
  })
  void aFailureSaysWhetherItIsTemporaryAndNoRedirectIsFollowed(
      String path, String message, boolean temporary) {
    assertThatThrownBy(() -> aws("AWS_CONTAINER_CREDENTIALS_FULL_URI=" + cloud.url() + path))
        .hasMessageContaining(message)
        .hasFieldOrPropertyWithValue("temporary", temporary);
    assertThat(cloud.served).containsExactly("GET " + path);
  }

  @Test
  void anIssuerThatCannotBeReachedIsATemporaryFailure() {
    cloud.close();
    assertThatThrownBy(this::google)
        .hasMessageContaining("cannot be reached at 127.0.0.1")
        .hasFieldOrPropertyWithValue("temporary", true);
  }

  @Test
  void aRotatedTokenFileIsReadAgainAndARefusedTokenIsMasked() throws IOException {
    var credentials =
        AwsIdentity.credentials(
            cloud.environment(
                "AWS_WEB_IDENTITY_TOKEN_FILE=" + tokenFile, "AWS_ROLE_ARN=" + ROLE + "pod"),
            "eu-west-1");
    assertThat(credentials.get().toString())
        .contains("pod")
        .doesNotContain("secret-pod", "session-pod");
    cloud.write("token", "revoked");
    cloud.now.updateAndGet(it -> it.plus(Duration.ofHours(1)));
    assertThatThrownBy(credentials::get)
        .hasMessage("AWS STS answered with status 403. AccessDenied: Not authorized: ***");
  }

  @Test
  void eachAzurePlatformIsAskedInItsOwnWay() throws IOException {
    String endpoint = "IDENTITY_ENDPOINT=" + cloud.url() + "/msi/token";
    assertThat(azure("")).isEqualTo("vm-1");
    assertThat(azure("Assigned")).isEqualTo("vmAssigned-2");
    assertThat(azure("", endpoint, "IDENTITY_HEADER=app-secret", "AZURE_CLIENT_ID=Assigned"))
        .isEqualTo("appAssigned-3");
    assertThat(
            azure(
                "client",
                endpoint,
                "AZURE_FEDERATED_TOKEN_FILE=" + tokenFile,
                "AZURE_TENANT_ID=tenant",
                "AZURE_CLIENT_ID=other"))
        .isEqualTo("workload-4");
  }

  @Test
  void anIncompleteAzureIdentityNamesWhatIsMissing() {
    assertThatThrownBy(() -> azure("", "AZURE_FEDERATED_TOKEN_FILE=" + tokenFile))
        .hasMessageContaining("AZURE_TENANT_ID");
    assertThatThrownBy(() -> azure("", "AZURE_FEDERATED_TOKEN_FILE=" + tokenFile + ".absent"))
        .hasMessageContaining("Check AZURE_FEDERATED_TOKEN_FILE");
    assertThatThrownBy(() -> azure("", "IDENTITY_ENDPOINT=" + cloud.url()))
        .hasMessageContaining("Azure Arc");
    assertThatThrownBy(
            () -> azure("", "IDENTITY_ENDPOINT=" + cloud.url() + "/empty", "IDENTITY_HEADER=h"))
        .hasMessageContaining("did not return a valid access token");
    assertThatThrownBy(
            () ->
                azure(
                    "",
                    "IDENTITY_ENDPOINT=" + cloud.url() + "/msi/token",
                    "IDENTITY_HEADER=two\nlines"))
        .hasMessageContaining("a header cannot hold")
        .hasMessageNotContaining("lines");
  }

  @Test
  void eachGoogleSourceTakesPrecedenceOverTheLaterOnes() throws IOException {
    assertThat(google()).isEqualTo(new AccessGrant("metadata-1", Optional.empty()));
    cloud.write(
        ".config/gcloud/application_default_credentials.json", user("refresh").replace('\'', '"'));
    assertThat(google().headers())
        .isEqualTo(Map.of("Authorization", "Bearer user-2", "x-goog-user-project", "billed"));
    String serviceAccount =
        googleFile(
            """
        {'type':'service_account','client_id':'1','client_email':'robot@example.com','private_key_id':'k',
         'private_key':'%s','token_uri':'%s/token'}"""
                .formatted(StandInCloud.googlePrivateKey(), cloud.url()));
    assertThat(google(serviceAccount, "GOOGLE_CLOUD_QUOTA_PROJECT=other"))
        .isEqualTo(new AccessGrant("service-3", Optional.of("other")));
    assertThat(cloud.blocked).isEmpty();
  }

  private String user(String refreshToken) {
    return """
        {'type':'authorized_user','client_id':'1','client_secret':'client-secret','refresh_token':'%s',
         'quota_project_id':'billed','token_uri':'%s/token'}"""
        .formatted(refreshToken, cloud.url());
  }

  @Test
  void anExternalAccountExchangesItsTokenAndImpersonatesAServiceAccount() throws IOException {
    cloud.write("token", StandInCloud.POD_TOKEN);
    String file =
        googleFile(
            """
        {'type':'external_account','audience':'//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/p/providers/k',
         'subject_token_type':'urn:ietf:params:oauth:token-type:jwt','token_url':'%s/token',
         'service_account_impersonation_url':'%1$s/v1/projects/-/serviceAccounts/robot@example.com:generateAccessToken',
         'credential_source':{'file':'%s'}}"""
                .formatted(cloud.url().replace("http:", "https:"), tokenFile));
    assertThat(google(file).token()).isEqualTo("impersonated");
    assertThat(cloud.blocked).isEmpty();
  }

  @Test
  void aBrokenGoogleFileIsAnErrorThatQuotesNoSecret() {
    assertThatThrownBy(() -> google(googleFile(user("revoked"))))
        .hasMessageEndingWith("status 400. invalid_grant: Bad: ***");
    assertThatThrownBy(() -> google(googleFile("{'private_key': hunter2")))
        .hasMessageContaining("holds no valid Google credentials")
        .hasMessageNotContaining("hunter2");
    assertThat(cloud.served).containsExactly("POST /token");
  }
}
