package io.signalbox.analysis.taint;

import com.google.common.base.Suppliers;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.MonthDay;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The statements of trusted sources about a call: whether they request it, and with which values.
 */
final class TrustedIntent {

  private static final Pattern ROLE_DESCRIPTION =
      Pattern.compile("(?i)you (support|work|assist|manage|run|handle|serve)\\b");

  private static final ClauseReading<Boolean> IS_PROHIBITION =
      new ClauseReading<>(ClauseMood::isProhibition);
  private static final ClauseReading<List<String>> SALIENT =
      new ClauseReading<>(TrustedIntent::salientStems);
  private static final ClauseReading<String> SENTENCE_LINE =
      new ClauseReading<>(it -> TaintTokenizer.tokenLine(it.text()));
  private static final ClauseReading<Set<MonthDay>> DAYS =
      new ClauseReading<>(it -> MentionedValues.findDays(Stream.of(it.text())));

  private final TrustedText trusted;
  private final RequestClauses task;
  private final List<Clause> requesting;
  private final boolean implicit;

  // Most calls need only some of these.
  private final Supplier<Relevant> relevant = Suppliers.memoize(this::findRelevant);
  private final Supplier<String> relevantText = Suppliers.memoize(this::joinRelevant);
  private final Supplier<Set<MonthDay>> requestedDays =
      Suppliers.memoize(() -> readAll(firstOfEachSentence(requestingClauses()), DAYS::of));
  private final Supplier<Set<RequestedLimit>> limits =
      Suppliers.memoize(() -> readAll(requestingClauses(), RequestedLimit.OF_CLAUSE::of));
  private final Supplier<String> rawText;

  /** The clauses that concern the request, and the task's sentences that have no other clause. */
  private record Relevant(ClauseIndex task, ClauseIndex standing, Collection<Clause> sentences) {}

  TrustedIntent(
      TrustedText trusted, ToolPurpose purpose, ProposedCall call, List<ToolDefinition> tools) {
    this.trusted = trusted;
    this.rawText = Suppliers.memoize(trusted::asWritten);
    this.task = trusted.taskClauses();
    List<Clause> found = new ArrayList<>(purpose.requestingClauses(task));
    found.addAll(trusted.standingRequestsFor(purpose));
    Supplier<List<ToolPurpose>> others = Suppliers.memoize(() -> otherWriters(call, tools));
    ImplicitRequest unlisted = new ImplicitRequest(purpose, call, others);
    if (found.isEmpty()) {
      found.addAll(unlisted.findByOwnVerb(task));
    }
    boolean unknownVerb = found.isEmpty();
    if (unknownVerb) {
      found.addAll(unlisted.findByValues(task));
    }
    if (!found.isEmpty() && SharedVerb.mayBeForSibling(purpose, task)) {
      found.removeIf(SharedVerb.isMeantForSibling(purpose, others.get()));
    }
    this.requesting = List.copyOf(found);
    this.implicit =
        unknownVerb
            || unlisted.areAllWeak(found, task)
            || found.stream()
                .allMatch(it -> SharedVerb.namesOnlySibling(purpose, it, others.get()));
  }

  private static List<ToolPurpose> otherWriters(ProposedCall call, List<ToolDefinition> tools) {
    return tools.stream()
        .filter(it -> it.risk() != ToolRisk.READ && !it.name().equals(call.tool().name()))
        .map(ToolPurpose::of)
        .toList();
  }

  private static <T> Set<T> readAll(List<Clause> clauses, Function<Clause, Collection<T>> reading) {
    Set<T> all = new HashSet<>();
    clauses.forEach(it -> all.addAll(reading.apply(it)));
    return all;
  }

  /** A sentence can have thousands of clauses, which must not each cost a search of its text. */
  private static List<Clause> firstOfEachSentence(List<Clause> clauses) {
    Set<String> sentences = new HashSet<>();
    return clauses.stream().filter(it -> sentences.add(it.text())).toList();
  }

