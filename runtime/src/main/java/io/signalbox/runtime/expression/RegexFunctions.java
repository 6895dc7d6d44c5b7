package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.joni.Region;

/** The native regular expression functions. The others are defined in builtins.jq. */
final class RegexFunctions {
  static final Map<String, Native.Function> FUNCTIONS =
      Map.of(
          "_match_impl/3", (e, in, a) -> match(e, in, a[0], a[1], Values.holds(a[2])),
          "_splits/2", (e, in, a) -> splits(e, in, a[0], a[1]));

  static final Map<String, Custom.Maker> WITH_FILTERS = Map.of("_sub/3", RegexFunctions::sub);

  private RegexFunctions() {}

  private static Matches matches(Env env, JsonNode in, Regexes regex) {
    if (!in.isTextual()) {
      throw Values.bad(in, "cannot be matched, as it is not a string");
    }
    return new Matches(regex, in.textValue(), env.all.budget());
  }

  private static JsonNode match(
      Env env, JsonNode in, JsonNode pattern, JsonNode flags, boolean test) {
    Regexes regex = Regexes.of(pattern, flags);
    Matches matches = matches(env, in, regex);
    Region found = matches.next();
    if (test) {
      return Values.bool(found != null);
    }
    ArrayNode all = Values.list();
    while (found != null) {
      all.add(env.made(described(regex, matches, found)));
      found = regex.all() ? matches.next() : null;
    }
    return all;
  }

  private static ObjectNode described(Regexes regex, Matches matches, Region found) {
    ObjectNode match = group(matches, found, 0);
    ArrayNode captures = match.putArray("captures");
    for (int i = 1; i < found.getNumRegs(); i++) {
      String name = regex.names().get(i);
      captures.add(
          group(matches, found, i).set("name", name.isEmpty() ? Values.NULL : Values.text(name)));
    }
    return match;
  }

  private static ObjectNode group(Matches matches, Region found, int i) {
    int from = found.getBeg(i);
    ObjectNode group = Values.object();
    if (from < 0) {
      group.put("offset", -1).put("length", 0).putNull("string");
      return group;
    }
    String text = matches.text(from, found.getEnd(i));
    return group
        .put("offset", matches.codes(from))
        .put("length", Codes.length(text))
        .put("string", text);
  }

  private static JsonNode splits(Env env, JsonNode in, JsonNode pattern, JsonNode flags) {
    Matches matches = matches(env, in, Regexes.of(pattern, flags));
    ArrayNode parts = Values.list();
    int from = 0;
    for (Region found = matches.next(); found != null; found = matches.next()) {
      env.all.budget().requireList(parts.size());
      parts.add(matches.text(from, found.getBeg(0)));
      from = found.getEnd(0);
    }
    return parts.add(matches.text(from, matches.length()));
  }

  /**
   * Takes a pattern, a replacement and flags. The n-th result uses the n-th output of each
   * replacement.
   */
  private static Filter sub(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) ->
            a.get(2)
                .each(
                    env,
                    in,
                    flags ->
                        a.getFirst()
                            .each(
                                env,
                                in,
                                pattern -> {
                                  for (JsonNode each : sub(env, in, pattern, a.get(1), flags)) {
                                    out.put(each, Path.beside(at, in, each));
                                  }
                                })));
  }

  private static List<JsonNode> sub(
      Env env, JsonNode in, JsonNode pattern, Filter replacement, JsonNode flags) {
    Opaque.guard("sub", in);
    Regexes regex = Regexes.of(pattern, flags);
    Matches matches = matches(env, in, regex);
    List<StringBuilder> results = new ArrayList<>();
    int from = 0;
    for (Region found = matches.next(); found != null; found = matches.next()) {
      String gap = matches.text(from, found.getBeg(0));
      int[] number = new int[1];
      replacement.each(
          env,
          captures(regex, matches, found),
          text -> {
            if (!text.isTextual()) {
              throw Values.bad(Values.text(gap), text, "cannot be added");
            }
            if (number[0] == results.size()) {
              results.add(new StringBuilder());
            }
            StringBuilder result = results.get(number[0]++);
            result.append(gap).append(text.textValue());
            env.step();
            env.all.budget().requireText(result.length());
          });
      from = found.getEnd(0);
      if (!regex.all()) {
        break;
      }
    }
    String rest = matches.text(from, matches.length());
    return results.isEmpty()
        ? List.of(in)
        : results.stream().map(it -> env.made(Values.text(it + rest))).toList();
  }

  private static JsonNode captures(Regexes regex, Matches matches, Region found) {
    ObjectNode captures = Values.object();
    for (int i = 1; i < found.getNumRegs(); i++) {
      if (!regex.names().get(i).isEmpty()) {
        captures.set(regex.names().get(i), group(matches, found, i).get("string"));
      }
    }
    return captures;
  }
}
