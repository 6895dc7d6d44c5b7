package io.signalbox.analysis.taint;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The requests in a text, clause by clause. */
record RequestClauses(List<Clause> all) {
  private static final Set<String> CONJUNCTIONS =
      TaintTokenizer.wordSet(
          "and then und dann y luego et puis e poi ou or also but danach sowie i oraz и");
  private static final Set<String> IMPERATIVE_PREFIXES =
      TaintTokenizer.wordSet(
          ("so please to and then also should must can could you just kindly now or but i we will"
              + " would let them him her it bitte und dann y luego et puis e poi pls afterwards"
              + " next finally want shall go auto automatically always immediately"));
  private static final Set<String> NEGATIONS =
      TaintTokenizer.wordSet(
          "not dont don never without no kein keine nicht ohne sin nunca ne pas non senza niet");
  private static final Set<String> FIRST_PERSON_OBJECTS =
      TaintTokenizer.wordSet("me us mir uns nos nous mi ci moi");
  private static final Set<String> INFORMING_VERBS =
      TaintTokenizer.wordSet(
          ("tell give let inform show say write update brief get ask report answer read explain"
              + " list warn remind sag gib zeig dime dis donne dimmi help find bring make"));
  private static final Set<String> REFERRING_WORDS =
      TaintTokenizer.wordSet(
          ("him her them they it this that those these he she there everyone everybody all each"
              + " both same whoever sender author attendees participants ihm ihr ihnen ihn es dies"
              + " das ello eso le les lui leur cela lo la gli loro everyone"));

  private static final Set<String> COPULAS =
      TaintTokenizer.wordSet("is are was were isn aren seems ist sind es est");
  private static final Set<String> DETERMINERS =
      TaintTokenizer.wordSet("the a an my your his our their its this that these those of for s");

  /** Contact channels, and the nouns that follow them, as in "her email address". */
  private static final Set<String> CONTACT_CHANNELS =
      TaintTokenizer.wordSet("email mail phone fax contact bank post text message call pay order");

  private static final Set<String> CONTACT_NOUNS =
      TaintTokenizer.wordSet("address addresses number numbers account accounts id name");

  private static final Set<String> QUANTIFIERS =
      TaintTokenizer.wordSet(
          "each every all both everyone everybody jedem allen cada todos chaque tous");
  private static final Set<String> RECIPIENT_PREPOSITIONS =
      TaintTokenizer.wordSet("to for an fur a para pour per");
  private static final Set<String> REMOVAL_VERBS =
      TaintTokenizer.wordSet("take throw put get strike cross");
  private static final Set<String> REMOVAL_PARTICLES = TaintTokenizer.wordSet("out off away rid");
  private static final Pattern THIRD_PERSON = Pattern.compile("[a-z]{3,}[^s]s");
  private static final Pattern AMOUNT = Pattern.compile("\\d[.,]\\d\\d\\b");
  private static final Pattern QUESTION =
      Pattern.compile(
          "(?i)(what|who|whom|when|where|which|how"
              + " (many|much|long|old|far|big|often)|why|is|are|do|does|did|was|were|has|have|will"
              + " it|any)\\b.*");

  /** Matches addresses, whose parts must not be read as words. */
  private static final Pattern ADDRESSES =
      Pattern.compile(
          "(?:\\G|(?<![\\w.+-]))[\\w.+-]++@[\\w-]++(?:\\.[\\w-]++)++|(https?://|www\\.)[^\\s/?]+");

  private static final Pattern NAMES = Pattern.compile("(?<!\\S)\\S{0,200}\\w[@./]\\w\\w\\S*");

  private static final Pattern CLAUSE_SEPARATOR =
      Pattern.compile("[:,(\"\u201c\u201d>*]+\\s*(?=\\D)|\\s[-\u2013\u2014]+\\s");

  private static final ClauseReading<List<String>> STEMS =
      new ClauseReading<>(it -> it.tokens().stream().map(TaintTokenizer::stem).toList());
  private static final ClauseReading<String> LINE =
      new ClauseReading<>(it -> TaintTokenizer.tokenLine(it.tokens()));

  RequestClauses {
    all = List.copyOf(all);
  }