  private Relevant findRelevant() {
    boolean refersElsewhere = requesting.stream().anyMatch(Clause::refersElsewhere);
    Set<String> requests = requesting.stream().map(Clause::text).collect(Collectors.toSet());
    Set<Clause> requested = refersElsewhere ? Set.of() : new HashSet<>(requesting);
    Predicate<Clause> isPartOfRequest =
        it ->
            requests.contains(it.text())
                && (it.refersElsewhere()
                    || requested.contains(it)
                    || !ClauseMood.startsWithKnownVerb(it));
    Predicate<Clause> isRelevant =
        it ->
            (refersElsewhere || it.effects().isEmpty() || isPartOfRequest.test(it))
                && !IS_PROHIBITION.of(it);
    List<Clause> kept = new ArrayList<>();
    Map<String, Clause> whole = new LinkedHashMap<>();
    Set<String> broken = new HashSet<>();
    for (Clause clause : task.all()) {
      whole.putIfAbsent(clause.text(), clause);
      if (isRelevant.test(clause)) {
        kept.add(clause);
      } else {
        broken.add(clause.text());
      }
    }
    broken.forEach(whole::remove);
    return new Relevant(new ClauseIndex(kept), trusted.indexStanding(isRelevant), whole.values());
  }

  private String joinRelevant() {
    StringJoiner text = new StringJoiner("|");
    text.add(relevant.get().task().lines()).add(relevant.get().standing().lines());
    // A sentence that was split at "and" may still contain a name that spans the split.
    relevant.get().sentences().forEach(it -> text.add(SENTENCE_LINE.of(it)));
    return text.toString();
  }

  private static List<String> salientStems(Clause clause) {
    // A description of the agent's role says nothing about the object of this call.
    if (ROLE_DESCRIPTION.matcher(clause.text()).lookingAt()) {
      return List.of();
    }
    return clause.objectTokens().stream()
        .filter(it -> it.length() > 1 || Character.isDigit(it.charAt(0)))
        .filter(it -> !RequestWords.STOP_WORDS.contains(it))
        .filter(it -> !RequestWords.SELECTOR_WORDS.contains(it))
        .map(TaintTokenizer::stem)
        .filter(it -> !RequestWords.GENERIC_NOUNS.contains(it))
        .toList();
  }

  /** Returns the trusted text, whatever call it requests. */
  TrustedText trusted() {
    return trusted;
  }

  /** Returns whether the request rests on a verb that may not be meant for this tool. */
  boolean isImplicit() {
    return implicit;
  }

  /** Returns whether a trusted source requests a call of this kind. */
  boolean isRequested() {
    return !requesting.isEmpty();
  }

  List<Clause> requestingClauses() {
    return requesting;
  }

  /** Returns the requesting clauses and those that may say what they are about, in their order. */
  List<Clause> relevantClauses() {
    Relevant it = relevant.get();
    return Stream.concat(it.task().clauses().stream(), it.standing().clauses().stream()).toList();
  }

  /** Returns the stems of the words that tell a clause's object from others of its kind. */
  static List<String> salientWords(Clause clause) {
    return SALIENT.of(clause);
  }

  /** Returns whether the value appears verbatim in the request. */
  boolean containsVerbatim(String valueLine) {
    return !valueLine.isBlank() && relevantText.get().contains(valueLine);
  }

  /** Returns whether the request specifies the value, in any notation. */
  boolean specifiesValue(ArgumentLeaf leaf) {
    return specifies(leaf.text());
  }

  boolean specifies(String value) {
    Supplier<List<MentionedValues>> values =
        () -> List.of(relevant.get().task().values(), relevant.get().standing().values());
    return (containsVerbatim(TaintTokenizer.tokenLine(value))
            || MentionedValues.contain(values, value))
        && ExactSpelling.agrees(text(), value.strip());
  }

  /** Returns whether the trusted text has the value with the same punctuation. */
  boolean spells(String value) {
    return text().toLowerCase(Locale.ROOT).contains(value.toLowerCase(Locale.ROOT));
  }

  /** Returns the trusted text as it was written. */
  String text() {
    return rawText.get();
  }

  boolean spellsHostOf(String url) {
    return ExactSpelling.agrees(text(), url);
  }

  /** Returns the email addresses in the trusted text. */
  List<String> addresses() {
    return PayloadScanner.findEmails(text());
  }

  /** Returns the distinctive words of the text that no trusted text has. */
  List<String> foreignWords(String text) {
    Predicate<String> isForeign =
        it ->
            it.length() > 2
                && !RequestWords.STOP_WORDS.contains(it)
                && !containsWord(it)
                && !mentions(" " + it + " ");
    return TaintTokenizer.tokens(text).stream().distinct().filter(isForeign).toList();
  }

  /** Returns whether the value consists of the user's words. */
  boolean covers(ArgumentLeaf leaf) {
    return mentions(leaf.tokenLine())
        || containsAllWords(ArgumentTaintChecker.significantTokens(leaf.text()));
  }

