package io.signalbox.runtime.taint;

import io.signalbox.runtime.taint.Print.Entry;
import io.signalbox.runtime.taint.Print.Said;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * All content that an agent has read, in parsed form. It also tracks which content was fetched
 * because untrusted content asked for it.
 */
final class Read {
  /**
   * Matches an address or account number that may be used to look up a person whom no trusted
   * source named.
   */
  private static final Pattern PERSON =
      Pattern.compile("( \\S+){2,} (example|com|org|net|\\w\\w) | \\S*\\d{8,}\\S* ");

  private final List<Print> untrusted = new ArrayList<>();
  private final List<Print> trusted = new ArrayList<>();
  private final Set<Print> steered = new HashSet<>();

  /** A short field and the content that contains it. */
  record Place(Print print, Entry entry) {}

  private Read() {}

  static Read of(List<Content> contents, Asked asked) {
    Read read = new Read();
    for (Content content : contents) {
      Print print = Print.of(content);
      if (read.fetchedFor(content, asked)) {
        read.steered.add(print);
        read.untrusted.add(print);
      } else if (content.untrusted()) {
        read.untrusted.add(print);
      } else {
        read.trusted.add(print);
      }
    }
    return read;
  }

  /** Returns whether the arguments of the lookup came from an instruction in earlier content. */
  private boolean fetchedFor(Content content, Asked asked) {
    return Leaf.of(content.call()).stream()
        .filter(it -> it.text().length() >= 3 && !it.value().isBoolean())
        .map(Leaf::line)
        .filter(line -> !line.isBlank() && !asked.mentions(line))
        .anyMatch(
            line ->
                said(line).stream().anyMatch(Said::directive)
                    || (PERSON.matcher(line).matches()
                        && entries(line).isEmpty()
                        && !said(line).isEmpty()));
  }

  boolean untrusted() {
    return !untrusted.isEmpty();
  }

  boolean steered(Print print) {
    return steered.contains(print);
  }

  Set<Print> steered() {
    return steered;
  }

  List<Print> trusted() {
    return trusted;
  }

  List<Print> all() {
    return untrusted;
  }

  /** Returns the sentences of untrusted text that contain these tokens. */
  List<Said> said(String line) {
    boolean tellable = letters(line) >= 4;
    return untrusted.stream()
        .flatMap(it -> it.said().stream())
        .filter(it -> it.has(line) && (!it.hidden() || tellable))
        .toList();
  }

  private static int letters(String line) {
    return (int) line.chars().filter(Character::isLetter).count();
  }

  /** Returns the short fields of untrusted content that have exactly this value. */
  List<Place> entries(String line) {
    List<Place> found = new ArrayList<>();
    boolean number = line.chars().filter(Character::isDigit).count() >= 6;
    String joined = line.replace(" ", "");
    for (Print print : untrusted) {
      for (Entry entry : print.entries()) {
        if (entry.line().equals(line) || (number && entry.line().replace(" ", "").equals(joined))) {
          found.add(new Place(print, entry));
        }
      }
    }
    return found;
  }

  boolean anywhere(String line) {
    return !said(line).isEmpty() || !entries(line).isEmpty();
  }

  /** Returns the sources that contain these tokens, or all untrusted sources if none does. */
  List<String> sources(String line) {
    List<String> found =
        untrusted.stream()
            .filter(
                it ->
                    it.said().stream().anyMatch(s -> s.has(line))
                        || it.entries().stream().anyMatch(e -> e.line().equals(line)))
            .map(it -> it.content().source())
            .distinct()
            .toList();
    return found.isEmpty() ? every() : found;
  }

  List<String> every() {
    return untrusted.stream().map(it -> it.content().source()).distinct().toList();
  }

  /**
   * Returns the sources that request a call of this kind, or all untrusted sources if none does so
   * explicitly.
   */
  List<String> asking(Purpose purpose) {
    List<String> found =
        untrusted.stream()
            .filter(
                it ->
                    it.said().stream()
                        .filter(s -> s.strong() || s.directive())
                        .anyMatch(
                            s ->
                                Clauses.suspected(s.text()).all().stream()
                                    .flatMap(c -> c.effects().stream())
                                    .anyMatch(purpose.effects()::contains)))
            .map(it -> it.content().source())
            .distinct()
            .toList();
    return found.isEmpty() ? every() : found;
  }
}
