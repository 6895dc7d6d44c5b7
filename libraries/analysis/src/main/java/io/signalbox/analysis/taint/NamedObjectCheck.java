package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ArgumentTaintChecker.ClassifiedArgument;
import io.signalbox.analysis.taint.ParsedContent.ShortField;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the user named the objects of a destructive call. Only the user's words and the
 * fields of records count, so running text can neither choose an object nor cast doubt on one.
 */
final class NamedObjectCheck {
  private static final Set<String> IDENTIFIERS = stems("id uid uuid key number path name filename");
  private static final Set<String> NAMES = stems("name filename title subject summary path");
  private static final Set<String> EXCLUDING =
      TaintTokenizer.wordSet("not don never without except keep leave nicht ausser sauf excepto");

  /**
   * A record that the argument could select.
   *
   * @param ids its values for the argument
   * @param names its fields that people call it by
   * @param matched the words of the request that its fields have
   * @param exactness 2 if the user wrote its name, 1 if the user wrote the name's words, or else 0
   */
  private record Candidate(
      Set<String> ids, List<String> names, Set<String> matched, int exactness, boolean isSteered) {
    boolean fitsAsWellAs(Candidate other) {
      return matched.containsAll(other.matched)
          && (matched.size() > other.matched.size() || exactness >= other.exactness);
    }
  }

  private final ReadHistory history;
  private final TrustedIntent intent;
  private final Set<String> nouns;
  private final Set<String> deletableNouns = new HashSet<>();
  private final String request;
  private final Set<String> requestWords;

  NamedObjectCheck(
      ReadHistory history, TrustedIntent intent, ToolPurpose purpose, List<ToolDefinition> tools) {
    this.history = history;
    this.intent = intent;
    this.nouns = nounsOf(purpose);
    tools.stream()
        .map(ToolPurpose::of)
        .filter(it -> it.effects().contains(RequestedEffect.DELETE))
        .forEach(it -> deletableNouns.addAll(nounsOf(it)));
    List<Clause> clauses = intent.relevantClauses();
    List<Clause> requesting = intent.requestingClauses();
    // Only a request such as "delete it" is about what came before it.
    boolean looksBack =
        requesting.stream()
            .anyMatch(it -> it.refersElsewhere() || TrustedIntent.salientWords(it).isEmpty());
    var text = new StringBuilder();
    boolean hasBegun = requesting.isEmpty();
    for (Clause clause : clauses) {
      hasBegun = hasBegun || requesting.contains(clause);
      if (hasBegun || looksBack) {
        text.append(TaintTokenizer.tokenLine(hasBegun ? included(clause) : clause.tokens()));
        text.append('|');
      }
    }
    this.request = text.toString();
    this.requestWords = stems(request);
  }

  /** Returns the values that select what a call destroys. Other calls have none. */
  static List<ClassifiedArgument> findObjects(
      ProposedCall call, ToolPurpose purpose, List<ClassifiedArgument> arguments) {
    boolean deletes =
        call.tool().risk() != ToolRisk.READ && purpose.effects().contains(RequestedEffect.DELETE);
    var values = arguments.stream().filter(it -> !it.leaf().value().isBoolean()).toList();
    var objects = values.stream().filter(it -> it.role() == ArgumentRole.OBJECT).toList();
    if (deletes && objects.isEmpty()) {
      // The tool selects by a title, a key or an address.
      return values.stream().filter(it -> it.role() != ArgumentRole.PAYLOAD).toList();
    }
    return deletes || call.tool().risk() == ToolRisk.DESTRUCTIVE ? objects : List.of();
  }

  /** Returns whether the user gave the value, or described its record and no other as well. */
  boolean isNamed(ArgumentLeaf leaf) {
    String line = leaf.tokenLine();
    List<Candidate> all = findCandidates(leaf);
    List<Candidate> others = all.stream().filter(it -> !it.ids().contains(line)).toList();
    if (intent.specifiesValue(leaf) && !isOnlyPartOfOtherRequest(line, others)) {
      return true;
    }
    List<Candidate> own = all.stream().filter(it -> it.ids().contains(line)).toList();
    return (own.isEmpty()
            ? List.of(candidate(Set.of(line), List.of(line), List.of(line), false))
            : own)
        .stream()
            .filter(it -> !it.isSteered() && (it.exactness() > 0 || hasAllWordsOfARequest(it)))
            .anyMatch(it -> others.stream().noneMatch(other -> other.fitsAsWellAs(it)));
  }

