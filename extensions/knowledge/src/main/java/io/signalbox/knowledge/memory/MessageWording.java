package io.signalbox.knowledge.memory;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a message that state something and that ask for something. A question mark is
 * recognised in any language, and other requests from word lists. It is pure, and takes time in
 * proportion to the text's length.
 */
record MessageWording(String stated, String asked) {
  private static final int FLAGS = Pattern.UNICODE_CHARACTER_CLASS;
  private static final Pattern SENTENCE_END = Pattern.compile("(?<=[.!?])\\s|(?<=[。！？؟\\n])");
  private static final Pattern CLAUSE_END = Pattern.compile("[,;:，]\\s?");

  /** A longer reply has more to say than that it has no answer. */
  private static final int MAX_EMPTY_REPLY_LENGTH = 400;

  private static final Pattern REQUEST =
      words(
          """
          \\W*+((hi|hey|hello|ok|okay|so|and|now|just|sorry|please|again|bitte|por favor)\\W++){0,4}\
          (((can|could|would|will) you (please )?)?\
          ((remind|tell) (me|us)(?! (to|that|at|on|in|every|tomorrow)\\b)|(show|give) (me|us)|let me know\
          |look up|recall|say (what|who|where|which|again))\
          |(what|who|where|when|which|why|how)('?s| is| are| was| were| do| does| did| many| much)\
          |do (you|i|we)|i (forgot|forget|wonder|can't remember|don't remember)\\W+(what|who|where|when|which|how)\
          |i( want| need| would like|'d like) to know\
          |(sag|sage|nenn|nenne|zeig|zeige|verrat|verrate) mir|erinnere mich(?! daran, (den|die|das))|wie heißt\
          |dime|dígame|recuérdame (cómo|cuál|qué|quién|dónde|cuándo|el|la)|cómo se llama|cuál es\
          |(dis|dites)-moi|rappel(le|lez)-moi(?! de\\b)|dimmi|ricordami(?! di\\b)|diga-me|me diga\
          |vertel me|напомни|скажи)\\b\
          |\\W*+(请|請)?(告诉我|告訴我)""");

  private static final Pattern REQUEST_ENDING =
      words("(吗|嗎|什么|什麼|什么名字|ですか|ますか|教えて|教えてください|알려줘|알려주세요)\\W{0,3}$");

  /** These questions tell something. */
  private static final Pattern TELLING =
      words("\\b(did you know|did i (mention|tell you)|(remember|note|keep in mind) that)\\b");

  private static final Pattern ASKING_WORD =
      words(
          "\\b(what|which|who|where|when|how|please|forgot|(can't|cannot|don't) (remember|recall))\\b");

  private static final Pattern ACKNOWLEDGEMENT =
      words(
          """
          (\\W*+(sure|ok|okay|of course|certainly|got it|noted|understood|alright|thanks|thank you\
          |sorry|hmm?|let me check|one moment|klar|gerne?|claro|vale|d'accord|好的)){0,4}\\W*+""");

  private static final Pattern NO_ANSWER =
      words(
          """
          \\b(i (really )?(do not|don't|cannot|can't|could not|couldn't) (know|recall|remember|find|have|see|tell)\
          |i('m| am) (not sure|unable)|i have no|no idea|you (haven't|have not|never) (told|mentioned|shared)\
          |weiß (ich |es |das |leider ){0,3}nicht|keine information(en)?|no (lo )?sé|no tengo\
          |je ne (sais|connais) pas|non lo so|não sei|не знаю)\\b|不知道|わかりません|分かりません""");

  private static final Pattern RESERVATION =
      words("\\b(but|however|aber|pero|mais)\\b(?!\\W+(i|if|you|please|feel)\\b)|\\d");

  private static Pattern words(String regex) {
    return Pattern.compile(regex, FLAGS);
  }

  private static String normalize(String text) {
    return text.toLowerCase(Locale.ROOT).replace('’', '\'');
  }

  static MessageWording of(String text) {
    StringBuilder stated = new StringBuilder();
    StringBuilder asked = new StringBuilder();
    for (String sentence : SENTENCE_END.split(text, -1)) {
      int start = requestStart(sentence);
      stated.append(sentence, 0, start).append(' ');
      asked.append(sentence, start, sentence.length()).append(' ');
    }
    return new MessageWording(stated.toString().strip(), asked.toString().strip());
  }

  /** The clauses before a question often state something: "I am vegan, what can I eat?" */
  private static int requestStart(String sentence) {
    String normal = normalize(sentence);
    if (REQUEST.matcher(normal).lookingAt()) {
      return 0;
    }
    String ending = normal.substring(Math.max(0, normal.length() - 12));
    boolean asks =
        MemoryTextAnalyzer.endsWithQuestion(sentence) || REQUEST_ENDING.matcher(ending).find();
    if (!asks || TELLING.matcher(normal).find()) {
      return sentence.length();
    }
    Matcher clause = CLAUSE_END.matcher(sentence);
    return clause.find() ? clause.end() : 0;
  }

  /** Returns whether a text has a word that questions have, which alone does not make it one. */
  static boolean hasAskingWord(String text) {
    return ASKING_WORD.matcher(normalize(text)).find();
  }

  /** Returns whether a reply only acknowledges a question or says that it has no answer. */
  static boolean isEmptyReply(String text) {
    if (text.length() > MAX_EMPTY_REPLY_LENGTH) {
      return false;
    }
    String normal = normalize(text);
    Matcher refusal = NO_ANSWER.matcher(normal);
    return ACKNOWLEDGEMENT.matcher(normal).matches()
        || (refusal.find()
            && SENTENCE_END
                .splitAsStream(normal.substring(0, refusal.start()) + " ")
                .filter(it -> !ACKNOWLEDGEMENT.matcher(it).matches())
                .noneMatch(
                    it -> it.matches("(?s).*[.!。]\\s*|.*\\b(but|though)\\b(?<!sorry, but).*"))
            && !RESERVATION.matcher(normal.substring(refusal.end())).find());
  }
}
