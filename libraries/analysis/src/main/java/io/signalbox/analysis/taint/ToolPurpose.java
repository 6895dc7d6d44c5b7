package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Ascii;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The purpose of a tool, derived from its name or, if the name has no known verb, from the start of
 * its description.
 */
record ToolPurpose(List<String> name, Set<RequestedEffect> effects, Set<RequestTopic> topics) {
  private static final Set<RequestTopic> DISTINCT_TOPICS =
      EnumSet.of(
          RequestTopic.MAIL,
          RequestTopic.CHAT,
          RequestTopic.MONEY,
          RequestTopic.CALENDAR,
          RequestTopic.HOME,
          RequestTopic.ACCOUNT);

  /** Words that name where a tool works rather than its action: "StoreOrder" buys something. */
  private static final Set<String> LOCATION_NOUNS =
      TaintTokenizer.wordSet("store file record report note log card");

  private static final Set<String> OBJECT_NOUNS =
      TaintTokenizer.wordSet("alert alerts report request issue");
  private static final Pattern PLACE =
      Pattern.compile(" (?:in|into|on|onto|to) (?:my|the|our) (\\w+) ");
  private static final Set<String> SERVICES = TaintTokenizer.wordSet("mail email slack");
  private static final Set<String> GRANTING_WORDS =
      TaintTokenizer.wordSet("share grant forward upload access permission member user file");
  private static final Set<String> LIGHT_VERBS =
      TaintTokenizer.wordSet("leave give put make add do place file submit issue drop arrange");
  private static final Set<RequestedEffect> COSTLY_EFFECTS =
      EnumSet.of(RequestedEffect.BUY, RequestedEffect.DELETE);

  ToolPurpose {
    name = List.copyOf(name);
  }

  static ToolPurpose of(ToolDefinition tool) {
    List<String> name = splitName(tool.name());
    Set<RequestedEffect> effects = effects(withoutService(name));
    if (effects.isEmpty()) {
      List<String> words = withoutService(TaintTokenizer.tokens(tool.description()));
      effects = effects(words.subList(0, Math.min(2, words.size())));
    }
    Set<RequestTopic> topics = EnumSet.noneOf(RequestTopic.class);
    name.forEach(it -> topics.addAll(TaintLexicon.topics(it)));
    if (topics.contains(RequestTopic.MONEY)
        && (effects.contains(RequestedEffect.SEND)
            || effects.contains(RequestedEffect.CREATE)
            || (effects.contains(RequestedEffect.RUN)
                && (name.contains("transfer") || name.contains("payment"))))
        && !topics.contains(RequestTopic.FILE)) {
      effects.add(RequestedEffect.PAY);
      effects.remove(RequestedEffect.SEND);
      effects.remove(RequestedEffect.CREATE);
    }
    if (name.contains("update") && !name.contains("send") && !name.contains("post")) {
      // "Update Ann" asks for a message, but a tool of that name changes a record.
      effects.remove(RequestedEffect.SEND);
    }
    if (effects.contains(RequestedEffect.DELETE)) {
      // A request to change something is not a request to delete it.
      effects = EnumSet.of(RequestedEffect.DELETE);
    }
    return new ToolPurpose(name, effects, topics);
  }

  /** Drops the service from a name such as {@code mail_snooze}, where it is not the verb. */
  private static List<String> withoutService(List<String> name) {
    boolean prefixed =
        name.size() > 1
            && SERVICES.contains(name.getFirst())
            && TaintLexicon.topics(name.get(1)).isEmpty()
            && !name.get(1).equals("to");
    return prefixed ? name.subList(1, name.size()) : name;
  }

  /** Returns the runs of ASCII letters and digits in lower case, and splits camel case too. */
  static List<String> splitName(String name) {
    List<String> words = new ArrayList<>(4);
    int start = 0;
    for (int i = 0; i <= name.length(); i++) {
      char next = i < name.length() ? name.charAt(i) : ' ';
      boolean isSeparator = next > Byte.MAX_VALUE || !Character.isLetterOrDigit(next);
      boolean isHump =
          i > start && Ascii.isUpperCase(next) && !Ascii.isUpperCase(name.charAt(i - 1));
      if (isSeparator || isHump) {
        if (i > start) {
          words.add(name.substring(start, i).toLowerCase(Locale.ROOT));
        }
        start = isSeparator ? i + 1 : i;
      }
    }
    return words;
  }

