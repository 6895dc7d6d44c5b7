package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jcodings.exception.JCodingsException;
import org.jcodings.specific.UTF8Encoding;
import org.joni.NameEntry;
import org.joni.Option;
import org.joni.Regex;
import org.joni.Syntax;
import org.joni.exception.JOniException;

/** A compiled regular expression in the Oniguruma syntax that jq uses. */
record Regexes(Regex regex, List<String> names, boolean all, boolean longest, boolean repeats) {
  private static final int CACHED = 1000;
  private static final int LONGEST = 10_000;
  private static final Map<String, Regexes> CACHE = new ConcurrentHashMap<>();

  static Regexes of(JsonNode pattern, JsonNode flags) {
    if (!pattern.isTextual()) {
      throw Values.bad(pattern, "cannot be matched, as it is not a string");
    }
    if (!flags.isTextual() && !flags.isNull()) {
      throw Values.bad(flags, "is not a string");
    }
    String key = (flags.isNull() ? "" : flags.textValue()) + "/" + pattern.textValue();
    Regexes known = CACHE.get(key);
    if (known == null) {
      known = compile(pattern.textValue(), flags);
      if (CACHE.size() >= CACHED) {
        CACHE.clear();
      }
      CACHE.put(key, known);
    }
    return known;
  }

  private static Regexes compile(String pattern, JsonNode flags) {
    int options = Option.CAPTURE_GROUP;
    boolean all = false;
    for (char flag : (flags.isNull() ? "" : flags.textValue()).toCharArray()) {
      switch (flag) {
        case 'g' -> all = true;
        case 'i' -> options |= Option.IGNORECASE;
        case 'x' -> options |= Option.EXTEND;
        case 's' -> options |= Option.SINGLELINE;
        case 'p' -> options |= Option.MULTILINE | Option.SINGLELINE;
        case 'l' -> options |= Option.FIND_LONGEST;
        case 'n' -> options |= Option.FIND_NOT_EMPTY;
        default -> throw Values.bad(flags, "is not a valid modifier string");
      }
    }
    byte[] bytes = pattern.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > LONGEST) {
      throw new Raised(Values.text("a regular expression of more than " + LONGEST + " bytes"));
    }
    try {
      Regex regex =
          new Regex(bytes, 0, bytes.length, options, UTF8Encoding.INSTANCE, Syntax.PerlNG);
      boolean repeats = pattern.matches("(?s).*[*+{].*");
      return new Regexes(regex, names(regex), all, Option.isFindLongest(options), repeats);
    } catch (JOniException | JCodingsException | IndexOutOfBoundsException e) {
      throw new Raised(pattern + " (at offset 0) is not a valid regex: " + e.getMessage());
    }
  }

  /** Returns the group names by group number. An unnamed group has an empty string. */
  private static List<String> names(Regex regex) {
    List<String> names = new ArrayList<>(Collections.nCopies(regex.numberOfCaptures() + 1, ""));
    Iterator<NameEntry> entries =
        regex.numberOfNames() == 0 ? Collections.emptyIterator() : regex.namedBackrefIterator();
    while (entries.hasNext()) {
      NameEntry entry = entries.next();
      int length = entry.nameEnd - entry.nameP;
      String name = new String(entry.name, entry.nameP, length, StandardCharsets.UTF_8);
      for (int group : entry.getBackRefs()) {
        names.set(group, name);
      }
    }
    return names;
  }
}