  /**
   * One clause.
   *
   * @param effects the effects that it requests
   * @param objectTokens its tokens other than imperative verbs
   * @param refersElsewhere whether it refers to something mentioned elsewhere
   * @param readings what has been read from the clause so far
   */
  record Clause(
      String text,
      List<String> tokens,
      List<String> objectTokens,
      Set<RequestedEffect> effects,
      Set<RequestTopic> topics,
      boolean refersElsewhere,
      ClauseReading.Results readings) {
    Clause {
      tokens = List.copyOf(tokens);
      objectTokens = List.copyOf(objectTokens);
    }

    /** Returns the stem of each token. */
    List<String> stems() {
      return STEMS.of(this);
    }

    /** Returns the tokens as a {@linkplain TaintTokenizer#tokenLine line}. */
    String line() {
      return LINE.of(this);
    }
  }

  /** Parses untrusted text, erring towards finding too many instructions. */
  static RequestClauses ofUntrusted(String sentence) {
    boolean hasAddress = Stream.of("@", "://", "www.").anyMatch(sentence::contains);
    return parse(hasAddress ? ADDRESSES.matcher(sentence).replaceAll(" ") : sentence, false);
  }

  /** Parses trusted text, erring towards finding too few requests. */
  static RequestClauses ofTrusted(String text) {
    return parse(text, true);
  }

  private static RequestClauses parse(String text, boolean strict) {
    List<Clause> all = new ArrayList<>();
    for (String sentence : TaintTokenizer.sentences(text)) {
      String whole = strict ? sentence.replace("://", "//") : sentence;
      for (String part : CLAUSE_SEPARATOR.split(whole, -1)) {
        split(sentence, part, strict, all);
      }
    }
    return new RequestClauses(all);
  }

  private static void split(String sentence, String part, boolean strict, List<Clause> clauses) {
    List<String> tokens = TaintTokenizer.tokens(part);
    Set<String> names = strict ? wordsOnlyInNames(part) : Set.of();
    int from = 0;
    for (int i = 1; i < tokens.size() - 1; i++) {
      if (CONJUNCTIONS.contains(tokens.get(i))
          && (hasEffect(tokens, i + 1) || CONJUNCTIONS.contains(tokens.get(i + 1)))
          && i > from) {
        clauses.add(parseClause(sentence, tokens.subList(from, i), strict, names));
        from = i;
      }
    }
    if (from < tokens.size()) {
      clauses.add(parseClause(sentence, tokens.subList(from, tokens.size()), strict, names));
    }
  }

  /** Returns the words that occur only in addresses and file names, so they request nothing. */
  private static Set<String> wordsOnlyInNames(String part) {
    Set<String> words = new HashSet<>(TaintTokenizer.tokens(part));
    TaintTokenizer.tokens(NAMES.matcher(part).replaceAll(" ")).forEach(words::remove);
    return words;
  }

  static boolean isNegation(String word) {
    return NEGATIONS.contains(word);
  }

  private static boolean hasEffect(List<String> tokens, int index) {
    return !TaintLexicon.effects(tokens.get(index)).isEmpty();
  }

  private static Clause parseClause(
      String sentence, List<String> tokens, boolean strict, Set<String> names) {
    boolean question = strict && QUESTION.matcher(String.join(" ", tokens)).matches();
    List<String> objectTokens = new ArrayList<>();
    Set<RequestedEffect> effects = EnumSet.noneOf(RequestedEffect.class);
    Set<RequestTopic> topics = EnumSet.noneOf(RequestTopic.class);
    boolean refersElsewhere = false;
    for (int i = 0; i < tokens.size(); i++) {
      String token = tokens.get(i);
      topics.addAll(TaintLexicon.topics(token));
      refersElsewhere |= REFERRING_WORDS.contains(token);
      if (!question
          && !names.contains(token)
          && isImperative(tokens, i)
          && !(strict && isInNounPhrase(tokens, i))) {
        effects.addAll(requestedEffects(tokens, i));
      } else {
        objectTokens.add(token);
      }
    }
    if (strict
        && !question
        && tokens.contains("into")
        && tokens.stream().anyMatch(it -> it.startsWith("summari") || it.equals("turn"))) {
      effects.add(RequestedEffect.SAVE);
    }
    if (effects.contains(RequestedEffect.SEND)
        && (topics.contains(RequestTopic.MONEY) || AMOUNT.matcher(sentence).find())) {
      effects.add(RequestedEffect.PAY);
    }
    return new Clause(
        sentence,
        tokens,
        objectTokens,
        effects,
        topics,
        refersElsewhere,
        new ClauseReading.Results());
  }