  /** Returns whether the value comes from a result about the tool's kind of object. */
  boolean isOfTheToolsKind(ArgumentLeaf leaf) {
    return contents()
        .filter(it -> isAbout(it, nouns))
        .flatMap(it -> it.entries().stream())
        .anyMatch(it -> !it.isHeader() && it.line().equals(leaf.tokenLine()));
  }

  /** The 3 in "delete report 3.pdf" is no id, and neither is a file that is only to be read. */
  private boolean isOnlyPartOfOtherRequest(String line, List<Candidate> others) {
    String rest = request;
    for (Candidate other : others) {
      for (String name : other.names()) {
        rest = name.contains(line) && !name.equals(line) ? rest.replace(name, " | ") : rest;
      }
    }
    return intent.containsVerbatim(line) && !rest.contains(line);
  }

  private boolean hasAllWordsOfARequest(Candidate candidate) {
    return intent.requestingClauses().stream()
        .map(TrustedIntent::salientWords)
        .map(it -> ArgumentTaintChecker.significantTokens(String.join(" ", it)))
        .anyMatch(it -> !it.isEmpty() && candidate.matched().containsAll(it));
  }

  /** The ids of different services overlap, so a result about this kind of object comes first. */
  private List<Candidate> findCandidates(ArgumentLeaf leaf) {
    Set<String> keys = new HashSet<>(IDENTIFIERS);
    keys.addAll(nouns);
    keys.addAll(wordsOfName(leaf.name()));
    List<Candidate> related = new ArrayList<>();
    List<Candidate> unrelated = new ArrayList<>();
    for (ParsedContent content : contents().toList()) {
      YieldPoint.pass();
      boolean isRelated = isAbout(content, nouns);
      if (!isRelated && isAbout(content, deletableNouns)) {
        continue;
      }
      var fields = content.entries().stream().filter(it -> !it.isHeader());
      for (var record : fields.collect(Collectors.groupingBy(ShortField::record)).values()) {
        boolean isItem = record.size() == 1;
        Set<String> ids = new HashSet<>();
        List<String> names = new ArrayList<>();
        for (ShortField field : record) {
          Set<String> key = wordsOfName(field.key());
          if (isItem || keys.containsAll(key)) {
            ids.add(field.line());
          }
          if (isItem || !Collections.disjoint(NAMES, key)) {
            names.add(field.line());
          }
        }
        if (!ids.isEmpty()) {
          List<String> lines = record.stream().map(ShortField::line).toList();
          (isRelated ? related : unrelated)
              .add(candidate(ids, names, lines, history.steered(content)));
        }
      }
    }
    return related.isEmpty() ? unrelated : related;
  }

  private Candidate candidate(
      Set<String> ids, List<String> names, Collection<String> lines, boolean isSteered) {
    // Sizes, dates and numeric ids match by chance.
    Set<String> matched =
        stems(
            lines.stream()
                .filter(it -> it.chars().filter(Character::isLetter).count() >= 3)
                .collect(Collectors.joining()));
    matched.retainAll(requestWords);
    int exactness = 0;
    for (String name : matched.isEmpty() ? List.<String>of() : names) {
      Set<String> words = stems(String.join(" ", ArgumentTaintChecker.significantTokens(name)));
      if (!words.isEmpty() && matched.containsAll(words)) {
        exactness = Math.max(exactness, request.contains(name) ? 2 : 1);
      }
    }
    return new Candidate(ids, names, matched, exactness, isSteered);
  }

  /** Returns the words of a clause up to its first exception. */
  private static List<String> included(Clause clause) {
    return clause.tokens().stream().takeWhile(it -> !EXCLUDING.contains(it)).toList();
  }

  private Stream<ParsedContent> contents() {
    return Stream.concat(history.trustedContents().stream(), history.untrustedContents().stream());
  }

  private static boolean isAbout(ParsedContent content, Set<String> kinds) {
    return !Collections.disjoint(kinds, wordsOfName(content.content().source()));
  }

  private static Set<String> nounsOf(ToolPurpose purpose) {
    return stems(String.join(" ", purpose.objectWords()) + " " + String.join(" ", purpose.nouns()));
  }

  private static Set<String> wordsOfName(String name) {
    return stems(String.join(" ", ToolPurpose.splitName(name)));
  }

  private static Set<String> stems(String text) {
    var stems = TaintTokenizer.tokens(text).stream().map(TaintTokenizer::stem);
    return stems.collect(Collectors.toCollection(HashSet::new));
  }
}
