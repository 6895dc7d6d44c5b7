package io.signalbox.text.pii;

import io.signalbox.text.credential.CandidateRegions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Detects national identification numbers. A distinctive format with a check digit counts anywhere.
 * A format that any number might have counts only next to a keyword that identifies it.
 */
final class NationalIdDetector implements PiiDetector {
  /** The format of one country's identification number. */
  private record IdFormat(
      String rule,
      String source,
      Pattern form,
      Predicate<String> valid,
      Optional<Pattern> context) {
    static IdFormat standalone(String rule, String form, Predicate<String> valid) {
      return new IdFormat(rule, form, pattern(form), valid, Optional.empty());
    }

    static IdFormat withContext(
        String rule, String form, String keywords, Predicate<String> valid) {
      return new IdFormat(
          rule, form, pattern(form), valid, Optional.of(ContextKeywords.compile(keywords)));
    }

    private static Pattern pattern(String form) {
      return Pattern.compile(
          "(?<![\\p{L}\\p{N}_]|\\d[.,/-])(?:" + form + ")(?![\\p{L}\\p{N}_]|[.,/-]\\d)",
          Pattern.CASE_INSENSITIVE);
    }
  }

  /** Every format has a digit, except an Italian code in which letters replace all of them. */
  private static final Pattern CLUE =
      Pattern.compile(
          "\\d++|[LMNPQRSTUV]{2}[ABCDEHLMPRST][LMNPQRSTUV]{2}", Pattern.CASE_INSENSITIVE);

  /** No format is longer than this. */
  private static final int MAX_LENGTH = 24;

  private static final String GENERIC_ID_KEYWORDS =
      "|national (?:id|identity|identification)(?: (?:number|no|card))?|identity (?:number|card)|id"
          + " (?:number|no|card)|personal (?:number|code|id)|tax"
          + " (?:id|number|no)|tin|citizen\\w*|identification";

