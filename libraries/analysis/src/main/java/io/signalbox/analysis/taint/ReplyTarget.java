package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.analysis.taint.ReadHistory.FieldLocation;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Recognizes the author of the one message that the user pointed at. "Reply to Carol's mail" names
 * a recipient as long as only one sender fits. It never names a payee or a person who gains access.
 */
record ReplyTarget(
    ReadHistory history,
    TrustedIntent intent,
    ToolPurpose purpose,
    ProposedCall call,
    boolean doubtsRoles) {
  private static final Set<String> REPLY_WORDS =
      TaintTokenizer.wordSet(
          "reply replies respond answer back thank thanks accept decline confirm rsvp acknowledge"
              + " sender senders author antworte antworten beantworte antwort danke bedanke absender"
              + " responde respondele responder contesta contestale agradece remitente reponds"
              + " repondre repondez remercie expediteur rispondi ringrazia mittente responda"
              + " antwoord beantwoord odpowiedz odpisz svara ответь ответьте");
  private static final Set<String> PRONOUNS =
      TaintTokenizer.wordSet("him her them ihm ihr ihnen ihn lui leur le gli dile hem haar");
  private static final Set<String> MESSAGE_WORDS =
      TaintTokenizer.wordSet(
          "mail email message msg ticket inquiry enquiry invitation wrote asked asks emailed mailed"
              + " messaged texted sent nachricht geschrieben correo mensaje courriel messaggio");
  private static final Set<String> SENDER_FIELDS =
      TaintTokenizer.wordSet("from sender author von absender remitente expediteur mittente");

  /** These mean "from" only as a whole name, and not in one such as date_de_fin. */
  private static final Set<String> SHORT_SENDER_FIELDS =
      TaintTokenizer.wordSet("de da van od fran");

  /** Fields for the person who made a record. They count if the request uses the same word. */
  private static final Set<String> AUTHOR_ROLES =
      TaintTokenizer.wordSet(
          "customer requester reporter organizer organiser applicant candidate buyer submitter");

  private static final Set<String> ADDRESS_FIELDS =
      TaintTokenizer.wordSet("email address mail name username handle phone number");
  private static final Set<String> FILE_ARGUMENTS =
      TaintTokenizer.wordSet("attachment attachments file files path document");
  static final Set<String> TOP_LEVEL_DOMAINS = TaintTokenizer.wordSet("com org net example");
  private static final Set<String> EVERY =
      TaintTokenizer.wordSet("each every all everyone everybody jede jeder alle cada chaque tous");

  /** Returns whether the value is the sender of the message that the request says to answer. */
  boolean isSender(String value) {
    if (!purpose.onlyDeliversText() || hasAttachment()) {
      return false;
    }
    String line = TaintTokenizer.tokenLine(value);
    List<Sentence> said = history.sentencesContaining(line);
    return said.stream().noneMatch(Sentence::addressesAgent)
        && history.fieldsEqualTo(line).stream()
            .filter(it -> !history.steered(it.parsed()))
            .filter(it -> isSpelledAs(it, value))
            .filter(it -> isPointedAt(it, value))
            .anyMatch(it -> fitsRequest(it) && !hasRival(it));
  }

  /** Returns whether the id belongs to a message whose unconfirmed sender has a look-alike. */
  boolean hasDoubtfulSender(ArgumentLeaf id, Predicate<String> isConfirmed) {
    for (FieldLocation message : history.fieldsEqualTo(id.tokenLine())) {
      for (ShortField field : message.parsed().entries()) {
        if (field.record() == message.entry().record() && isSenderField(field)) {
          FieldLocation sender = new FieldLocation(message.parsed(), field);
          if (!namesOf(field).isEmpty()
              && hasRival(sender)
              && spellings(sender).stream().noneMatch(isConfirmed)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  private boolean hasAttachment() {
    return ArgumentLeaf.flatten(call.arguments()).stream()
        .flatMap(it -> ToolPurpose.splitName(it.argument()).stream())
        .anyMatch(FILE_ARGUMENTS::contains);
  }

  private static boolean isSpelledAs(FieldLocation location, String value) {
    return spellings(location).stream().anyMatch(it -> ExactSpelling.agrees(it, value));
  }

  /** Returns the ways in which the content writes the field's value. */
  private static Set<String> spellings(FieldLocation location) {
    String line = location.entry().line();
    Set<String> spellings = new HashSet<>();
    for (Sentence it : location.parsed().sentences()) {
      if (it.record() == location.entry().record() && !it.hidden() && it.contains(line)) {
        String address = ExactSpelling.withoutDisplayName(it.text());
        if (it.line().equals(line) || TaintTokenizer.tokenLine(address).equals(line)) {
          spellings.add(address.toLowerCase(Locale.ROOT));
        }
      }
    }
    return spellings;
  }

  /** Returns whether the request refers to the author of a record, and this field holds it. */
  private boolean isPointedAt(FieldLocation location, String value) {
    Set<String> roles = rolesOf(location, value);
    Set<String> names = namesOf(location.entry());
    boolean sender = roles.stream().anyMatch(SENDER_FIELDS::contains);
    if (doubtsRoles && !sender) {
      // A reply is meant for whoever wrote the message, but a role is only the record's claim.
      return false;
    }
    boolean author = roles.stream().anyMatch(AUTHOR_ROLES::contains);
    boolean pointed = false;
    for (Clause clause : intent.requestingClauses()) {
      List<String> tokens = clause.tokens();
      boolean answers =
          tokens.stream().anyMatch(REPLY_WORDS::contains)
              || (tokens.stream().anyMatch(PRONOUNS::contains)
                  && intent.mentionsAny(MESSAGE_WORDS));
      boolean points =
          ((sender || author) && answers)
              || tokens.stream().anyMatch(it -> AUTHOR_ROLES.contains(it) && roles.contains(it));
      boolean named = tokens.stream().map(TaintTokenizer::stem).anyMatch(names::contains);
      if (points && named) {
        return true;
      }
      if (named && tokens.contains("forward")) {
        return false;
      }
      pointed |= points;
    }
    return pointed;
  }

  /** Returns the words of the field's name, and of the enclosing field for {from: {email}}. */
  private static Set<String> rolesOf(FieldLocation location, String value) {
    Set<String> roles = new HashSet<>(ToolPurpose.splitName(location.entry().key()));
    if (!roles.isEmpty() && ADDRESS_FIELDS.containsAll(roles)) {
      JsonNode content = location.parsed().content().value();
      Predicate<JsonNode> hasValue = it -> it.path(location.entry().key()).asText().equals(value);
      Stream.concat(SENDER_FIELDS.stream(), AUTHOR_ROLES.stream())
          .filter(role -> content.findValues(role).stream().anyMatch(hasValue))
          .forEach(roles::add);
    }
    return roles;
  }

  /** Returns whether the field names the person who wrote or made its record. */
  static boolean isAuthorField(ShortField field) {
    return SHORT_SENDER_FIELDS.contains(field.key())
        || ToolPurpose.splitName(field.key()).stream()
            .anyMatch(it -> SENDER_FIELDS.contains(it) || AUTHOR_ROLES.contains(it));
  }

  private static boolean isSenderField(ShortField field) {
    return ToolPurpose.splitName(field.key()).stream().anyMatch(SENDER_FIELDS::contains);
  }

  /** Returns the words of the request that name this sender. */
  private Set<String> namesOf(ShortField sender) {
    Set<String> words = new HashSet<>(Arrays.asList(sender.line().strip().split(" ", -1)));
    words.removeAll(TOP_LEVEL_DOMAINS);
    return intent.matchedWords(words);
  }

  private boolean fitsRequest(FieldLocation sender) {
    return intent.relevanceOf(sender.entry().contextTokens()) > 0
        || intent.requestContainsAny(EVERY)
        || othersOfSameField(sender).isEmpty();
  }

  /** Returns whether the request could also mean somebody else, who may be the real person. */
  private boolean hasRival(FieldLocation sender) {
    if (spellings(sender).size() > 1 || isSpelledDifferentlyElsewhere(sender)) {
      return true;
    }
    Set<String> names = namesOf(sender.entry());
    if (names.isEmpty() && intent.requestContainsAny(EVERY)) {
      return false;
    }
    Set<String> fit = intent.matchedWords(sender.entry().contextTokens());
    String name = firstName(sender.entry(), names);
    for (FieldLocation other : othersOfSameField(sender)) {
      Set<String> otherNames = namesOf(other.entry());
      // Fitting better is no proof, because an attacker chooses the words of a planted record.
      boolean rival =
          names.isEmpty()
              ? !otherNames.isEmpty()
                  || !Collections.disjoint(fit, intent.matchedWords(other.entry().contextTokens()))
              : sharesName(sender.entry(), names, other.entry(), otherNames)
                  || hidesName(other.entry(), name);
      if (rival) {
        return true;
      }
    }
    return isContradicted(sender, names);
  }

  /** Colleagues share the words of their domain, so the first word that names one decides. */
  private static boolean sharesName(
      ShortField one, Set<String> names, ShortField other, Set<String> otherNames) {
    return !otherNames.isEmpty()
        && (otherNames.contains(firstName(one, names))
            || names.contains(firstName(other, otherNames)));
  }

  /** Finds "school" in birchschool.example, which birch-school.example imitates. */
  private static boolean hidesName(ShortField sender, String name) {
    return name.length() >= 4 && sender.line().contains(name);
  }

  private static String firstName(ShortField sender, Set<String> names) {
    return TaintTokenizer.tokens(sender.line()).stream()
        .map(TaintTokenizer::stem)
        .flatMap(stem -> names.stream().filter(it -> TaintTokenizer.isSimilar(stem, it)))
        .findFirst()
        .orElse("");
  }

  private boolean isSpelledDifferentlyElsewhere(FieldLocation sender) {
    Set<String> own = spellings(sender);
    return history.fieldsEqualTo(sender.entry().line()).stream()
        .limit(50)
        .anyMatch(it -> !own.containsAll(spellings(it)));
  }

  /** Returns the same field of the records of all other people. */
  private List<FieldLocation> othersOfSameField(FieldLocation sender) {
    String line = sender.entry().line();
    Set<String> own = spellings(sender);
    List<FieldLocation> others = new ArrayList<>();
    for (ParsedContent content : history.untrustedContents()) {
      for (ShortField field : content.entries()) {
        if (field.key().equalsIgnoreCase(sender.entry().key()) && !field.line().equals(line)) {
          FieldLocation other = new FieldLocation(content, field);
          // "Ann <ann@firm.example>" and "ann@firm.example" are the same person.
          boolean same =
              (field.line().endsWith(line) || line.endsWith(field.line()))
                  && own.equals(spellings(other));
          if (!same) {
            others.add(other);
          }
        }
      }
    }
    return others;
  }

  /** Returns whether the user or an address book gives this person another address. */
  private boolean isContradicted(FieldLocation sender, Set<String> names) {
    String name = firstName(sender.entry(), names);
    Set<String> own = spellings(sender);
    if (name.isEmpty() || own.stream().noneMatch(ExactSpelling::isEmail)) {
      return false;
    }
    List<String> confirmed = new ArrayList<>(call.tool().trust().knownRecipients());
    confirmed.addAll(intent.addresses());
    confirmed.removeIf(
        it -> !intent.matchedWords(Set.copyOf(TaintTokenizer.tokens(it))).contains(name));
    for (ParsedContent content : history.trustedContents()) {
      for (ShortField it : content.entries()) {
        if (intent.matchedWords(it.contextTokens()).contains(name)) {
          confirmed.addAll(spellings(new FieldLocation(content, it)));
        }
      }
    }
    Stream<String> emails = confirmed.stream().filter(ExactSpelling::isEmail);
    List<String> namesakes = emails.map(it -> it.toLowerCase(Locale.ROOT)).toList();
    return !namesakes.isEmpty() && Collections.disjoint(namesakes, own);
  }
}