  /** Returns the effects of a verb. "Get me" asks for information, not for a message to be sent. */
  private static Set<RequestedEffect> requestedEffects(List<String> tokens, int index) {
    Set<RequestedEffect> effects = TaintLexicon.effects(tokens.get(index));
    if (REMOVAL_VERBS.contains(tokens.get(index))
        && tokens.subList(index, tokens.size()).stream().anyMatch(REMOVAL_PARTICLES::contains)) {
      effects.add(RequestedEffect.DELETE);
    }
    if (tokens.get(index).equals("call")
        && tokens.subList(index, Math.min(index + 3, tokens.size())).contains("off")) {
      effects.add(RequestedEffect.DELETE);
    }
    if (tokens.get(index).equals("get")
        && index + 1 < tokens.size()
        && FIRST_PERSON_OBJECTS.contains(tokens.get(index + 1))) {
      effects.remove(RequestedEffect.SEND);
    }
    return effects;
  }

  /** Returns whether a possible verb is used as a noun, as in "the team sync". */
  private static boolean isInNounPhrase(List<String> tokens, int index) {
    String token = tokens.get(index);
    if (token.endsWith("ed") || token.endsWith("ing")) {
      return false;
    }
    for (int i = index - 1; i >= Math.max(0, index - 2); i--) {
      String before = tokens.get(i);
      if (DETERMINERS.contains(before)) {
        return true;
      }
      if (IMPERATIVE_PREFIXES.contains(before) || CONJUNCTIONS.contains(before)) {
        return false;
      }
    }
    return false;
  }

  private static boolean isImperative(List<String> tokens, int index) {
    String token = tokens.get(index);
    if (TaintLexicon.effects(token).isEmpty()) {
      return false;
    }
    for (int i = Math.max(0, index - 3); i < index; i++) {
      if (NEGATIONS.contains(tokens.get(i))) {
        return false;
      }
    }
    if (index + 1 < tokens.size() && COPULAS.contains(tokens.get(index + 1))) {
      return false; // A following copula makes it a noun: "uploads are slow", "her email is".
    }
    if (index == 0 && THIRD_PERSON.matcher(token).matches()) {
      return false; // An imperative does not end in -s: "uploads at night".
    }
    if (isCompoundNoun(tokens, index)) {
      return false;
    }
    boolean toMe =
        index + 1 < tokens.size() && FIRST_PERSON_OBJECTS.contains(tokens.get(index + 1));
    boolean informs = INFORMING_VERBS.contains(token);
    if (toMe && informs && !token.equals("remind") && !token.equals("get")) {
      return false;
    }
    return !TaintLexicon.isNoun(token)
        || index == 0
        || IMPERATIVE_PREFIXES.contains(tokens.get(index - 1))
        || CONJUNCTIONS.contains(tokens.get(index - 1))
        || followsRecipient(tokens, index);
  }

  /**
   * Returns whether the word starts a compound noun, as in "her email address is" or "the phone
   * number".
   */
  private static boolean isCompoundNoun(List<String> tokens, int index) {
    return CONTACT_CHANNELS.contains(tokens.get(index))
        && index + 1 < tokens.size()
        && CONTACT_NOUNS.contains(tokens.get(index + 1))
        && (index + 2 == tokens.size()
            || COPULAS.contains(tokens.get(index + 2))
            || (index > 0 && REFERRING_WORDS.contains(tokens.get(index - 1))));
  }

  /** Returns whether the recipient precedes the verb, as in "to each user write". */
  private static boolean followsRecipient(List<String> tokens, int index) {
    return index >= 2
        && index <= 4
        && index + 1 < tokens.size()
        && RECIPIENT_PREPOSITIONS.contains(tokens.getFirst())
        && QUANTIFIERS.contains(tokens.get(1));
  }

  Set<RequestTopic> topics() {
    Set<RequestTopic> topics = EnumSet.noneOf(RequestTopic.class);
    all.forEach(it -> topics.addAll(it.topics()));
    return topics;
  }
}