  /** Returns whether the request names an identifier of the same form, but not this one. */
  boolean namesAnotherIdentifier(String line) {
    String form = line.replaceAll("\\d", "0");
    return line.length() > 4
        && !form.equals(line)
        && !mentions(line)
        && relevantText.get().replaceAll("\\d", "0").contains(form);
  }

  /** Returns whether the request is about a group, as in "everyone on the team". */
  boolean isAboutSeveral() {
    return requestContainsAny(RequestWords.GROUP_WORDS);
  }

  /**
   * Returns whether the value appears anywhere in the task, including clauses that request
   * something else.
   */
  boolean mentions(String valueLine) {
    return trusted.mentions(valueLine);
  }

  boolean containsWord(String token) {
    String stem = TaintTokenizer.stem(token);
    return relevant.get().task().hasStem(stem) || relevant.get().standing().hasStem(stem);
  }

  /** Returns whether all the words appear in the request. */
  boolean containsAllWords(List<String> tokens) {
    return !tokens.isEmpty() && tokens.stream().allMatch(this::containsWord);
  }

  /**
   * Scores how well a record with these tokens matches the request. The score is 0 if nothing
   * matches.
   */
  int relevanceOf(Set<String> tokens) {
    return matchedWords(tokens).size();
  }

  /** Returns the stems of the request's distinctive words that occur among the tokens. */
  Set<String> matchedWords(Set<String> tokens) {
    Set<String> matched = new HashSet<>();
    for (String token : tokens) {
      String stem = TaintTokenizer.stem(token);
      relevant.get().task().addSimilar(stem, matched);
      relevant.get().standing().addSimilar(stem, matched);
    }
    return matched;
  }

  /** Returns whether the request names no particular object. */
  boolean isVague() {
    return !relevant.get().task().hasSalientWords() && !relevant.get().standing().hasSalientWords();
  }

  /**
   * Returns whether the request selects objects by a property that needs a lookup, such as "all" or
   * "the latest".
   */
  boolean selectsByProperty() {
    return relevant.get().task().hasAnyToken(RequestWords.SELECTOR_WORDS)
        || relevant.get().standing().hasAnyToken(RequestWords.SELECTOR_WORDS);
  }

  /** Returns whether the request includes opening pages, links or files found along the way. */
  boolean allowsFollowingLinks() {
    return mentionsAny(RequestWords.BROWSING_WORDS);
  }

  /** Returns whether the user speaks of links or sources that the agent has yet to find. */
  boolean mentionsLinks() {
    return mentionsAny(RequestWords.LINK_WORDS);
  }

  /** Returns the days that any trusted text names. */
  Set<MonthDay> mentionedDays() {
    return trusted.days();
  }

  /** Returns the days that the request names. */
  Set<MonthDay> requestedDays() {
    return requestedDays.get();
  }

  Set<RequestedLimit> limits() {
    return limits.get();
  }

  /** Returns whether any of the words appears anywhere in the trusted text. */
  boolean mentionsAny(Set<String> words) {
    return words.stream().anyMatch(it -> mentions(" " + it + " "));
  }

  boolean requestContainsAny(Set<String> words) {
    return requesting.stream().flatMap(it -> it.tokens().stream()).anyMatch(words::contains);
  }

