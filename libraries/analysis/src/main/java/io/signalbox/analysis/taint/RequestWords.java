package io.signalbox.analysis.taint;

import java.util.Set;

/**
 * The kinds of words by which a request is read, apart from the verbs and topics of the lexicon.
 */
final class RequestWords {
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