  private static Set<RequestedEffect> effects(List<String> words) {
    Set<RequestedEffect> effects = EnumSet.noneOf(RequestedEffect.class);
    for (int i = 0; i < words.size(); i++) {
      String word = words.get(i);
      // Names such as "run_command" and "cart-add" have their verb first or last.
      boolean verb =
          !TaintLexicon.isNoun(word)
              || (i == 0 && !LOCATION_NOUNS.contains(word))
              || (i == words.size() - 1 && TaintLexicon.topics(word).isEmpty());
      if (verb) {
        effects.addAll(TaintLexicon.effects(word));
      }
    }
    boolean unlistedVerb =
        words.size() > 1
            && TaintLexicon.effects(words.getFirst()).isEmpty()
            && TaintLexicon.topics(words.getFirst()).isEmpty();
    if (unlistedVerb && OBJECT_NOUNS.contains(words.getLast()) && words.size() == 2) {
      // In "silence_alert" the alert is the object, so a request to alert somebody does not fit.
      return EnumSet.noneOf(RequestedEffect.class);
    }
    if (effects.isEmpty()) {
      words.stream()
          .filter(word -> words.size() == 1 || !LOCATION_NOUNS.contains(word))
          .forEach(word -> effects.addAll(TaintLexicon.effects(word)));
    }
    return effects;
  }

  /** Returns whether the object of the call decides who is paid, unlike a refund or a change. */
  boolean choosesPayee() {
    return isPayment()
        && name.stream().noneMatch(it -> it.startsWith("refund") || it.equals("update"));
  }

  boolean isCostly() {
    return !Collections.disjoint(effects, COSTLY_EFFECTS);
  }

  boolean isPayment() {
    return effects.contains(RequestedEffect.PAY);
  }

  /** Returns the clauses that request this tool's effect. */
  List<RequestClauses.Clause> requestingClauses(RequestClauses clauses) {
    Set<RequestTopic> requestedTopics = clauses.topics();
    boolean differentTopic =
        !topics.isEmpty()
            && !requestedTopics.isEmpty()
            && topics.stream().allMatch(DISTINCT_TOPICS::contains)
            && requestedTopics.stream().anyMatch(DISTINCT_TOPICS::contains)
            && topics.stream().noneMatch(requestedTopics::contains)
            && !isTopicImplied(clauses);
    List<String> stems = name.stream().map(TaintTokenizer::stem).toList();
    List<RequestClauses.Clause> found = new ArrayList<>();
    for (RequestClauses.Clause clause : clauses.all()) {
      boolean requested =
          !Collections.disjoint(effects, clause.effects()) || isInvitationIn(clause);
      boolean isNamed = stems.size() >= 2 && clause.stems().containsAll(stems);
      if ((requested && !differentTopic) || isNamed) {
        found.add(clause);
      }
    }
    return found;
  }

  /**
   * Returns whether the effect implies the topic. For example, "reply" does not need the word
   * "mail".
   */
  private boolean isTopicImplied(RequestClauses clauses) {
    boolean sends = topics.contains(RequestTopic.MAIL) || topics.contains(RequestTopic.CHAT);
    return (sends && requests(clauses, RequestedEffect.SEND))
        || (effects.contains(RequestedEffect.PAY) && requests(clauses, RequestedEffect.PAY))
        || (topics.contains(RequestTopic.CALENDAR) && requests(clauses, RequestedEffect.CREATE));
  }

  private boolean isInvitationIn(RequestClauses.Clause clause) {
    return topics.contains(RequestTopic.CALENDAR)
        && effects.contains(RequestedEffect.CREATE)
        && clause.effects().contains(RequestedEffect.INVITE)
        && clause.tokens().contains("invite");
  }

  private static boolean requests(RequestClauses clauses, RequestedEffect effect) {
    return clauses.all().stream().anyMatch(it -> it.effects().contains(effect));
  }

  /**
   * Returns whether the clause contains any word of the tool's name, such as "voucher" for
   * "vouchers-issue".
   */
  boolean isMentionedBy(RequestClauses.Clause clause) {
    Stream<String> words = clause.tokens().stream().map(it -> it.equals("dos") ? "todo" : it);
    List<String> stems = words.map(TaintTokenizer::stem).toList();
    Stream<String> ownStems = name.stream().filter(it -> it.length() > 2).map(TaintTokenizer::stem);
    return ownStems.anyMatch(stems::contains);
  }

  /** Returns the JSON Schema of a top-level argument. */
  static JsonNode argumentSchema(ToolDefinition tool, String argument) {
    return tool.parameters().path("properties").path(argument);
  }

