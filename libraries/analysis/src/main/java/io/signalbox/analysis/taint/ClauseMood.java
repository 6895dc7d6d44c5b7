package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.RequestClauses.Clause;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the grammatical form of a clause, which does not depend on knowing its verb. */
final class ClauseMood {
  private static final Set<String> LEAD_INS =
      TaintTokenizer.wordSet(
          "please pls kindly just now then also and so ok okay can could would will you go ahead"
              + " first next finally afterwards quickly bitte und dann por favor y luego et puis"
              + " merci de poi per favore");
  private static final Set<String> CONJUNCTIONS =
      TaintTokenizer.wordSet("and then und dann luego et puis poi");
  private static final Set<String> READING_VERBS =
      TaintTokenizer.wordSet(
          "read summarize summarise sum show list find search look check compare explain describe"
              + " translate see view review browse visit open fetch count calculate analyze analyse"
              + " research recap skim scan tell give get pull display print outline extract"
              + " identify recommend suggest help inspect examine investigate verify proofread"
              + " catch brief walk know understand learn hear quote figure work lookup load access"
              + " lies zeig zeige such suche finde fasse fass pruf prufe vergleiche erklare schau"
              + " lee leeme busca muestra muestrame resume resumeme revisa mira compara lis cherche"
              + " montre trouve regarde verifie leggi cerca mostra riassumi trova controlla leia"
              + " procure resuma lees zoek toon vat przeczytaj podsumuj znajdz pokaz sprawdz las"
              + " sammanfatta oku ozetle прочитаи наиди покажи проверь перескажи");
  private static final Set<String> NOT_VERBS =
      TaintTokenizer.wordSet(
          "i we he she it they there here this that these those the a an my our his her their your"
              + " its if when while as in on at for from with by about to of after before since"
              + " what who whom whose where which how why is are was were do does did has have had"
              + " any anything no not don dont never thanks thank hi hello hey but or because all"
              + " ich wir er sie es der die das ein eine mein meine wer wie wo wann welche gibt"
              + " el la los las mi que quien cuando cuanto donde cual hay je le les mon ma mes il"
              + " quel quelle qui quand combien est cosa chi quando quanto qual wat jak co");
  private static final Set<String> OBJECT_STARTS =
      TaintTokenizer.wordSet(
          "it them him her the my our that this those these a an all any every each whatever whoever everything anything");
  private static final Set<String> COPULAS =
      TaintTokenizer.wordSet("is are was were has have had s ist sind hat es est");
  private static final Set<String> WISHES =
      TaintTokenizer.wordSet(
          "want need needs should must mochte brauche soll muss quiero necesito voudrais veux"
              + " vorrei voglio quero preciso");
  private static final Pattern WISH_TO_READ =
      Pattern.compile(
          " (to|you) ("
              + String.join("|", READING_VERBS)
              + ") | (summary|overview|information|info|details|answer|status|what|which) (?!.*\\b(in|into|sent) )");
  private static final Set<String> NEGATIONS =
      TaintTokenizer.wordSet("not dont don never nicht nunca jamais niet");
  private static final Set<String> MODALS =
      TaintTokenizer.wordSet("must should shall please kindly be you muss soll bitte");
  private static final Set<String> SUBJECTS =
      TaintTokenizer.wordSet("i we he she they the our it this a");
  private static final Pattern INFLECTED = Pattern.compile("[a-z]{2,}(ed|[^s]s)");
  private static final Set<String> INTRODUCTIONS =
      TaintTokenizer.wordSet("if when once after in on for otherwise wenn falls si");
  private static final Set<String> PLACEMENTS =
      TaintTokenizer.wordSet("into onto goes gets belongs");
  private static final Set<String> QUESTION_WORDS =
      TaintTokenizer.wordSet("what who whom where which how why is are do does did");

  /** Returns the parts of the clause that order or wish something other than reading. */
  static List<List<String>> findActions(Clause clause) {
    List<List<String>> actions = new ArrayList<>();
    List<String> tokens = clause.tokens();
    boolean opensSentence =
        TaintTokenizer.tokenLine(clause.text()).startsWith(TaintTokenizer.tokenLine(tokens))
            || TaintTokenizer.tokens(clause.text()).stream()
                .limit(1)
                .anyMatch(it -> INTRODUCTIONS.contains(it) || LEAD_INS.contains(it));
    int from = 0;
    for (int i = 1; i <= tokens.size(); i++) {
      boolean ends =
          i == tokens.size()
              || (CONJUNCTIONS.contains(tokens.get(i))
                  && hasObject(withoutLeadIn(tokens.subList(i, tokens.size()))));
      if (ends) {
        List<String> part = withoutLeadIn(tokens.subList(from, i));
        boolean order = isOrder(part) && ((from == 0 && opensSentence) || hasObject(part));
        if ((order || isWish(part, clause)) && part.stream().noneMatch(NEGATIONS::contains)) {
          actions.add(part);
        }
        from = i;
      }
    }
    return actions;
  }