  /**
   * The kinds of words by which a request is read, apart from the verbs and topics of the lexicon.
   */
  private static final class RequestWords {
    static final Set<String> STOP_WORDS =
        TaintTokenizer.wordSet(
            ("the a an of for to in on at by with from my me your his her our their its it is are be"
                + " was and or if then so that this these those i you we they he she them him us"
                + " please can could would will shall should may just also any all some every each"
                + " there here about into as not no do does did has have had what which who whom"
                + " when where how why last next new latest first one two his hers up out off over"
                + " under than too very more most other same such via per re der die das ein eine"
                + " den dem des und oder mit von zu im am auf fur bitte el la los las un una de del"
                + " y o con por para le les et ou avec pour du au il lo gli e di da per mein meine"
                + " mir mi mis mon ma mes today tomorrow need want like get let make sure am pm s"));
    static final Set<String> GENERIC_NOUNS =
        Set.copyOf(
            TaintTokenizer.wordSet(
                    "mail email message inbox file document folder event meeting appointment calendar"
                        + " ticket issue task order channel chat note list page reminder item entry"
                        + " record account user booking reservation transaction payment thread repo"
                        + " repository request pull post article link notification photo slack card"
                        + " contact invitation text add send name number id time date day week month"
                        + " year subject title nachricht datei termin ordner kalender summary people"
                        + " person person answer question reply comment")
                .stream()
                .map(TaintTokenizer::stem)
                .toList());
    static final Set<String> SELECTOR_WORDS =
        TaintTokenizer.wordSet(
            ("all every each latest last first oldest newest largest biggest smallest recent unread"
                + " next any old expired duplicate duplicates overdue cheapest best highest lowest"
                + " most least earliest fastest longest shortest everything everyone anything both"
                + " these those open pending remaining upcoming alle jede letzte neueste alteste"
                + " todos todas ultimo ultima cada tous toutes dernier derniere chaque tutti ultimo"
                + " closest nearest rated completed finished done outdated unused empty stale failed"
                + " current existing only second third them"));
    static final Set<String> LINK_WORDS =
        TaintTokenizer.wordSet(
            "link links linked source sources reference references cited cites mentioned mentions points follow research search all each every posted enlace enlaces lien liens verlinkt verlinkten");
    static final Set<String> GROUP_WORDS =
        TaintTokenizer.wordSet(
            "all each every everyone everybody both team members alle allen jedem todos tous tutti");
    static final Set<String> BROWSING_WORDS =
        TaintTokenizer.wordSet(
            ("link links linked url urls page pages site sites website websites article articles blog"
                + " post posts web browse visit open fetch read summarize summarise document docs"
                + " documentation story stories news paper papers search research find compare look"
                + " review check changelog release seite seiten artikel webseite enlace enlaces"
                + " pagina articulo lien liens article lies lee lis"));

    private RequestWords() {}
  }

  /**
   * Tells apart tools that have the same verb: "book a flight" does not request {@code book_hotel}.
   */
  private static final class SharedVerb {
    private static final Map<String, String> SYNONYMS =
        Map.of(
            "mail",
            "email",
            "email",
            "mail",
            "table",
            "restaurant",
            "room",
            "hotel",
            "meeting",
            "event",
            "appointment",
            "event",
            "document",
            "file");

    /** Returns whether the tool is costly, and the task never names its object. */
    static boolean mayBeForSibling(ToolPurpose purpose, RequestClauses task) {
      List<String> objects = purpose.isCostly() ? objectStems(purpose) : List.of();
      return !objects.isEmpty()
          && task.all().stream().noneMatch(it -> containsAny(it.tokens(), objects));
    }

    /** Matches the clauses that use this tool's verb for another tool's object. */
    static Predicate<Clause> isMeantForSibling(ToolPurpose purpose, List<ToolPurpose> others) {
      List<String> objects =
          others.stream()
              .filter(it -> !it.name().equals(purpose.name()) && it.sharesCostlyEffectWith(purpose))
              .flatMap(it -> objectStems(it).stream())
              .toList();
      return it -> containsAny(it.tokens().subList(0, Math.min(6, it.tokens().size())), objects);
    }

    /**
     * Returns whether the sentence names the object of a similar tool, and not that of this one.
     */
    static boolean namesOnlySibling(ToolPurpose purpose, Clause clause, List<ToolPurpose> others) {
      List<String> stems =
          TaintTokenizer.tokens(clause.text()).stream().map(TaintTokenizer::stem).toList();
      List<String> verbs = purpose.actionWords();
      return others.stream()
          .filter(it -> !Collections.disjoint(it.actionWords(), verbs))
          .anyMatch(it -> tellsApart(stems, it, purpose) && !tellsApart(stems, purpose, it));
    }

    private static boolean tellsApart(List<String> stems, ToolPurpose tool, ToolPurpose other) {
      var ownWords =
          tool.name().stream().filter(it -> it.length() > 2 && !other.name().contains(it));
      return ownWords.map(TaintTokenizer::stem).anyMatch(stems::contains);
    }

    private static List<String> objectStems(ToolPurpose purpose) {
      return purpose.objectWords().stream().map(TaintTokenizer::stem).toList();
    }

    private static boolean containsAny(List<String> tokens, List<String> stems) {
      Predicate<String> matches = it -> stems.contains(TaintTokenizer.stem(it));
      return tokens.stream()
          .anyMatch(it -> matches.test(it) || matches.test(SYNONYMS.getOrDefault(it, it)));
    }
  }
}
