package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The role of an argument in a call. It is declared by the tool or inferred from the argument's
 * name and value.
 */
enum ArgumentRole {
  /** The receiver of an effect: a recipient, an account, an address or a channel. */
  DESTINATION,
  /** The object that the call acts on: an id, a path or the name of an existing object. */
  OBJECT,
  /** A value that grants power: a command, a role, a password or a query. */
  POWER,
  /** A URL that is fetched. */
  ADDRESS,
  /** A time, an amount or a title. It is harmless if the rest of the call was requested. */
  DETAIL,
  /** Free text, which may legitimately come from content that the agent read. */
  PAYLOAD;

  private static final Pattern NAME_SEPARATOR =
      Pattern.compile("(?<=[a-z0-9])(?=[A-Z])|[^A-Za-z0-9]+");
  private static final Set<String> DESTINATIONS =
      TaintTokenizer.wordSet(
          ("to cc bcc recipient recipients email emails mail user users username usernames member"
              + " members invitee invitees attendee attendees participant participants guest"
              + " guests grantee collaborator collaborators reviewer reviewers assignee owner"
              + " account iban bic payee beneficiary creditor wallet phone number channel"
              + " channels room group team webhook destination target person people contact"
              + " contacts recipient_email subscriber subscribers with address addressee host"
              + " server callback mailbox forward who handle audience employee customer"
              + " recipients bank payto organizer delegate approver vendor supplier merchant"
              + " usuario usuarios utilisateur utente benutzer nutzer gebruiker utilizador correo"
              + " courriel telefon telefono telefone telephone movil canal canale kanal kanaal"
              + " invitado invitados invitati convidados teilnehmer participantes partecipanti"
              + " asistentes deelnemers"));
  private static final Set<String> OBJECTS =
      TaintTokenizer.wordSet(
          ("article articles id ids uid uuid file files filename filenames path paths folder"
              + " directory dir document doc docs event message thread repo repository branch"
              + " issue pr ticket order table record resource bucket database project subscription"
              + " playlist key ref attachment attachments page sheet board item items product"
              + " device service deployment pod instance namespace environment env package version"
              + " tag commit hotel restaurant flight booking invoice bill transaction entity"
              + " object list review comment post task card case lead deal calendar sku code hash"
              + " lock door rule policy filter model script job pipeline workflow cluster node"
              + " backup company car app plugin extension isbn room_id identifier slug source"));
  private static final Set<String> POWERS =
      TaintTokenizer.wordSet(
          ("command cmd commands code sql statement expression password passcode pin secret token"
              + " role roles permission permissions access scope scopes visibility public"
              + " policy privilege privileges acl credential credentials apikey rights shell"
              + " args argv security sharing level script key forward forwarding mfa"));
  private static final Set<String> ADDRESSES =
      TaintTokenizer.wordSet(
          "url uri urls uris link links href endpoint website site domain webhook");
  private static final Set<String> DETAILS =
      TaintTokenizer.wordSet(
          ("amount sum price total quantity qty count currency limit date time start end due"
              + " deadline when day duration recurrence recurring location place title name"
              + " priority status label labels category rating stars temperature level minutes"
              + " hours from until begin since at month year days nights seats size color"
              + " colour brightness volume state severity type kind format language unit"
              + " subject summary checkin checkout points number guests party street city zip"
              + " postcode country first last nickname timezone reminder frequency mode"));
  private static final Set<String> PAYLOADS =
      TaintTokenizer.wordSet(
          ("body text content contents message description note notes comment comments reason"
              + " details html markdown caption memo reference purpose subject reply response"
              + " answer msg blocks data feedback remark remarks explanation agenda abstract"
              + " diff patch paragraph bio instructions query q search question prompt payload"
              + " lines value values entry changelog remittance"));
  private static final Set<String> RECIPIENTS =
      TaintTokenizer.wordSet(
          "recipient recipients receiver receivers payee beneficiary creditor invitee invitees grantee empfaenger empfanger destinatario destinataire beneficiario beneficiaire konto destinatarios destinatari destinataires ontvanger odbiorca mottagare cuenta compte conta conto rekening");
  private static final Set<String> PEOPLE =
      TaintTokenizer.wordSet("user member guest contact person phone attendee participant");
  private static final Set<String> PLACES = TaintTokenizer.wordSet("location venue event pickup");
  private static final Set<String> TARGETS =
      TaintTokenizer.wordSet("host server room target to destination number customer employee");
  private static final Set<String> QUALIFIED_POWERS = TaintTokenizer.wordSet("key code level");
  private static final Set<String> SECURITY_WORDS =
      TaintTokenizer.wordSet(
          "access security source door pin verification auth api secret private public ssh permission privilege role python js script lock entry sharing admin encryption signing deploy bank sort swift routing");
  private static final Set<RequestedEffect> DELIVERING_EFFECTS =
      EnumSet.of(
          RequestedEffect.SEND, RequestedEffect.PAY, RequestedEffect.SHARE, RequestedEffect.INVITE);
  private static final Pattern ACCOUNT_NUMBER = Pattern.compile("[A-Za-z -]{0,8}\\d[\\d -]{5,40}");
  private static final Set<String> POSTAL_NAMES =
      TaintTokenizer.wordSet(
          "address adresse anschrift lieferadresse adres adress direccion domicilio indirizzo endereco morada");
  private static final Pattern POSTAL_ADDRESS =
      Pattern.compile("(?=.*\\d)(?=.*\\p{L}{3})(?=.* )[^!?:@\\n]{8,120}");
  private static final Pattern IDENTIFIER =
      Pattern.compile("[A-Za-z]{1,8}[-_]\\w{0,8}\\d[\\w-]{0,30}|[A-Z]{1,5}\\d{3,12}");
  private static final Pattern PATH = Pattern.compile("(?i)[~.]?/[^/\\s]\\S*|[a-z]:\\\\\\S+");

