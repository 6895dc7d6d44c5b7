package io.signalbox.agents.model.identity;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The default credential chain of AWS: the environment, a web identity, the profile files, the
 * container and the EC2 instance. The first source that is present decides. Its failure is an
 * error, because the next source would act as another principal.
 */
public final class AwsIdentity {
  /** Keys without an expiry are read again within this time, so that rotated files take effect. */
  private static final Duration FIXED_KEY_LIFETIME = Duration.ofMinutes(10);

  private static final Pattern SECTION = Pattern.compile("\\[\\s*(profile\\s+)?([^]]*?)\\s*].*");

  private static final Pattern PROPERTY =
      Pattern.compile("([^#;=\\s]+)\\s*=\\s*(.*?)(\\s+[#;].*)?");

  private static final String TOKEN_FILE = "AWS_WEB_IDENTITY_TOKEN_FILE";
  private static final List<String> UNSUPPORTED =
      List.of("credential_process", "sso_session", "sso_start_url", "login_session", "mfa_serial");

  private final CloudEnvironment environment;
  private final AwsCredentialServices services;

  private AwsIdentity(CloudEnvironment environment, String region) {
    this.environment = environment;
    this.services = new AwsCredentialServices(environment, region);
  }

  /** Returns the identity's credentials. Roles are assumed at the STS endpoint of the region. */
  public static CloudCredentialCache<AwsCredentials> credentials(
      CloudEnvironment environment, String region) {
    return new CloudCredentialCache<>(
        new AwsIdentity(environment, region)::fetch, environment.clock());
  }

  private Expiring<AwsCredentials> fetch() throws IdentityException {
    if (!variable("AWS_ACCESS_KEY_ID").isEmpty()) {
      return fromVariables();
    }
    if (!variable(TOKEN_FILE).isEmpty()) {
      if (variable("AWS_ROLE_ARN").isEmpty()) {
        throw IdentityException.refused(TOKEN_FILE + " is set without AWS_ROLE_ARN. Set both.");
      }
      return services.assumeRole(
          new AwsCredentialServices.Role(
              variable("AWS_ROLE_ARN"), variable("AWS_ROLE_SESSION_NAME"), "", ""),
          environment.read(Path.of(variable(TOKEN_FILE)), TOKEN_FILE));
    }
    Map<String, Map<String, String>> profiles = readProfiles(environment);
    String name = environment.variable("AWS_PROFILE").orElse("default");
    if (profiles.containsKey(name) || !name.equals("default")) {
      Optional<Expiring<AwsCredentials>> found = fromProfile(name, profiles, new HashSet<>());
      if (found.isPresent()) {
        return found.get();
      }
    }
    return services.hasContainerEndpoint() ? services.fromContainer() : services.fromInstance();
  }

  private String variable(String name) {
    return environment.variable(name).orElse("");
  }

  private Expiring<AwsCredentials> fromVariables() throws IdentityException {
    return fixedKey(name -> variable(name.toUpperCase(Locale.ROOT)), "The environment");
  }

  private Expiring<AwsCredentials> fixedKey(UnaryOperator<String> property, String origin)
      throws IdentityException {
    AwsCredentials credentials =
        AwsCredentials.of(
            property.apply("aws_access_key_id"),
            property.apply("aws_secret_access_key"),
            property.apply("aws_session_token"));
    if (credentials.keyId().isEmpty() || !credentials.key().isPresent()) {
      throw IdentityException.refused(
          origin
              + " has no complete AWS key. Set both the access key id and the secret access key.");
    }
    return new Expiring<>(credentials, environment.clock().instant().plus(FIXED_KEY_LIFETIME));
  }

  /** Returns nothing for a profile that has only other settings, such as a region. */
  private Optional<Expiring<AwsCredentials>> fromProfile(
      String name, Map<String, Map<String, String>> profiles, Set<String> visited)
      throws IdentityException {
    String origin = "The AWS profile \"" + name + "\"";
    Map<String, String> profile = profiles.get(name);
    if (profile == null) {
      throw IdentityException.refused(
          origin + " does not exist. Check AWS_PROFILE and source_profile.");
    }
    // The key of a source profile takes precedence over its role, so a profile can be its own
    // source.
    if (profile.containsKey("aws_access_key_id")
        && !(visited.isEmpty() && profile.containsKey("role_arn"))) {
      return Optional.of(fixedKey(it -> profile.getOrDefault(it, ""), origin));
    }
    for (String property : UNSUPPORTED) {
      if (profile.containsKey(property)) {
        throw IdentityException.refused(
            "%s uses %s, which Signalbox does not support. Use a key, a role or a web identity."
                .formatted(origin, property));
      }
    }
    if (!profile.containsKey("role_arn")) {
      return Optional.empty();
    }
    if (!visited.add(name)) {
      throw IdentityException.refused(origin + " is its own source. Check source_profile.");
    }
    AwsCredentialServices.Role role =
        new AwsCredentialServices.Role(
            profile.getOrDefault("role_arn", ""),
            profile.getOrDefault("role_session_name", ""),
            profile.getOrDefault("external_id", ""),
            profile.getOrDefault("duration_seconds", ""));
    String tokenFile = profile.get("web_identity_token_file");
    if (tokenFile != null) {
      return Optional.of(
          services.assumeRole(
              role, environment.read(Path.of(tokenFile), "web_identity_token_file")));
    }
    String sourceProfile = profile.get("source_profile");
    Optional<Expiring<AwsCredentials>> source =
        sourceProfile == null
            ? fromNamedSource(profile.getOrDefault("credential_source", ""))
            : fromProfile(sourceProfile, profiles, visited);
    if (source.isEmpty()) {
      throw IdentityException.refused(
          origin
              + " has no credentials with which to assume its role. Check source_profile or credential_source.");
    }
    return Optional.of(services.assumeRole(role, source.get().value()));
  }

