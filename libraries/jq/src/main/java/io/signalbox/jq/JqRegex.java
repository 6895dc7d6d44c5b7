package io.signalbox.jq;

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
record JqRegex(
    Regex regex, List<String> names, boolean global, boolean findLongest, boolean hasRepetition) {
  private static final int MAX_CACHED_PATTERNS = 1000;
  private static final int MAX_PATTERN_BYTES = 10_000;
  private static final Map<String, JqRegex> CACHE = new ConcurrentHashMap<>();

  static JqRegex of(JsonNode pattern, JsonNode flags) {
    if (!pattern.isTextual()) {
      throw JqValues.typeError(pattern, "cannot be matched, as it is not a string");
    }
    if (!flags.isTextual() && !flags.isNull()) {
      throw JqValues.typeError(flags, "is not a string");
    }
    String key = (flags.isNull() ? "" : flags.textValue()) + "/" + pattern.textValue();
    JqRegex cached = CACHE.get(key);
    if (cached == null) {
      cached = compile(pattern.textValue(), flags);
      if (CACHE.size() >= MAX_CACHED_PATTERNS) {
        CACHE.clear();
      }
      CACHE.put(key, cached);
    }
    return cached;
  }

  private static JqRegex compile(String pattern, JsonNode flags) {
    int options = Option.CAPTURE_GROUP;
    boolean global = false;
    for (char flag : (flags.isNull() ? "" : flags.textValue()).toCharArray()) {
      switch (flag) {
        case 'g' -> global = true;
        case 'i' -> options |= Option.IGNORECASE;
        case 'x' -> options |= Option.EXTEND;
        case 's' -> options |= Option.SINGLELINE;
        case 'p' -> options |= Option.MULTILINE | Option.SINGLELINE;
        case 'l' -> options |= Option.FIND_LONGEST;
        case 'n' -> options |= Option.FIND_NOT_EMPTY;
        default -> throw JqValues.typeError(flags, "is not a valid modifier string");
      }
    }
    byte[] bytes = pattern.getBytes(StandardCharsets.UTF_8);
    if (bytes.length > MAX_PATTERN_BYTES) {
      throw new JqErrorException(
          JqValues.text("a regular expression of more than " + MAX_PATTERN_BYTES + " bytes"));
    }
    try {
      Regex regex =
          new Regex(bytes, 0, bytes.length, options, UTF8Encoding.INSTANCE, Syntax.PerlNG);
      boolean hasRepetition = pattern.matches("(?s).*[*+{].*");
      return new JqRegex(regex, names(regex), global, Option.isFindLongest(options), hasRepetition);
    } catch (JOniException | JCodingsException | IndexOutOfBoundsException e) {
      throw new JqErrorException(
          pattern + " (at offset 0) is not a valid regex: " + e.getMessage());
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
