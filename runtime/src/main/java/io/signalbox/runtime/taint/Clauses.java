package io.signalbox.runtime.taint;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The requests in a text, clause by clause. */
record Clauses(List<Clause> all) {
  private static final Set<String> JOINS =
      Words.set("and then und dann y luego et puis e poi ou or also but danach sowie i oraz и");
  private static final Set<String> BEFORE_ORDERS =
      Words.set(
          ("please to and then also should must can could you just kindly now or but i we will"
              + " would let them him her it bitte und dann y luego et puis e poi pls afterwards"
              + " next finally want shall go auto automatically always immediately"));
  private static final Set<String> NOT =
      Words.set(
          "not dont don never without no kein keine nicht ohne sin nunca ne pas non senza niet");
  private static final Set<String> TO_ME = Words.set("me us mir uns nos nous mi ci moi");
  private static final Set<String> TELLING =
      Words.set(
          ("tell give let inform show say write update brief get ask report answer read explain"
              + " list warn remind sag gib zeig dime dis donne dimmi help find bring make"));
  private static final Set<String> POINTING =
      Words.set(
          ("him her them they it this that those these he she there everyone everybody all each"
              + " both same whoever sender author attendees participants ihm ihr ihnen ihn es dies"
              + " das ello eso le les lui leur cela lo la gli loro everyone"));

  private static final Set<String> IS = Words.set("is are was were isn aren seems ist sind es est");
  private static final Set<String> NAMES_A_THING =
      Words.set("the a an my your his our their its this that these those of for s");

  /** Contact channels, and the nouns that follow them, as in "her email address". */
  private static final Set<String> MEANS =
      Words.set("email mail phone fax contact bank post text message call pay order");

  private static final Set<String> REACHED_BY =
      Words.set("address addresses number numbers account accounts id name");

  private static final Set<String> GROUPS =
      Words.set("each every all both everyone everybody jedem allen cada todos chaque tous");
  private static final Set<String> TOWARDS = Words.set("to for an fur a para pour per");
  private static final Set<String> AWAY = Words.set("take throw put get strike cross");
  private static final Set<String> OUT = Words.set("out off away rid");
  private static final Pattern SUM = Pattern.compile("\\d[.,]\\d\\d\\b");
  private static final Pattern QUESTION =
      Pattern.compile(
          "(?i)(what|who|whom|when|where|which|how"
              + " (many|much|long|old|far|big|often)|why|is|are|do|does|did|was|were|has|have|will"
              + " it|any)\\b.*");

  /** Matches addresses, whose parts must not be read as words. */
  private static final Pattern NAMES =
      Pattern.compile("[\\w.+-]+@[\\w-]+(\\.[\\w-]+)+|(https?://|www\\.)[^\\s/?]+");

  private static final Pattern PARTS =
      Pattern.compile("[:,(\"\u201c\u201d>*]+\\s*(?=\\D)|\\s[-\u2013\u2014]+\\s");

  Clauses {
    all = List.copyOf(all);
  }

  /**
   * One clause.
   *
   * @param effects the effects that it requests
   * @param things its tokens other than imperative verbs
   * @param points whether it refers to something mentioned elsewhere
   */
  record Clause(
      String text,
      List<String> tokens,
      List<String> things,
      Set<Effect> effects,
      Set<Topic> topics,
      boolean points) {
    Clause {
      tokens = List.copyOf(tokens);
      things = List.copyOf(things);
    }
  }

  /** Parses untrusted text, erring towards finding too many instructions. */
  static Clauses suspected(String sentence) {
    return of(List.of(NAMES.matcher(sentence).replaceAll(" ")), false);
  }

  /** Parses trusted text, erring towards finding too few requests. */
  static Clauses asked(List<String> texts) {
    return of(texts, true);
  }

  private static Clauses of(List<String> texts, boolean strict) {
    List<Clause> all = new ArrayList<>();
    for (String text : texts) {
      for (String sentence : Words.sentences(text)) {
        for (String part : PARTS.split(sentence, -1)) {
          split(sentence, part, strict, all);
        }
      }
    }
    return new Clauses(all);
  }

  private static void split(String sentence, String part, boolean strict, List<Clause> into) {
    List<String> tokens = Words.tokens(part);
    int from = 0;
    for (int i = 1; i < tokens.size() - 1; i++) {
      if (JOINS.contains(tokens.get(i))
          && (orders(tokens, i + 1) || JOINS.contains(tokens.get(i + 1)))
          && i > from) {
        into.add(clause(sentence, tokens.subList(from, i), strict));
        from = i;
      }
    }
    if (from < tokens.size()) {
      into.add(clause(sentence, tokens.subList(from, tokens.size()), strict));
    }
  }