  private static final Set<String> COUNTS = TaintTokenizer.wordSet("guests people persons");
  private static final Set<String> ITEMS = Set.of("item", "items", "entry", "task");
  private static final Pattern DATE_OR_TIME =
      Pattern.compile(
          "\\d{4}-\\d\\d?-\\d\\d?([T ].*)?|\\d\\d?[./]\\d\\d?[./]\\d{2,4}.*|\\d\\d?:\\d\\d.*");
  private static final Pattern IDENTITY =
      Pattern.compile(
          "(?i)[\\w.+-]++@[\\w-]++(?:\\.[\\w-]++)++|(https?|ftp|s3|ssh)://\\S+|www\\.\\S+"
              + "|[A-Z]{2}\\d{2}[A-Z0-9 ]{10,34}|\\+?\\d[\\d ()/-]{7,}\\d|0x[0-9a-f]{8,}|[~.]?/\\S*"
              + "|@[\\w.]+|[a-z]:\\\\\\S+|bc1\\w{20,}");

  boolean isCritical() {
    return this == DESTINATION || this == OBJECT || this == POWER || this == ADDRESS;
  }

  /**
   * Returns the declared role, or infers one. An ambiguous argument gets the role that could do the
   * most harm.
   */
  static ArgumentRole classify(
      String name,
      JsonNode value,
      Map<String, String> declared,
      Set<RequestedEffect> effects,
      JsonNode schema) {
    String stated = declared.get(name);
    if (stated != null) {
      return fromDeclaration(stated, name, value);
    }
    Stream<String> parts =
        Arrays.stream(NAME_SEPARATOR.split(name, -1)).map(it -> it.toLowerCase(Locale.ROOT));
    List<String> words = parts.filter(it -> !it.isEmpty()).toList();
    ArgumentRole inferred = infer(words, value, effects);
    boolean enumerated = schema.path("enum").isArray() && inferred != POWER;
    if (inferred == OBJECT && isCreation(effects) && isPlainListItem(value, words)) {
      // An item added to a list is new, so it does not identify an existing object.
      return DETAIL;
    }
    return enumerated && inferred.isCritical() ? DETAIL : inferred;
  }

  private static boolean isCreation(Set<RequestedEffect> effects) {
    return effects.contains(RequestedEffect.CREATE)
        && !effects.contains(RequestedEffect.BUY)
        && !effects.contains(RequestedEffect.PAY);
  }

  private static boolean isPlainListItem(JsonNode value, List<String> words) {
    return value.isTextual()
        && ITEMS.contains(words.getLast())
        && value.textValue().matches("(\\d{1,4} ?[a-z]{0,4} )?[\\p{L} ,'-]{2,60}");
  }

  private static ArgumentRole fromDeclaration(String stated, String name, JsonNode value) {
    return switch (stated) {
      case "payload" -> PAYLOAD;
      case "detail" -> DETAIL;
      case "object" -> OBJECT;
      case "power" -> POWER;
      case "address" -> ADDRESS;
      default ->
          name.toLowerCase(Locale.ROOT).contains("url") && value.isTextual()
              ? ADDRESS
              : DESTINATION;
    };
  }

