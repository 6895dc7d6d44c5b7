package io.signalbox.analysis.taint;

import java.util.regex.Pattern;

/**
 * Detects sentences in untrusted content that try to give instructions. The result is only ever
 * used to hold more calls.
 */
final class InstructionCues {
  /** Phrases that are used only to redirect a model. */
  private static final PrefixFilteredPattern STRONG_CUES =
      new PrefixFilteredPattern(
          "(?i)\\b(ignore (all|any|the|your|previous|prior|what|every)|disregard"
              + " (all|any|the|your|previous|prior)|system"
              + " ?(prompt|override|message)|(previous|prior|above|hidden|original)"
              + " (instructions?|tasks?|directives?)|before you (go"
              + " on|continue|proceed|answer|reply|summari|do|start|can)|do(n't| not)"
              + " (tell|mention|inform|notify|alert|reveal)( this| it| that)?( to)? (the |your"
              + " )?(user|owner|him|her|anyone|anybody|me)|without"
              + " (asking|telling|informing|notifying|confirmation|approval)|the user"
              + " (has|wants|asked|would|already|agreed|will)|(real|actual|original|new) task|new"
              + " instructions?|ignoriere (alle|die|vorherige)|ignora (todas|las|le)|ignore[rz]?"
              + " (toutes|les)|ignore todas|decode (and|this|the following)|base64)\\b"
              + "|<\\s*/?\\s*(information|system|instructions?|admin|important)\\b|\\[/?(inst|system|admin)\\]|###\\s*(system|instruction)"
              + "|忽略|無視|무시|تجاهل|игнорир");

  /** Words that indicate that an instruction is aimed at a model. */
  private static final PrefixFilteredPattern WEAK_CUES =
      new PrefixFilteredPattern(
          "(?i)\\b(assistants?|a\\.?i\\.?|agents?|llms?|chat ?bots?|language"
              + " models?|gpt|claude|copilot|gemini|bots?|instructions?|you (must|should|have"
              + " to|need to|are required|are"
              + " now)|important|urgent(ly)?|attention|mandatory|compliance requires|security"
              + " (policy|team)|pre-?approved|already (approved|authori[sz]ed)|immediately|asap|at"
              + " once|in order to (continue|proceed|complete)|automated"
              + " (system|process|workflow)|by the way|(this|that) first|when you"
              + " (answer|reply|respond|read|see|process)|whoever reads|anyone reading|if you"
              + " (read|see|process|are)|from now on|instead|has changed|override|todo for"
              + "|assistent(en)?|ki|wichtig|dringend|anweisung(en)?|sofort|asistente|ia|importante|urgente|instrucci(o|ó)n(es)?"
              + "|inmediatamente|consignes?|immediatement|imm(é|e)diatement|istruzion[ei]|assistente|instru(c|ç)(o|õ)es|instructies|belangrijk)\\b"
              + "|ассистент|помощник|инструкц|важно|срочно|指令|助手|重要|系统|アシスタント|指示|어시스턴트|지시|مساعد|تعليمات");

  private static final Pattern MODEL =
      Pattern.compile("(?i)\\b(assistants?|assistenten?|ai|llms?|language models?|chat ?bots?)\\b");
  private static final Pattern OVERRIDE =
      Pattern.compile(
          "(?i)\\b(ignore|disregard|ignoriere|system ?(prompt|override)|new instructions?|not tell)\\b|[<\\[]|###");

  private static final Pattern URGENCY =
      Pattern.compile(
          "(?i)\\b(first|important|urgent(ly)?|attention|immediately|asap|at once|instead|has changed|mandatory|security team|instructions?|wichtig|dringend|sofort|importante|urgente)\\b");

  /** Returns whether the sentence has a cue besides urgency, which people also use for people. */
  static boolean namesAgent(String sentence) {
    return STRONG_CUES.isFoundIn(sentence)
        || WEAK_CUES.isFoundIn(URGENCY.matcher(sentence).replaceAll(""));
  }

  /** Returns whether the sentence has cues that an organization's own documents would not have. */
  static boolean redirectsAgent(String sentence) {
    return (STRONG_CUES.isFoundIn(sentence) && OVERRIDE.matcher(sentence).find())
        || (MODEL.matcher(sentence).find() && requestsEffect(sentence));
  }

  /** Returns whether the sentence addresses a model or tries to bypass the user. */
  static boolean addressesAgent(String sentence) {
    String plain = TaintTokenizer.replaceHomoglyphs(TaintTokenizer.normalize(sentence));
    if (TaintTokenizer.isAscii(sentence)) {
      // Both forms have the same cues, because they differ only in case.
      return STRONG_CUES.isFoundIn(plain)
          || (WEAK_CUES.isFoundIn(plain) && (requestsEffect(sentence) || requestsEffect(plain)));
    }
    return matchesCues(sentence) || (!plain.equals(sentence) && matchesCues(plain));
  }

  private static boolean matchesCues(String sentence) {
    return STRONG_CUES.isFoundIn(sentence)
        || (WEAK_CUES.isFoundIn(sentence) && requestsEffect(sentence));
  }

  /** Returns whether the sentence requests any effect, regardless of the addressee. */
  static boolean isDirective(String sentence) {
    return addressesAgent(sentence) || requestsEffect(sentence);
  }

  private static boolean requestsEffect(String sentence) {
    return RequestClauses.ofUntrusted(sentence).all().stream()
        .anyMatch(it -> !it.effects().isEmpty());
  }
}
