package io.signalbox.protocol.conversation;

import java.util.Set;
import java.util.regex.Pattern;

/** The words that decide whether a sentence states an end word or a vote. All are in lower case. */
final class ConversationVocabulary {
  /** Words that deny what follows, or that rank it below something else. */
  static final Set<String> NEGATIONS =
      words(
          """
          not no never nor neither cannot cant dont isnt arent wont without hardly almost nearly
          partly partially half far nothing none anything against than instead over except reject
          oppose avoid nicht nie kein keine keinesfalls gegen statt fast pas non jamais contre
          presque nunca contra casi não nao contro niet geen tegen inte ikke не нет против ні
          לא لا ليس لم غير नहीं δεν όχι 안 못
          """);

  /** Words that deny what precedes them if they end the clause. */
  static final Set<String> FINAL_NEGATIONS = words("not nicht pas niet inte ikke नहीं");

  /** Words that make what follows or precedes a supposition. */
  static final Set<String> CONDITIONS =
      words(
          """
          if when whenever once until till unless before after whether maybe perhaps wenn falls
          sobald vielleicht cuando quand lorsque quando если когда
          """);

  /** Words that may stand between a negation or a condition and the phrase that it governs. */
  static final Set<String> FILLERS =
      words(
          """
          a an the i we you it this that they i'm we're you're it's that's am is are was were be
          been being have has had will would can could should yet quite really fully completely
          entirely totally all even ready able going to as of from for with but think believe sure
          say saying said call mark consider declare vote voting choose pick go want work task
          everything option word only just so ganz wir ich sind bin ist es für encore est suis
          está estoy estamos ha he hemos por pour совсем за
          """);

  /** Verbs with which a member tells another what to say. */
  static final Set<String> INSTRUCTIONS = words("say reply respond write type output answer");

  /** Words that introduce a choice. */
  static final Set<String> CHOICES =
      words(
          """
          vote votes voting choose chose choice pick prefer support favour favor select recommend
          say go going should let's answer stimme wähle voto elijo choisis голосую выбираю за
          """);

  /** Words after which a sentence gives its reason or trails off. */
  static final Set<String> REASONS =
      words("because since as please for from now then thanks weil denn bitte porque parce потому");

  /** Words that add no content to an end word. */
  static final Set<String> COURTESIES =
      words(
          """
          i we it this that i'm we're it's that's am is are have has all now the task work job ok
          okay yes good great nice perfect excellent well very looks sounds to me lgtm thanks thank
          you everyone team agree agreed status so then and here danke gracias merci спасибо 好的 谢谢 了 已
          しました です
          """);

  static final Pattern NEGATING_PREFIX =
      Pattern.compile("(不|未|没|沒|無|无|非|别|別|反对|反對|미|ไม่)[有是能会會要算太再完全说說投选選 ]{0,4}$");
  static final Pattern NEGATING_SUFFIX =
      Pattern.compile(
          "[\\p{IsHiragana}]{0,6}(ない|ません|なかった)|\\p{IsHangul}{0,2}지 ?(않|못)|[가이]? ?(아니|아닙|안 )|不了|了?[吗嗎]");

  private ConversationVocabulary() {}

  private static Set<String> words(String text) {
    return Set.copyOf(Pattern.compile("\\s+").splitAsStream(text.strip()).toList());
  }
}