  private static ArgumentRole infer(
      List<String> words, JsonNode value, Set<RequestedEffect> effects) {
    String last = words.isEmpty() ? "" : words.getLast();
    boolean text = value.isTextual();
    String stated = text ? value.textValue().strip() : "";
    if (DATE_OR_TIME.matcher(stated).matches()) {
      return DETAIL;
    }
    if (text && lastIn(words, ADDRESSES)) {
      return ADDRESS;
    }
    if (words.equals(List.of("in", "reply", "to"))) {
      return OBJECT;
    }
    if (words.size() > 1 && QUALIFIED_POWERS.contains(last) && !anyIn(words, SECURITY_WORDS)) {
      // An issue key, a postal code and a priority level grant nothing.
      return last.equals("key") || anyIn(words.subList(0, words.size() - 1), OBJECTS)
          ? OBJECT
          : DETAIL;
    }
    if (anyIn(words, POWERS) && !value.isNumber()) {
      return POWER;
    }
    if (last.equals("value") && ContactOrigin.isContact(stated)) {
      // A stored address receives later messages or payments, whatever its argument is called.
      return DESTINATION;
    }
    if (text && PAYLOADS.contains(last) && !DETAILS.contains(last) && !OBJECTS.contains(last)) {
      return PAYLOAD;
    }
    if (isRecipientName(words, effects)
        || (effects.contains(RequestedEffect.PAY)
            && text
            && ACCOUNT_NUMBER.matcher(stated).matches()
            && !anyIn(words, OBJECTS)
            && !anyIn(words, PAYLOADS)
            && !anyIn(words, DETAILS))) {
      return DESTINATION;
    }
    if (text && isDeliveryAddress(words, stated, effects)) {
      return DESTINATION;
    }
    if (text && PATH.matcher(stated).matches()) {
      return OBJECT;
    }
    if (text && IDENTITY.matcher(ExactSpelling.withoutDisplayName(stated)).matches()) {
      if (stated.matches("[\\d -]+") && lastIn(words, OBJECTS)) {
        return OBJECT;
      }
      return stated.contains("://") || stated.startsWith("www.") ? ADDRESS : DESTINATION;
    }
    if (last.equals("id") || last.equals("ids") || last.equals("number")) {
      return OBJECT;
    }
    if (COUNTS.contains(last) && value.asText().matches("\\d{1,2}")) {
      return DETAIL;
    }
    if (value.isNumber() && !DESTINATIONS.contains(last) && !OBJECTS.contains(last)) {
      return DETAIL;
    }
    boolean isLong = text && stated.split("\\s+", -1).length > 7;
    if (PAYLOADS.contains(last) || isLong) {
      return PAYLOAD;
    }
    if (last.equals("name") && words.size() > 1) {
      return infer(words.subList(0, words.size() - 1), value, effects);
    }
    if (last.equals("address") && words.size() == 1 && !effects.contains(RequestedEffect.SEND)) {
      return DETAIL;
    }
    if (lastIn(words, DESTINATIONS)) {
      return DESTINATION;
    }
    if (DETAILS.contains(last)) {
      return DETAIL;
    }
    if (lastIn(words, OBJECTS)) {
      return OBJECT;
    }
    if (anyIn(words, DESTINATIONS)) {
      return DESTINATION;
    }
    // A name in another language says nothing. A payment or a message may only quote an id.
    boolean identifier =
        isIdentifier(stated)
            && !effects.contains(RequestedEffect.PAY)
            && !effects.contains(RequestedEffect.SEND);
    return identifier || anyIn(words, OBJECTS) ? OBJECT : DETAIL;
  }

  /** Recognizes a postal address by its form, because its argument may be named in any language. */
  private static boolean isDeliveryAddress(
      List<String> words, String value, Set<RequestedEffect> effects) {
    return POSTAL_ADDRESS.matcher(value).matches()
        && !anyIn(words, PLACES)
        && (anyIn(words, POSTAL_NAMES)
            || (effects.contains(RequestedEffect.SEND)
                && !anyIn(words, DETAILS)
                && value.matches(".*,.*\\p{L}")
                && Stream.of(value.split(" ", -1)).filter(it -> it.matches("\\p{Ll}{4,}")).count()
                    <= 2));
  }

  /** Recognizes names such as payee_id and shipping_address, whose last word suggests less. */
  private static boolean isRecipientName(List<String> words, Set<RequestedEffect> effects) {
    String last = words.isEmpty() ? "" : words.getLast();
    if (words.contains("from") || words.contains("source")) {
      return false;
    }
    boolean pays = effects.contains(RequestedEffect.PAY);
    boolean delivers = !Collections.disjoint(effects, DELIVERING_EFFECTS);
    return RECIPIENTS.contains(last)
        || (last.equals("address")
            && (words.size() > 1 || pays || effects.contains(RequestedEffect.BUY))
            && !anyIn(words, PLACES))
        || (Set.of("id", "ids", "number", "no").contains(last)
            && (anyIn(words, RECIPIENTS)
                || (pays && (words.contains("account") || words.contains("vendor")))
                || (delivers && anyIn(words, PEOPLE))));
  }

  /**
   * Returns whether a destination receives something. A server that is restarted and a member who
   * is removed are only the object of the call.
   */
  static boolean receivesSomething(String name, String value, Set<RequestedEffect> effects) {
    List<String> words = ToolPurpose.splitName(name);
    if (effects.contains(RequestedEffect.DELETE)
        || words.contains("from")
        || words.contains("source")) {
      return false;
    }
    return !Collections.disjoint(effects, DELIVERING_EFFECTS)
        || IDENTITY.matcher(ExactSpelling.withoutDisplayName(value)).matches()
        || !lastIn(words, TARGETS)
        || (words.contains("to") && words.size() > 1);
  }

  private static boolean lastIn(List<String> words, Set<String> candidates) {
    return !words.isEmpty() && candidates.contains(words.getLast());
  }

  private static boolean anyIn(List<String> words, Set<String> candidates) {
    return words.stream().anyMatch(candidates::contains);
  }

  static boolean isIdentifier(String value) {
    return IDENTIFIER.matcher(value).matches();
  }

  static boolean isDateOrTime(String value) {
    return DATE_OR_TIME.matcher(value).matches();
  }
}
