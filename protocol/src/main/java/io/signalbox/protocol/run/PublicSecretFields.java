package io.signalbox.protocol.run;

import java.util.Map;
import java.util.regex.Pattern;

/**
 * Names the fields of the documented logins that identify a party and prove nothing. They also
 * occur in business data, which masking would change. Every other field is confidential.
 */
public final class PublicSecretFields {
  private static final Pattern GRANT_TYPE =
      Pattern.compile(
          "authorization_code|client_credentials|implicit|password|refresh_token|urn:ietf:.*");

  /** A login or a query in an address may be a credential. */
  private static final Pattern PLAIN_ADDRESS = Pattern.compile("https?://[^?#@]+");

  private static final Pattern EMAIL_ADDRESS = Pattern.compile("[^@:\\s]+@[\\w-]+\\.[\\w.-]+");
  private static final Pattern WORDS = Pattern.compile("[a-z]{1,15}(?:[._-][a-z]{1,15}){0,5}");
  private static final int MIN_KEY_LENGTH = 16;
  private static final int MIN_PASSWORD_LENGTH = 6;
  private static final int MAX_DUMMY_LENGTH = 23;

  private PublicSecretFields() {}

  public static boolean isPublic(Map<String, String> secret, String field) {
    String value = secret.getOrDefault(field, "");
    return switch (field) {
      case "username" -> !mayBeApiKey(value, secret.getOrDefault("password", ""));
      case "grant" -> GRANT_TYPE.matcher(value).matches();
      case "authority" -> PLAIN_ADDRESS.matcher(value).matches();
      case "scopes", "audiences", "audience", "issuers", "kid" -> true;
      case "scope" -> secret.containsKey("grant");
      case "resource", "resources" ->
          secret.containsKey("grant") && !value.matches("(?s).*[?#@].*");
      // Only an OAuth client's ID is known to have its proof in another field.
      case "id" -> secret.containsKey("secret") || secret.containsKey("key");
      default -> false;
    };
  }

  /** Some services take their API key as the user name, with an empty or a dummy password. */
  private static boolean mayBeApiKey(String name, String password) {
    if (EMAIL_ADDRESS.matcher(name).matches()) {
      return false;
    }
    boolean looksGenerated = name.length() >= MIN_KEY_LENGTH && !WORDS.matcher(name).matches();
    return password.length() < MIN_PASSWORD_LENGTH
        || (looksGenerated
            && password.length() < name.length()
            && password.length() <= MAX_DUMMY_LENGTH);
  }
}