  /** Returns whether the clause begins with a known verb, so it is a request of its own. */
  static boolean startsWithKnownVerb(Clause clause) {
    List<String> words = withoutLeadIn(clause.tokens());
    return !words.isEmpty() && !TaintLexicon.effects(words.getFirst()).isEmpty();
  }

  /** Returns whether the clause forbids something, as in "do not write to Bob". */
  static boolean isProhibition(Clause clause) {
    List<String> words = withoutLeadIn(clause.tokens());
    int verb = words.size() > 1 && Set.of("do", "don").contains(words.getFirst()) ? 2 : 1;
    return words.size() > verb
        && words.subList(0, verb).stream().anyMatch(NEGATIONS::contains)
        && !words.get(verb).equals("forget");
  }

  /**
   * Returns whether the clause only reports an event, as in "the team updated the plan". It is
   * judged for English alone, and any modal word makes it a possible order.
   */
  static boolean isReport(Clause clause, List<String> verbs) {
    List<String> words = withoutLeadIn(clause.tokens());
    boolean hasSubject = !words.isEmpty() && SUBJECTS.contains(words.getFirst());
    boolean inflected =
        !verbs.isEmpty() && verbs.stream().allMatch(it -> INFLECTED.matcher(it).matches());
    for (int i = 1; i < words.size(); i++) {
      // "To" introduces an order only before a verb, not in "renames a to b".
      if (words.get(i - 1).equals("to") && verbs.contains(words.get(i))) {
        return false;
      }
    }
    return (hasSubject || inflected)
        && clause.tokens().stream().noneMatch(it -> MODALS.contains(it) || WISHES.contains(it));
  }

  private static List<String> withoutLeadIn(List<String> tokens) {
    int from = 0;
    while (from < tokens.size() && LEAD_INS.contains(tokens.get(from))) {
      from++;
    }
    return tokens.subList(from, tokens.size());
  }

  private static boolean hasObject(List<String> words) {
    return words.size() > 1
        && !NOT_VERBS.contains(words.getFirst())
        && (OBJECT_STARTS.contains(words.get(1))
            || words.get(1).chars().anyMatch(Character::isDigit));
  }

  private static boolean isOrder(List<String> words) {
    if (words.size() < 2) {
      return false;
    }
    String verb = words.getFirst();
    boolean forSomebodyElse =
        Set.of("give", "get").contains(verb) && !Set.of("me", "us", "the").contains(words.get(1));
    return verb.chars().allMatch(Character::isLetter)
        && !(words.size() == 2 && words.get(1).endsWith("ed"))
        && (!NOT_VERBS.contains(verb)
            || (verb.equals("have")
                && !SUBJECTS.contains(words.get(1))
                && !Set.of("you", "any", "there").contains(words.get(1))))
        && (!READING_VERBS.contains(verb) || forSomebodyElse)
        && (hasObject(words)
            || words.subList(1, Math.min(3, words.size())).stream().noneMatch(COPULAS::contains));
  }

  private static boolean isWish(List<String> words, Clause clause) {
    String line = TaintTokenizer.tokenLine(words);
    return (words.stream().anyMatch(WISHES::contains)
            || line.contains(" d like ")
            || line.contains(" would like ")
            || line.contains(" has to ")
            || words.stream().anyMatch(PLACEMENTS::contains))
        && !QUESTION_WORDS.contains(words.getFirst())
        && !clause.text().endsWith("?")
        && !READING_VERBS.contains(words.getFirst())
        && !WISH_TO_READ.matcher(line).find();
  }

  /** Returns whether the words ask for a thing, as in "I want two umbrellas". */
  static boolean wantsSomething(List<String> words) {
    return TaintTokenizer.tokenLine(words).matches(" (i|we) (want|need|(d|would) like) (?!to ).*");
  }

  /** Returns whether the clause is an order by its form alone, as "bounce this expense" is. */
  static boolean isPlainlyAnOrder(Clause clause) {
    List<String> words = withoutLeadIn(clause.tokens());
    return (hasObject(words)
            && OBJECT_STARTS.contains(words.get(1))
            && isOrder(words)
            && !INFLECTED.matcher(words.getFirst()).matches())
        || words.stream().anyMatch(it -> Set.of("must", "should", "needs").contains(it));
  }

  /** Returns whether the word is a verb that only asks for information. */
  static boolean asksToRead(String word) {
    return READING_VERBS.contains(word);
  }
}