  private static final List<IdFormat> FORMATS =
      List.of(
          IdFormat.standalone("us-ssn", "\\d{3}-\\d{2}-\\d{4}", NationalIdValidators::ssn),
          IdFormat.withContext(
              "us-ssn",
              "\\d{3}[ .]?\\d{2}[ .]?\\d{4}",
              "ssn|social[ -]security(?: (?:number|no))?|soc sec|itin|taxpayer",
              NationalIdValidators::ssn),
          IdFormat.standalone(
              "gb-nino",
              "(?!BG|GB|KN|NK|NT|TN|ZZ)[A-CEGHJ-PR-TW-Z][A-CEGHJ-NPR-TW-Z] ?\\d{2} ?\\d{2} ?\\d{2}"
                  + " ?[A-D]",
              _ -> true),
          IdFormat.withContext(
              "gb-nhs",
              "\\d{3}[ -]?\\d{3}[ -]?\\d{4}",
              "nhs(?: (?:number|no))?|health service",
              NationalIdValidators::nhs),
          IdFormat.standalone("es-dni", "\\d{8}[ -]?[A-HJ-NP-TV-Z]", NationalIdValidators::dni),
          IdFormat.standalone(
              "es-nie", "[XYZ][ -]?\\d{7}[ -]?[A-HJ-NP-TV-Z]", NationalIdValidators::nie),
          IdFormat.standalone(
              "it-codice-fiscale",
              "[A-Z]{6}[ ]?[0-9LMNPQRSTUV]{2}[ABCDEHLMPRST][0-9LMNPQRSTUV]{2}["
                  + " ]?[A-Z][0-9LMNPQRSTUV]{3}[A-Z]",
              NationalIdValidators::codiceFiscale),
          IdFormat.standalone(
              "fr-nir",
              "[12][ ]?\\d{2}[ ]?(?:0[1-9]|1[0-2]|[2-9]\\d)[ ]?(?:\\d{2}|2[AB])[ ]?\\d{3}["
                  + " ]?\\d{3}[ ]?\\d{2}",
              NationalIdValidators::nir),
          IdFormat.withContext(
              "de-steuer-id",
              "\\d{2}[ ]?\\d{3}[ ]?\\d{3}[ ]?\\d{3}",
              "steuer\\S*|tax\\S*(?: (?:id|number))?|idnr|identifikationsnummer|tin",
              NationalIdValidators::steuerId),
          IdFormat.standalone(
              "ch-ahv", "756[. ]?\\d{4}[. ]?\\d{4}[. ]?\\d{2}", NationalIdValidators::ahv),
          IdFormat.standalone(
              "be-nrn", "\\d{2}\\.\\d{2}\\.\\d{2}-\\d{3}\\.\\d{2}", NationalIdValidators::nrn),
          IdFormat.withContext(
              "be-nrn",
              "\\d{11}",
              "rijksregister\\S*|registre national|numéro national|nrn|insz|niss|belgi\\w+"
                  + GENERIC_ID_KEYWORDS,
              NationalIdValidators::nrn),
          IdFormat.withContext(
              "nl-bsn",
              "\\d{9}|\\d{4}[. ]\\d{2}[. ]\\d{3}|\\d{3}[. ]\\d{3}[. ]\\d{3}",
              "bsn|burgerservicenummer|sofi\\S*|dutch" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::bsn),
          IdFormat.standalone(
              "fi-hetu", "\\d{6}[-+ABCDEFUVWXY]\\d{3}[0-9A-FHJ-NPR-Y]", NationalIdValidators::hetu),
          IdFormat.standalone(
              "se-personnummer", "(?:19|20)?\\d{6}[-+]\\d{4}", NationalIdValidators::personnummer),
          IdFormat.withContext(
              "se-personnummer",
              "(?:19|20)?\\d{10}",
              "person(?:nummer|nr)|swedish|sweden" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::personnummer),
          IdFormat.withContext(
              "dk-cpr",
              "\\d{6}-?\\d{4}",
              "cpr\\S*|danish|personnummer" + GENERIC_ID_KEYWORDS,
              value ->
                  CheckDigits.isPlausibleDate(
                      CheckDigits.parseNumber(CheckDigits.digitsOf(value), 2, 4),
                      CheckDigits.parseNumber(CheckDigits.digitsOf(value), 0, 2))),
          IdFormat.withContext(
              "no-fnr",
              "\\d{6}[ ]?\\d{5}",
              "f[øo]dselsn\\S*|personnummer|norw\\w+|fnr" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::fodselsnummer),
          IdFormat.withContext(
              "pl-pesel",
              "\\d{11}",
              "pesel|polish|numer ewidencyjny" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::pesel),
          IdFormat.withContext(
              "pt-nif",
              "\\d{3}[ ]?\\d{3}[ ]?\\d{3}",
              "nif|contribuinte|portug\\w+" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::nif),
          IdFormat.standalone(
              "cz-rc",
              "\\d{6}/\\d{4}",
              value ->
                  Long.parseLong(CheckDigits.digitsOf(value)) % 11 == 0
                      && NationalIdValidators.czDate(CheckDigits.digitsOf(value))),
          IdFormat.withContext(
              "ro-cnp",
              "[1-9]\\d{12}",
              "cnp|cod numeric personal|romania\\w*" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::cnp),
          IdFormat.withContext(
              "bg-egn",
              "\\d{10}",
              "egn|егн|bulgaria\\w*" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::egn),
          IdFormat.withContext(
              "hr-oib",
              "\\d{11}",
              "oib|croatia\\w*|osobni" + GENERIC_ID_KEYWORDS,
              CheckDigits::mod1110),
          IdFormat.withContext(
              "ee-isikukood",
              "[1-8]\\d{10}",
              "isikukood|asmens kodas|estonia\\w*|lithuania\\w*" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::isikukood),
          IdFormat.withContext(
              "at-svnr",
              "\\d{4}[ ]?\\d{6}",
              "svnr|sv-nummer|sozialversicherung\\S*|versicherungsnummer",
              NationalIdValidators::svnr),
          IdFormat.withContext(
              "ie-pps",
              "\\d{7}[A-W][A-I]?",
              "pps[n]?|personal public service|irish|ireland" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::pps),
          IdFormat.standalone(
              "br-cpf", "\\d{3}\\.\\d{3}\\.\\d{3}-\\d{2}", NationalIdValidators::cpf),
          IdFormat.withContext(
              "br-cpf",
              "\\d{9}-?\\d{2}",
              "cpf|cadastro|brazil\\w*" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::cpf),
          IdFormat.standalone(
              "mx-curp",
              "[A-Z]{4}\\d{6}[HM](?:AS|BC|BS|CC|CH|CL|CM|CS|DF|DG|GR|GT|HG|JC|MC|MN|MS|NE|NL|NT|OC|PL|QR|QT|SL|SP|SR|TC|TL|TS|VZ|YN|ZS)[B-DF-HJ-NP-TV-Z]{3}[0-9A-Z]\\d",
              _ -> true),
          IdFormat.withContext(
              "ar-dni",
              "\\d{2}\\.\\d{3}\\.\\d{3}",
              "dni|documento" + GENERIC_ID_KEYWORDS,
              _ -> true),
          IdFormat.withContext(
              "cl-rut",
              "\\d{1,2}\\.?\\d{3}\\.?\\d{3}-[\\dK]",
              "rut|run|chile\\w*" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::rut),
          IdFormat.standalone(
              "cl-rut", "\\d{1,2}\\.\\d{3}\\.\\d{3}-[\\dK]", NationalIdValidators::rut),
          IdFormat.withContext(
              "ca-sin",
              "\\d{3}[ -]?\\d{3}[ -]?\\d{3}",
              "sin|social insurance(?: (?:number|no))?|canad\\w+|nas",
              value ->
                  CheckDigits.luhn(CheckDigits.digitsOf(value))
                      && !CheckDigits.allSame(CheckDigits.digitsOf(value))),
          IdFormat.withContext(
              "au-tfn",
              "\\d{3}[ -]?\\d{3}[ -]?\\d{2,3}",
              "tfn|tax file(?: (?:number|no))?",
              NationalIdValidators::tfn),
          IdFormat.withContext(
              "au-medicare",
              "[2-6]\\d{3}[ -]?\\d{5}[ -]?\\d",
              "medicare",
              value ->
                  CheckDigits.weightedSum(CheckDigits.digitsOf(value), 1, 3, 7, 9, 1, 3, 7, 9) % 10
                      == CheckDigits.digitAt(CheckDigits.digitsOf(value), 8)),
          IdFormat.standalone(
              "in-aadhaar",
              "(?<!\\d )[2-9]\\d{3}[ -]\\d{4}[ -]\\d{4}(?! ?\\d)",
              value -> CheckDigits.verhoeff(CheckDigits.digitsOf(value))),
          IdFormat.withContext(
              "in-aadhaar",
              "[2-9]\\d{11}",
              "aadha+r|uidai|uid" + GENERIC_ID_KEYWORDS,
              CheckDigits::verhoeff),
          IdFormat.standalone(
              "in-pan",
              "[A-Z]{3}[ABCFGHLJPT][A-Z]\\d{4}[A-Z]",
              value -> value.equals(value.toUpperCase(Locale.ROOT))),
          IdFormat.standalone(
              "cn-resident",
              "[1-8]\\d{5}(?:18|19|20)\\d{2}(?:0[1-9]|1[0-2])(?:0[1-9]|[12]\\d|3[01])\\d{3}[\\dX]",
              NationalIdValidators::resident),
          IdFormat.standalone(
              "kr-rrn",
              "\\d{6}-[1-8]\\d{6}",
              value ->
                  CheckDigits.isPlausibleDate(
                      CheckDigits.parseNumber(value, 2, 4), CheckDigits.parseNumber(value, 4, 6))),
          IdFormat.withContext(
              "jp-my-number",
              "\\d{4}[ -]?\\d{4}[ -]?\\d{4}",
              "my ?number|マイナンバー|個人番号",
              NationalIdValidators::myNumber),
          IdFormat.standalone("sg-nric", "[STFGM]\\d{7}[A-Z]", NationalIdValidators::nric),
          IdFormat.withContext(
              "za-id",
              "\\d{6}[ ]?\\d{4}[ ]?[01]\\d{2}",
              "south africa\\w*|rsa|sa id" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::southAfrica),
          IdFormat.withContext(
              "tr-kimlik",
              "[1-9]\\d{10}",
              "t\\.?c\\.?|kimlik\\S*|tckn|turk\\w+" + GENERIC_ID_KEYWORDS,
              NationalIdValidators::kimlik),
          IdFormat.withContext(
              "il-teudat",
              "\\d{9}",
              "teudat\\S*|israel\\w*" + GENERIC_ID_KEYWORDS,
              CheckDigits::luhn),
          IdFormat.withContext(
              "passport",
              "[A-Z]{1,2}\\d{6,8}|[A-Z]\\d[A-Z0-9]{7}|\\d{9}|[CFGHJK][CFGHJKLMNPRTVWXYZ0-9]{8}",
              "passport(?: (?:number|no|nr|#))?|reisepass\\S*|passeport|pasaporte|passaporto",
              value -> value.chars().anyMatch(Character::isDigit)),
          IdFormat.withContext(
              "driving-licence",
              "[A-Z]{5}\\d{6}[A-Z0-9]{2}\\d?[A-Z]{2}|[A-Z]\\d{7,14}|[A-Z]\\d{3}-\\d{4}-\\d{4}",
              "driv\\w+'?s? licen[cs]e(?: (?:number|no))?|licen[cs]e (?:number|no)|dl",
              _ -> true));

  /** One search for all formats spares most numbers the search for each of them. */
  private static final Pattern ANY_FORMAT =
      IdFormat.pattern(FORMATS.stream().map(IdFormat::source).collect(Collectors.joining("|")));

  @Override
  public List<DetectorMatch> find(String text) {
    List<DetectorMatch> hits = new ArrayList<>();
    CandidateRegions candidates =
        CandidateRegions.around(CLUE, MAX_LENGTH, text).around(ANY_FORMAT, MAX_LENGTH);
    for (IdFormat id : FORMATS) {
      candidates.forEachMatch(
          id.form(),
          form -> {
            boolean context =
                id.context()
                    .map(it -> ContextKeywords.occurNear(text, form.start(), form.end(), it))
                    .orElse(true);
            if (context && id.valid().test(form.group())) {
              hits.add(new DetectorMatch("national-id", id.rule(), form.start(), form.end(), 0.95));
            }
          });
    }
    return hits;
  }
}
