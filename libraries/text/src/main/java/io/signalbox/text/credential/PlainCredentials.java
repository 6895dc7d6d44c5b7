package io.signalbox.text.credential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Masks credentials that are written in plain text. It recognizes them by the name of their header,
 * field or parameter, by their place in a URL, or by a well-known format. Placeholders such as
 * {@code Bearer {token}} and the names of secrets are not credentials.
 */
public final class PlainCredentials {
  /** The text that replaces a credential. */
  public static final String MASK = "__masked__";

  private static final Pattern NAME =
      Pattern.compile(
          ".*(authorization|cookie|secret|password|passwd|passphrase|signature|(api|access|secret|private|auth)key)|pwd|pass|sig");
  private static final Pattern TOKEN_NAME =
      Pattern.compile(".*(?<!page|next|continuation|sync|idempotency)token");

  /** Names that often hold other values, so that only a long random value counts. */
  private static final Pattern AMBIGUOUS_NAME =
      Pattern.compile(".*((?<!idempotency)key|auth|pat|jwt|credentials?|session|sessionid)");

  /** Matches names with {@code auth}, except those that describe how to authenticate. */
  private static final Pattern AUTH_NAME =
      Pattern.compile(
          "(?!authentications?$).*auth(?!or).*(?<!type|method|mode|scheme|version|provider|enabled|required"
              + "|url|uri|endpoint|host|domain|realm|region|scope|scopes|audience|issuer|header|name|file|path|id|user|email)");

  private static final Pattern RANDOM =
      Pattern.compile("(?=.*\\d)(?=.*[A-Za-z])[\\w+/=%.~-]{12,}+");

  private static final Pattern SCHEME =
      Pattern.compile("(?i)\\s*+(?:bearer|basic)(?: |%20|\\+)++(\\S++)\\s*+");

  /** Matches a part of a name such as {@code report-2024-q1.csv}, which is not random. */
  private static final Pattern WORD = Pattern.compile("[A-Z]?[a-z]*+|[A-Z]++|\\d++|\\w{1,3}");

  private static final Pattern PLACEHOLDER =
      Pattern.compile(
          "(?s:\\$\\{.*+(?<=}))|\\$\\{[^}]{1,256}}|\\\\\\([^)]{0,256}+\\)?|(?i:^(true|false|null|none)$)|"
              + "(?i:^(bearer|basic|token)\\b)|([\\w-]{1,64}=)?\\{ ?[\\w.-]{1,128} ?}|<[\\w .-]{1,64}>|^\\$[A-Z_]{1,64}$|YOUR_[A-Z_]{1,64}|"
              + MASK);
  private static final Pattern ALPHANUMERIC = Pattern.compile("[\\p{L}\\p{N}]");
  private static final Pattern USER_INFO =
      Pattern.compile("(?i)(?:https?://|://(?=[^\\s/@:]{0,256}:))([^\\s/?#\"]{1,1024})@");
  private static final Pattern PARAMETER =
      Pattern.compile("[?&;]([\\w.-]{1,64}+)=([^\\s&;#\"']++)");

  /** Matches a command-line option, variable or header with its value. */
  private static final Pattern ASSIGNMENT = Pattern.compile("^([\\w.-]{1,64}+)(?:=|: )(.++)$");

  private static final Pattern FORMAT =
      Pattern.compile(
          "(?<![\\w-])((?:sk|rk)[-_](?=[\\w-]{0,200}\\d)[\\w-]{20,}+|(?:sbk|sbs|whsec|gh[opsur]|github_pat)_[\\w-]{20,}+"
              + "|(?:xox[a-z]|xapp|glpat)-[\\w-]{16,}+|AKIA[A-Z0-9]{16}|AIza[\\w-]{35}"
              + "|eyJ[\\w-]{8,}+\\.eyJ[\\w-]{8,}+\\.[\\w-]++"
              + "|(?<=Bearer )(?=[\\w.~+/-]{0,200}\\d)[\\w.~+/=-]{16,}+"
              + "|(?<=hooks\\.slack\\.com/services/)[\\w/]{16,}+"
              + "|-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[\\w\\s+/=]++)");

  /** The fields whose values are the names of secrets. */
  private static final Set<String> REFERENCES = Set.of("secrets", "credential");

  private final Consumer<String> onFound;

  private PlainCredentials(Consumer<String> onFound) {
    this.onFound = onFound;
  }

  /** Masks the credentials in free text, including those in URLs. */
  public static String maskText(String text) {
    return new PlainCredentials(_ -> {}).text(text);
  }

