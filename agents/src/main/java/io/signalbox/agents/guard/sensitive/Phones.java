package io.signalbox.agents.guard.sensitive;

import com.google.i18n.phonenumbers.NumberParseException;
import com.google.i18n.phonenumbers.PhoneNumberMatch;
import com.google.i18n.phonenumbers.PhoneNumberUtil;
import com.google.i18n.phonenumbers.PhoneNumberUtil.Leniency;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects phone numbers with libphonenumber. A number without a country code counts if it directly
 * follows a phone label. It also counts if it is valid in some country and is near a keyword, has a
 * distinctive format, or is formatted for the region that the guardrail names.
 */
final class Phones implements Detector {
  private static final PhoneNumberUtil LIBRARY = PhoneNumberUtil.getInstance();
  private static final String TELEPHONE =
      "(?:tele)?phones?|tel|tél|téléphone|telefon\\w*|teléfono|telefono|telefone|mobile|mobil|cell(?:phone)?|handy|fax|whatsapp|sms|hotline|landline|móvil|celular|cellulare|portable|rufnummer|handynummer|numéro"
          + " de téléphone";
  private static final Pattern SAID =
      Context.words(
          TELEPHONE
              + "|call(?:ed|ing)?|text(?:ed)?|dial|reach|contact|ring|number"
              + " is|numéro|nummer|anrufen?|appele[rz]|llam\\w*");

  /** Matches a label before a number, such as "phone", "Tel. no.: " or "her mobile number is ". */
  private static final Pattern LABEL =
      Pattern.compile(
          "(?<![\\p{L}\\p{N}])(?:"
              + TELEPHONE
              + ")\\d{0,2}(?![\\p{L}])[\\s._-]{0,2}(?:numbers?|no|nr|nummer|#)?(?:"
              + " (?:is|ist|est|es|war|was))?[\\s.:;=,\"'(|>-]{0,6}$",
          Pattern.CASE_INSENSITIVE | Pattern.UNICODE_CASE);

  private static final Pattern OTHER =
      Context.words(
          "orders?|tracking|invoice|ticket|serial|sku|account|isbn|issn|ssn|ref(?:erence)?|id|case|version|part|model|zip|postcode|customer|policy|claim|batch|build|upc|ean|lot|po|number"
              + " of|total|amount|price|timestamp");

  /** Matches seven or more digits with short separators. */
  private static final Pattern NUMBER =
      Pattern.compile(
          "(?<![\\p{L}\\p{N}_.,:/+$€£-])(?<!\\d[ .\u00a0-])\\(?\\d(?:["
              + " .()/\\u00a0\\u2011\\u2013-]{0,2}\\d){6,13}(?![\\p{L}\\p{N}_]|[.,:/-]\\d)");

  // Formats that only phone numbers use.
  private static final Pattern TYPICAL =
      Pattern.compile(
          "\\(\\d{2,4}\\) ?\\d{3,5}[-. ]\\d{4}|1?[-."
              + " ]?\\d{3}-\\d{3}-\\d{4}|\\d{3}\\.\\d{3}\\.\\d{4}|\\(0\\d{1,5}\\)["
              + " \\d/-]{5,12}|0\\d{1,5}(?:[ /-]\\d{2,8}){1,4}|0\\d(?:[ .]\\d{2}){4}|[6-9]\\d{2}(?:"
              + " \\d{2}){3}");

  /** Matches dates and IP addresses. */
  private static final Pattern NONE =
      Pattern.compile(
          "(?:19|20)\\d\\d([-./])\\d\\d?\\1\\d\\d?.*|\\d\\d?([-./])\\d\\d?\\2(?:19|20)\\d\\d.*"
              + "|\\d{1,3}(?:\\.\\d{1,3}){3}|(?:19|20)\\d\\d\\D{1,3}(?:19|20)\\d\\d");

  private static final List<String> COMMON =
      List.of(
          "US", "GB", "DE", "FR", "ES", "IT", "IN", "AU", "BR", "NL", "CH", "AT", "BE", "SE", "PL",
          "MX", "JP", "ZA", "IE", "PT");

  private final List<String> regions;
  private final boolean named;

  /**
   * @param region the region of numbers without a country code, or empty to try the common regions
   */
  Phones(String region) {
    this.named = !region.isEmpty();
    this.regions = named ? List.of(region) : COMMON;
  }

  @Override
  public List<Hit> find(String text) {
    List<Hit> abroad = new ArrayList<>();
    for (PhoneNumberMatch m :
        LIBRARY.findNumbers(text, "ZZ", Leniency.VALID, Math.max(1000, text.length()))) {
      abroad.add(new Hit("phone", "phone-international", m.start(), m.end(), 1));
    }
    List<Hit> hits = new ArrayList<>(abroad);
    int next = 0;
    Matcher number = NUMBER.matcher(text);
    while (number.find()) {
      while (next < abroad.size() && abroad.get(next).end() <= number.start()) {
        next++;
      }
      if (next == abroad.size() || number.end() <= abroad.get(next).start()) {
        national(text, number).ifPresent(hits::add);
      }
    }
    return hits;
  }

  private Optional<Hit> national(String text, Matcher number) {
    int start = number.start();
    String raw = number.group();
    if (NONE.matcher(raw).matches()) {
      return Optional.empty();
    }
    if (LABEL.matcher(text.substring(Math.max(0, start - 48), start)).find()) {
      return hit(number, "labelled");
    }
    if (raw.length() > 11 && raw.chars().allMatch(Character::isDigit)) {
      return Optional
          .empty(); // A long unbroken run of digits is a timestamp or an id; phone numbers have
                    // separators.
    }
    boolean typical = TYPICAL.matcher(raw).matches();
    boolean written = named && (raw.startsWith("0") || raw.startsWith("(") || raw.contains(" "));
    boolean told = typical || written || Context.near(text, start, number.end(), SAID);
    return told && !Context.before(text, start, 20, OTHER)
        ? country(raw).flatMap(it -> hit(number, it))
        : Optional.empty();
  }

  private static Optional<Hit> hit(Matcher number, String how) {
    return Optional.of(new Hit("phone", "phone-" + how, number.start(), number.end(), 0.9));
  }

  /** Returns the first region in which the number is valid. */
  private Optional<String> country(String raw) {
    for (String region : regions) {
      try {
        if (LIBRARY.isValidNumber(LIBRARY.parse(raw, region))) {
          return Optional.of(region.toLowerCase(Locale.ROOT));
        }
      } catch (NumberParseException e) {
        // The number is not valid in this region, so try the next.
      }
    }
    return Optional.empty();
  }
}
