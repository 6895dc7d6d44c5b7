package io.signalbox.evaluation.pseudonym;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The names of fields, and the patterns in text, that mark a value as a secret or as personal. */
final class SensitiveCues {
  /** A field whose capitalised words are names. */
  static final Pattern NAME_FIELD =
      Pattern.compile(
          "(?i)(customer|contact|patient|holder|recipient|sender|display) ?name|name|customer|recipient");

  /** A field whose words are names in any case and script. */
  static final Pattern PERSON_FIELD =
      Pattern.compile("(?i)(.* )?(first|middle|last|given|family|full|sur) ?name");

  static final Pattern NUMBER_FIELD =
      Pattern.compile(
          "(?i).*(phone|mobile|tel|fax|card|ssn|social|national|tax).*|(.* )?(pin|cvv|cvc|otp|pass(word|code))");

  static final Pattern CREDENTIAL_HEADER = Pattern.compile("(?i)(.* )?(authorization|cookie)");

  /** A field of JSON or of a Python object inside a longer text. */
  static final Pattern QUOTED_FIELD =
      Pattern.compile("(?<![\\w-])([\\w-]{1,40}+)(?:[\"'] ?: ?|=)[\"']([^\"'\\n]{1,200}+)[\"']");

  /** A full stop that does not follow an abbreviated title or an initial. */
  static final Pattern SENTENCE_END =
      Pattern.compile(
          "(?<!\\b(?:\\p{Lu}|Mr|Mrs|Ms|Mx|Dr|Dra|Prof|St|Sr|Sra|Srta|Mme|Mlle|Ing|Mag|Rev|Hon|Capt|Col|Gen|Lt|Sgt|Fr|Hr|Md|Wm))\\. ");

  private static final String STREET_TYPES =
      "Street|Road|Avenue|Lane|Drive|Boulevard|St|Rd|Ave|Blvd";

  static final Pattern STREET_TYPE = Pattern.compile(STREET_TYPES);
  static final Pattern STREET =
      Pattern.compile(
          "(?<![\\p{L}\\d])(?:\\d{1,5}[A-Za-z]? (?:\\p{Lu}\\p{L}{1,30}+ ){1,3}(?:"
              + STREET_TYPES
              + ")|\\p{Lu}[\\p{L}-]{2,40}(?:straße|strasse|str\\.|gasse|allee|weg) \\d{1,4}[a-z]?)(?![\\p{L}\\d])");

  private static final Pattern SECRET_FIELD =
      Pattern.compile(
          "(?i)(.* )?(pass(word|wd|phrase|code)|pwd|(client|api|app|webhook) ?secret|(api|private|access|secret) ?key|(access|refresh|auth|session|bearer|api) ?token)");
  private static final Pattern PREFIXED_KEY =
      Pattern.compile("(?<![\\w-])(sk[-_](?=[a-zA-Z_-]{0,64}\\d)[\\w-]{20,}+)");
  private static final Pattern CODE_FIELD = Pattern.compile("(?i)(.* )?(pin|cvv|cvc|otp)");
  private static final Pattern ADDRESS_FIELD =
      Pattern.compile("(?i)(.* )?((street|address|addr)( line)? ?\\d?|line ?[1-3])");
  private static final Pattern BIRTH_FIELD =
      Pattern.compile("(?i)(.* )?(date of birth|birth ?(date|day)|dob)");
  private static final Pattern NO_SECRET =
      Pattern.compile("(?i)__secret\\..*|\\W+|null|none|true|false|string|required");
  private static final Pattern COOKIES =
      Pattern.compile("(?i)cookie[\"']? ?: ?[\"']?([^\\n\"']++)");
  private static final Pattern COOKIE =
      Pattern.compile("(?i)(?<![\\w-])(?!domain=|path=)[\\w-]++=([^;\\s]{8,}+)");
  private static final Pattern CREDENTIAL =
      Pattern.compile(
          "(?i)(?:\\bbearer (?=[^\\s\\d]{0,64}\\d)|[?&](?:[\\w-]{0,40}(?:token|key|secret|signature|password|credential)|sig|code|auth|session|sid)=)([\\w%+/.~=-]{11,}[\\w=])");

  /**
   * These words follow a salutation without being a name. Replacing them would alter every prompt.
   */
  private static final Set<String> COMMON_WORDS =
      Set.of(
          """
      a all and again are assistant can colleague colleagues could customer customers client de der do everyone friend \
      here how i'd i'll i'm i've if is it madam manager member my our please sir support team thank thanks the there \
      this user valued van von we we're we've what world would you your"""
              .split(" ", -1));

  static boolean isCommonWord(String word) {
    return COMMON_WORDS.contains(word.toLowerCase(Locale.ROOT).replace('’', '\''));
  }

  /** Returns the kind of a value that is sensitive because of the field that holds it. */
  static Optional<String> findKind(String label, String value) {
    if (label.isEmpty() || value.length() < 3 || NO_SECRET.matcher(value).matches()) {
      return Optional.empty();
    }
    if (SECRET_FIELD.matcher(label).matches()
        || (CODE_FIELD.matcher(label).matches() && value.chars().allMatch(Character::isDigit))) {
      return Optional.of("secret");
    }
    boolean hasDigit = value.chars().anyMatch(Character::isDigit);
    boolean namesAddress = ADDRESS_FIELD.matcher(label).matches();
    if (namesAddress && hasDigit && value.contains(" ") && !value.contains("@")) {
      return Optional.of("address");
    }
    return hasDigit && BIRTH_FIELD.matcher(label).matches()
        ? Optional.of("birth-date")
        : Optional.empty();
  }

  /**
   * Returns the values of cookies, bearer tokens, API keys, and the credentials in the queries of
   * URLs.
   */
  static List<String> findSecrets(CharSequence text) {
    return Stream.concat(
            Stream.of(CREDENTIAL, PREFIXED_KEY).flatMap(it -> it.matcher(text).results()),
            COOKIES.matcher(text).results().flatMap(it -> COOKIE.matcher(it.group(1)).results()))
        .map(it -> it.group(1))
        .filter(it -> !NO_SECRET.matcher(it).matches())
        .toList();
  }
}