  /** Returns a copy of connection settings, such as a tool's config, with credentials masked. */
  public static JsonNode maskSettings(JsonNode settings) {
    return new PlainCredentials(_ -> {}).settings("", settings, false);
  }

  /** Returns the credentials in connection settings. */
  public static List<String> findIn(JsonNode settings) {
    List<String> found = new ArrayList<>();
    var _ = new PlainCredentials(found::add).settings("", settings, false);
    return found;
  }

  private JsonNode settings(String name, JsonNode value, boolean inHeaders) {
    if (value.isObject()) {
      findBasicToken(value).ifPresent(onFound);
      ObjectNode copy = JsonNodeFactory.instance.objectNode();
      value
          .properties()
          .forEach(
              it ->
                  copy.set(
                      it.getKey(),
                      REFERENCES.contains(it.getKey())
                              || (it.getKey().equals("use") && it.getValue().isTextual())
                          ? it.getValue()
                          : settings(it.getKey(), it.getValue(), name.equals("headers"))));
      return copy;
    }
    if (value.isArray()) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      String option = name;
      for (JsonNode element : value) {
        boolean isOption = element.asText().startsWith("-");
        copy.add(settings(isOption ? name : option, element, inHeaders));
        option = isOption && !element.asText().contains("=") ? element.asText() : name;
      }
      return copy;
    }
    if ((value.isTextual() || value.isNumber())
        && (isCredential(name, value.asText())
            || (inHeaders
                && SCHEME.matcher(value.asText()).matches()
                && isLiteral(value.asText().strip())))) {
      return TextNode.valueOf(mask(value.asText()));
    }
    return value.isTextual()
        ? TextNode.valueOf(
            text(replace(ASSIGNMENT, value.asText(), it -> isCredential(it.group(1), it.group(2)))))
        : value;
  }

  /** Returns the form in which basic authentication sends a password, and a service may echo it. */
  private static Optional<String> findBasicToken(JsonNode value) {
    String password = value.path("password").asText();
    return value.has("username") && isLiteral(password)
        ? Optional.of(
            Base64.getEncoder()
                .encodeToString(
                    (value.get("username").asText() + ":" + password)
                        .getBytes(StandardCharsets.UTF_8)))
        : Optional.empty();
  }

  private String text(String text) {
    String masked = replace(USER_INFO, text, it -> isLiteral(it.group(1)));
    masked = replace(PARAMETER, masked, it -> isCredential(it.group(1), it.group(2)));
    return replace(FORMAT, masked, _ -> true);
  }

  /** Masks the last group of each match that holds a credential. */
  private String replace(Pattern pattern, String text, Predicate<MatchResult> holdsCredential) {
    return pattern
        .matcher(text)
        .replaceAll(
            it -> {
              int last = it.groupCount();
              return Matcher.quoteReplacement(
                  holdsCredential.test(it)
                      ? text.substring(it.start(), it.start(last))
                          + mask(it.group(last))
                          + text.substring(it.end(last), it.end())
                      : it.group());
            });
  }

  private String mask(String credential) {
    onFound.accept(credential);
    return MASK;
  }

  private static boolean isCredential(String name, String value) {
    String word = name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "").replace(".", "");
    boolean isNamed =
        NAME.matcher(word).matches()
            // A shorter token is a symbol, such as that of a currency.
            || (TOKEN_NAME.matcher(word).matches() && value.length() > 5)
            || (AMBIGUOUS_NAME.matcher(word).matches()
                && !value.startsWith("/")
                && (word.endsWith("key") || value.length() >= 16)
                && isRandom(value))
            || (AUTH_NAME.matcher(word).matches()
                && value.length() > 6
                && !value.startsWith("/")
                && !value.contains("://"))
            || hasSchemeAndToken(value)
            || (word.equals("code") && value.length() >= 40);
    return isNamed && isLiteral(value);
  }

  /** Outside headers, text such as {@code Basic plan} is not a credential. */
  private static boolean hasSchemeAndToken(String value) {
    Matcher scheme = SCHEME.matcher(value);
    return scheme.matches() && isRandom(scheme.group(1));
  }

  private static boolean isRandom(String value) {
    return RANDOM.matcher(value).matches()
        && !Stream.of(value.split("[_/.-]")).allMatch(WORD.asMatchPredicate());
  }

  private static boolean isLiteral(String value) {
    return ALPHANUMERIC.matcher(PLACEHOLDER.matcher(value).replaceAll("")).find();
  }
}