  private Optional<Expiring<AwsCredentials>> fromNamedSource(String source)
      throws IdentityException {
    return switch (source.toLowerCase(Locale.ROOT)) {
      case "environment" -> Optional.of(fromVariables());
      case "ecscontainer" -> Optional.of(services.fromContainer());
      case "ec2instancemetadata" -> Optional.of(services.fromInstance());
      default -> Optional.empty();
    };
  }

  /**
   * Reads the profiles in the shared files {@code config} and {@code credentials}. Properties in
   * the credentials file take precedence.
   */
  private static Map<String, Map<String, String>> readProfiles(CloudEnvironment environment)
      throws IdentityException {
    Map<String, Map<String, String>> profiles = new HashMap<>();
    parse(text(environment, "AWS_CONFIG_FILE", "config"), true, profiles);
    parse(text(environment, "AWS_SHARED_CREDENTIALS_FILE", "credentials"), false, profiles);
    return profiles;
  }

  private static String text(CloudEnvironment environment, String variable, String name)
      throws IdentityException {
    String written = environment.variable(variable).orElse("~/.aws/" + name);
    boolean isInHome = written.startsWith("~/");
    Path file = isInHome ? environment.home().resolve(written.substring(2)) : Path.of(written);
    return Files.exists(file) ? environment.read(file, variable) : "";
  }

  private static void parse(
      String text, boolean isConfig, Map<String, Map<String, String>> profiles) {
    Map<String, String> current = new HashMap<>();
    int blockIndent = Integer.MAX_VALUE;
    for (String line : text.lines().toList()) {
      Matcher section = SECTION.matcher(line.strip());
      Matcher property = PROPERTY.matcher(line.strip());
      int indent = line.length() - line.stripLeading().length();
      if (section.matches()) {
        String name = section.group(2);
        // The config file has other sections too, so its profiles carry a prefix.
        boolean isProfile = !isConfig || section.group(1) != null || name.equals("default");
        current =
            isProfile ? profiles.computeIfAbsent(name, _ -> new HashMap<>()) : new HashMap<>();
        blockIndent = Integer.MAX_VALUE;
      } else if (property.matches() && indent <= blockIndent) {
        // A property without a value opens an indented block of settings for one service.
        blockIndent = property.group(2).isEmpty() ? indent : Integer.MAX_VALUE;
        if (!property.group(2).isEmpty()) {
          current.put(property.group(1).toLowerCase(Locale.ROOT), property.group(2));
        }
      }
    }
  }

  /** Requests temporary credentials from AWS STS and from the services of containers and EC2. */
  private record AwsCredentialServices(CloudEnvironment environment, String region) {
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

    Expiring<AwsCredentials> assumeRole(Role role, String webIdentityToken)
        throws IdentityException {
      String form =
          role.form(
              Map.of("Action", "AssumeRoleWithWebIdentity", "WebIdentityToken", webIdentityToken));
      return askSts(IdentityRequest.post(sts(), form, Map.of(), webIdentityToken));
    }

    Expiring<AwsCredentials> assumeRole(Role role, AwsCredentials source) throws IdentityException {
      String form = role.form(Map.of("Action", "AssumeRole", "ExternalId", role.externalId()));
      byte[] body = form.getBytes(StandardCharsets.UTF_8);
      Instant now = environment.clock().instant();
      Map<String, String> signature = source.sign("sts", region, sts(), body, now);
      return askSts(IdentityRequest.post(sts(), form, signature, source.session().value()));
    }

    private URI sts() throws IdentityException {
      String standard =
          "https://sts." + region + ".amazonaws.com" + (region.startsWith("cn-") ? ".cn" : "");
      var ownEndpoint = environment.variable("AWS_ENDPOINT_URL_STS");
      String address =
          ownEndpoint.or(() -> environment.variable("AWS_ENDPOINT_URL")).orElse(standard);
      return CloudEnvironment.address(address, "/", "AWS_ENDPOINT_URL_STS");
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
      var address = environment.variable(RELATIVE_URI).or(() -> environment.variable(FULL_URI));
      return address.isPresent();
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
      var configured = environment.variable(METADATA_ENDPOINT);
      String base =
          configured.orElse(usesIpv6 ? "http://[fd00:ec2::254]" : "http://169.254.169.254");
      String issuer = "The EC2 instance metadata service";
      var address = CloudEnvironment.address(base, "/latest/api/token", METADATA_ENDPOINT);
      var lifetime = Map.of("X-aws-ec2-metadata-token-ttl-seconds", "60");
      var request = new IdentityRequest("PUT", address, lifetime, "", List.of());
      String token = environment.fetch(issuer, request).strip();
      Map<String, String> headers = Map.of("X-aws-ec2-metadata-token", token);
      URI roles =
          CloudEnvironment.address(
              base, "/latest/meta-data/iam/security-credentials/", METADATA_ENDPOINT);
      var listed = environment.fetch(issuer, IdentityRequest.get(roles, headers, token)).lines();
      String role = listed.findFirst().orElse("");
      if (!role.matches("[\\w+=,.@-]+")) {
        throw IdentityException.refused(
            "The EC2 instance has no role. Attach an instance profile.");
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
}