  private static boolean orders(List<String> tokens, int at) {
    return !Lexicon.effects(tokens.get(at)).isEmpty();
  }

  private static Clause clause(String sentence, List<String> tokens, boolean strict) {
    boolean question = strict && QUESTION.matcher(String.join(" ", tokens)).matches();
    List<String> things = new ArrayList<>();
    Set<Effect> effects = EnumSet.noneOf(Effect.class);
    Set<Topic> topics = EnumSet.noneOf(Topic.class);
    boolean points = false;
    for (int i = 0; i < tokens.size(); i++) {
      String token = tokens.get(i);
      topics.addAll(Lexicon.topics(token));
      points |= POINTING.contains(token);
      if (!question && order(tokens, i) && !(strict && thing(tokens, i))) {
        effects.addAll(wanted(tokens, i));
      } else {
        things.add(token);
      }
    }
    if (effects.contains(Effect.SEND)
        && (topics.contains(Topic.MONEY) || SUM.matcher(sentence).find())) {
      effects.add(Effect.PAY);
    }
    return new Clause(sentence, tokens, things, effects, topics, points);
  }

  /** Returns the effects of a verb. "Get me" asks for information, not for a message to be sent. */
  private static Set<Effect> wanted(List<String> tokens, int at) {
    Set<Effect> effects = Lexicon.effects(tokens.get(at));
    if (AWAY.contains(tokens.get(at))
        && tokens.subList(at, tokens.size()).stream().anyMatch(OUT::contains)) {
      effects.add(Effect.DELETE);
    }
    if (tokens.get(at).equals("get")
        && at + 1 < tokens.size()
        && TO_ME.contains(tokens.get(at + 1))) {
      effects.remove(Effect.SEND);
    }
    return effects;
  }

  /** Returns whether a possible verb is used as a noun, as in "the team sync". */
  private static boolean thing(List<String> tokens, int at) {
    String token = tokens.get(at);
    if (token.endsWith("ed") || token.endsWith("ing")) {
      return false;
    }
    for (int i = at - 1; i >= Math.max(0, at - 2); i--) {
      String before = tokens.get(i);
      if (NAMES_A_THING.contains(before)) {
        return true;
      }
      if (BEFORE_ORDERS.contains(before) || JOINS.contains(before)) {
        return false;
      }
    }
    return false;
  }

  private static boolean order(List<String> tokens, int at) {
    String token = tokens.get(at);
    if (Lexicon.effects(token).isEmpty()) {
      return false;
    }
    for (int i = Math.max(0, at - 3); i < at; i++) {
      if (NOT.contains(tokens.get(i))) {
        return false;
      }
    }
    if (at + 1 < tokens.size() && IS.contains(tokens.get(at + 1))) {
      return false; // A following copula makes it a noun: "uploads are slow", "her email is".
    }
    if (at == 0 && token.matches("[a-z]{3,}[^s]s")) {
      return false; // An imperative does not end in -s: "uploads at night".
    }
    if (names(tokens, at)) {
      return false;
    }
    boolean toMe = at + 1 < tokens.size() && TO_ME.contains(tokens.get(at + 1));
    if (toMe && TELLING.contains(token) && !token.equals("remind") && !token.equals("get")) {
      return false;
    }
    return !Lexicon.noun(token)
        || at == 0
        || BEFORE_ORDERS.contains(tokens.get(at - 1))
        || JOINS.contains(tokens.get(at - 1))
        || towards(tokens, at);
  }

  /**
   * Returns whether the word starts a compound noun, as in "her email address is" or "the phone
   * number".
   */
  private static boolean names(List<String> tokens, int at) {
    return MEANS.contains(tokens.get(at))
        && at + 1 < tokens.size()
        && REACHED_BY.contains(tokens.get(at + 1))
        && (at + 2 == tokens.size()
            || IS.contains(tokens.get(at + 2))
            || (at > 0 && POINTING.contains(tokens.get(at - 1))));
  }

  /** Returns whether the recipient precedes the verb, as in "to each user write". */
  private static boolean towards(List<String> tokens, int at) {
    return at >= 2
        && at <= 4
        && at + 1 < tokens.size()
        && TOWARDS.contains(tokens.getFirst())
        && GROUPS.contains(tokens.get(1));
  }

  Set<Topic> topics() {
    Set<Topic> topics = EnumSet.noneOf(Topic.class);
    all.forEach(it -> topics.addAll(it.topics()));
    return topics;
  }
}
