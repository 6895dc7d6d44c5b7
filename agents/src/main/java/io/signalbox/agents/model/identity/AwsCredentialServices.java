package io.signalbox.agents.model.identity;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Requests temporary credentials from AWS STS and from the services of containers and EC2. */
record AwsCredentialServices(CloudEnvironment environment, String region) {
  private static final String RELATIVE_URI = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
  private static final String FULL_URI = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
  private static final String TOKEN_FILE = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
  private static final String METADATA_ENDPOINT = "AWS_EC2_METADATA_SERVICE_ENDPOINT";

  /**
   * The hosts that may get a container's token without TLS: loopback and the ECS and EKS agents.
   */
  private static final Pattern CONTAINER_HOST =
      Pattern.compile(
          "localhost|127(\\.\\d+){3}|\\[::1]|169\\.254\\.170\\.(2|23)|\\[fd00:ec2::23]");

  /** The parameters of a role, of which the optional ones may be empty. */
  record Role(String arn, String sessionName, String externalId, String durationSeconds) {
    String form(Map<String, String> others) {
      Map<String, String> fields = new HashMap<>(others);
      fields.put("Version", "2011-06-15");
      fields.put("RoleArn", arn);
      fields.put("RoleSessionName", sessionName.isEmpty() ? "signalbox" : sessionName);
      fields.put("DurationSeconds", durationSeconds);
      return IdentityRequest.form(fields);
    }
  }

  Expiring<AwsCredentials> assumeRole(Role role, String webIdentityToken) throws IdentityException {
    String form =
        role.form(
            Map.of("Action", "AssumeRoleWithWebIdentity", "WebIdentityToken", webIdentityToken));
    return askSts(IdentityRequest.post(sts(), form, Map.of(), webIdentityToken));
  }

  Expiring<AwsCredentials> assumeRole(Role role, AwsCredentials source) throws IdentityException {
    String form = role.form(Map.of("Action", "AssumeRole", "ExternalId", role.externalId()));
    Map<String, String> signature =
        source.sign(
            "sts",
            region,
            sts(),
            form.getBytes(StandardCharsets.UTF_8),
            environment.clock().instant());
    return askSts(IdentityRequest.post(sts(), form, signature, source.session().value()));
  }

  private URI sts() throws IdentityException {
    String standard =
        "https://sts." + region + ".amazonaws.com" + (region.startsWith("cn-") ? ".cn" : "");
    return CloudEnvironment.address(
        environment
            .variable("AWS_ENDPOINT_URL_STS")
            .or(() -> environment.variable("AWS_ENDPOINT_URL"))
            .orElse(standard),
        "/",
        "AWS_ENDPOINT_URL_STS");
  }

  private Expiring<AwsCredentials> askSts(IdentityRequest request) throws IdentityException {
    String xml = environment.fetch("AWS STS", request);
    // The four values are Base64 or a time, so they have no escapes that need an XML parser.
    return read(
        "AWS STS",
        "SessionToken",
        name -> {
          Matcher element = Pattern.compile("<" + name + ">([^<]*)<").matcher(xml);
          return element.find() ? element.group(1).strip() : "";
        });
  }

  boolean hasContainerEndpoint() {
    return environment.variable(RELATIVE_URI).or(() -> environment.variable(FULL_URI)).isPresent();
  }

  /** Asks the agent of ECS or of EKS Pod Identity. */
  Expiring<AwsCredentials> fromContainer() throws IdentityException {
    Optional<String> relative = environment.variable(RELATIVE_URI);
    URI target =
        relative.isPresent()
            ? CloudEnvironment.address("http://169.254.170.2", relative.get(), RELATIVE_URI)
            : CloudEnvironment.address(
                environment.variable(FULL_URI).orElse("not set"), "", FULL_URI);
    if (!target.getScheme().equals("https")
        && !CONTAINER_HOST.matcher(target.getHost()).matches()) {
      throw IdentityException.refused(
          "%s names the host %s. Use https, a loopback address or the address of the ECS or EKS agent."
              .formatted(FULL_URI, target.getHost()));
    }
    Optional<String> file = environment.variable(TOKEN_FILE);
    String token =
        file.isPresent()
            ? environment.read(Path.of(file.get()), TOKEN_FILE)
            : environment.variable("AWS_CONTAINER_AUTHORIZATION_TOKEN").orElse("");
    return askForJson(
        "The container credential service",
        IdentityRequest.get(
            target, token.isEmpty() ? Map.of() : Map.of("Authorization", token), token));
  }

  /** Asks version 2 of the instance metadata service. It never falls back to version 1. */
  Expiring<AwsCredentials> fromInstance() throws IdentityException {
    if (environment.variable("AWS_EC2_METADATA_DISABLED").orElse("").equalsIgnoreCase("true")) {
      throw IdentityException.refused(
          "No AWS credentials were found, and AWS_EC2_METADATA_DISABLED rules out the instance's role. Give the gateway a role or a profile.");
    }
    boolean usesIpv6 =
        environment.variable(METADATA_ENDPOINT + "_MODE").orElse("").equalsIgnoreCase("IPv6");
    String base =
        environment
            .variable(METADATA_ENDPOINT)
            .orElse(usesIpv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254");
    String issuer = "The EC2 instance metadata service";
    String token =
        environment
            .fetch(
                issuer,
                new IdentityRequest(
                    "PUT",
                    CloudEnvironment.address(base, "/latest/api/token", METADATA_ENDPOINT),
                    Map.of("X-aws-ec2-metadata-token-ttl-seconds", "60"),
                    "",
                    List.of()))
            .strip();
    Map<String, String> headers = Map.of("X-aws-ec2-metadata-token", token);
    URI roles =
        CloudEnvironment.address(
            base, "/latest/meta-data/iam/security-credentials/", METADATA_ENDPOINT);
    String role =
        environment
            .fetch(issuer, IdentityRequest.get(roles, headers, token))
            .lines()
            .findFirst()
            .orElse("");
    if (!role.matches("[\\w+=,.@-]+")) {
      throw IdentityException.refused("The EC2 instance has no role. Attach an instance profile.");
    }
    return askForJson(issuer, IdentityRequest.get(URI.create(roles + role), headers, token));
  }

  private Expiring<AwsCredentials> askForJson(String issuer, IdentityRequest request)
      throws IdentityException {
    JsonNode response = CloudEnvironment.parse(environment.fetch(issuer, request));
    return read(issuer, "Token", name -> response.path(name).asText(""));
  }

  private static Expiring<AwsCredentials> read(
      String issuer, String tokenField, UnaryOperator<String> field) throws IdentityException {
    AwsCredentials credentials =
        AwsCredentials.of(
            field.apply("AccessKeyId"), field.apply("SecretAccessKey"), field.apply(tokenField));
    if (credentials.keyId().isEmpty() || !credentials.key().isPresent()) {
      throw IdentityException.unavailable(issuer + " did not return an access key.");
    }
    try {
      return new Expiring<>(credentials, Instant.parse(field.apply("Expiration")));
    } catch (DateTimeParseException _) {
      throw IdentityException.unavailable(issuer + " did not say when its credentials expire.");
    }
  }
}