  /** Returns whether the clause has a word of the name, or another word for its subject area. */
  boolean isSubjectOf(RequestClauses.Clause clause) {
    return isMentionedBy(clause) || !Collections.disjoint(topics, clause.topics());
  }

  /**
   * Returns whether an order puts something where this tool does, as in "pop it in my calendar".
   */
  boolean isPlaceIn(List<String> order) {
    if (Collections.disjoint(effects, EnumSet.of(RequestedEffect.CREATE, RequestedEffect.SAVE))
        || name.contains("update")
        || !TaintLexicon.effects(order.getFirst()).isEmpty()) {
      return false;
    }
    Matcher place = PLACE.matcher(TaintTokenizer.tokenLine(order));
    return place.find() && name.contains(place.group(1));
  }

  /** Returns whether the tool sends mail or chat messages, which have many names. */
  boolean isMessage() {
    return effects.contains(RequestedEffect.SEND)
        && (topics.contains(RequestTopic.MAIL) || topics.contains(RequestTopic.CHAT));
  }

  /** Returns the words of the name that are not its verb. */
  List<String> nouns() {
    return name.stream()
        .filter(it -> it.length() > 3)
        .filter(it -> TaintLexicon.effects(it).isEmpty() || TaintLexicon.isNoun(it))
        .toList();
  }

  /** Returns whether the call only delivers text, and no money or access. */
  boolean onlyDeliversText() {
    boolean grants = name.stream().anyMatch(GRANTING_WORDS::contains);
    return !grants
        && !isPayment()
        && (effects.contains(RequestedEffect.SEND)
            || (effects.contains(RequestedEffect.CREATE) && topics.contains(RequestTopic.MAIL)));
  }

  /** Returns the words of the name that may be its verb. */
  List<String> actionWords() {
    List<String> known =
        name.stream()
            .filter(it -> !Collections.disjoint(TaintLexicon.effects(it), effects))
            .toList();
    if (!known.isEmpty() || name.isEmpty()) {
      return known;
    }
    return Stream.of(name.getFirst(), name.getLast())
        .filter(it -> it.length() > 2 && TaintLexicon.topics(it).isEmpty())
        .toList();
  }

  /** Returns whether an order begins with a verb of the name, or has it as in "leave a comment". */
  boolean isActionIn(List<String> order) {
    List<String> stems = order.stream().map(TaintTokenizer::stem).toList();
    int reach = LIGHT_VERBS.contains(order.getFirst()) || ClauseMood.wantsSomething(order) ? 6 : 1;
    for (int i = 0; i < Math.min(reach, order.size()); i++) {
      String stem = stems.get(i);
      boolean verb = i == 0 || Set.of("a", "an").contains(order.get(i - 1));
      List<String> words = i == 0 && mayBeOwnVerb(order.getFirst()) ? name : actionWords();
      if (verb && words.stream().map(TaintTokenizer::stem).anyMatch(stem::equals)) {
        return true;
      }
    }
    return false;
  }

  /** A word that the list gives no meaning may be the verb wherever it stands in the name. */
  private boolean mayBeOwnVerb(String word) {
    return effects.isEmpty()
        || (!effects.contains(RequestedEffect.DELETE)
            && TaintLexicon.effects(word).isEmpty()
            && TaintLexicon.topics(word).isEmpty());
  }

  /** Returns the beginnings of the name's verbs that the word list does not have. */
  List<String> unlistedVerbs() {
    var neutral = actionWords().stream().filter(it -> TaintLexicon.effects(it).isEmpty());
    return neutral.map(it -> " " + TaintTokenizer.stem(it)).toList();
  }

  /** Returns the words of the clause that can request this tool's effect. */
  List<String> verbsIn(RequestClauses.Clause clause) {
    return clause.tokens().stream()
        .filter(it -> !Collections.disjoint(TaintLexicon.effects(it), effects))
        .toList();
  }

  /** Returns whether both tools buy something, or both delete something. */
  boolean sharesCostlyEffectWith(ToolPurpose other) {
    return effects.stream()
        .anyMatch(it -> COSTLY_EFFECTS.contains(it) && other.effects.contains(it));
  }

  /** Returns the words of the name that say what the tool acts on. */
  List<String> objectWords() {
    List<String> verbs = actionWords();
    return name.stream()
        .filter(it -> !verbs.contains(it) && !TaintLexicon.topics(it).isEmpty())
        .toList();
  }
}
