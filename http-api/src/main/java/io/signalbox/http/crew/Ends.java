package io.signalbox.http.crew;

import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Compiles a crew's termination conditions, and their combinations with {@code any}, {@code all}
 * and {@code not}, to jq over {@code $context}.
 */
final class Ends {
  private static final int DEEPEST = 8;
  static final int MOST_TURNS = 4_000;
  final List<String> texts = new ArrayList<>();
  final List<String> handoffs = new ArrayList<>();
  Optional<Fields> finish = Optional.empty();
  int messages;
  private final List<String> ways = new ArrayList<>();
  private final List<String> reasons = new ArrayList<>();

  /** Adds a termination condition and the name under which the result reports it. */
  void also(String name, String jq) {
    ways.add(named(name, jq));
  }

  void until(Fields condition) {
    ways.add(read(condition, 0));
  }

  String over() {
    return String.join(" or ", ways);
  }

  /** Returns a jq expression that yields the names of the conditions that hold. */
  String reasons() {
    return String.join(", ", reasons);
  }

  private String named(String name, String jq) {
    reasons.add("(select(%s) | \"%s\")".formatted(jq, name));
    return jq;
  }

  private String read(Fields it, int depth) {
    if (depth > DEEPEST) {
      it.faultAt("", "conditions are nested deeper than " + DEEPEST);
      return "false";
    }
    List<String> found = new ArrayList<>();
    for (String group : List.of("any", "all")) {
      List<String> each = it.each(group).stream().map(inner -> read(inner, depth + 1)).toList();
      if (!each.isEmpty()) {
        found.add("(" + String.join(group.equals("any") ? " or " : " and ", each) + ")");
      }
    }
    it.object("not").ifPresent(_ -> found.add("(" + read(it.inside("not"), depth + 1) + " | not)"));
    it.any("messages")
        .ifPresent(
            _ -> {
              int most = it.integer("messages", 1, 1, MOST_TURNS);
              messages = Math.max(messages, most);
              found.add(named("messages", "$context.messages >= " + most));
            });
    it.any("tokens")
        .ifPresent(
            _ ->
                found.add(
                    named(
                        "tokens",
                        "$context.tokens >= " + it.integer("tokens", 1, 1, Integer.MAX_VALUE))));
    it.number("budget", 0, 1e9)
        .ifPresent(dollars -> found.add(named("budget", "$context.money >= " + dollars)));
    it.duration("time")
        .ifPresent(
            time ->
                found.add(
                    named(
                        "time",
                        "now - $context.began >= "
                            + (time.toSeconds() + time.toMillisPart() / 1e3))));
    it.text("text")
        .ifPresent(
            text -> {
              texts.add(text);
              found.add(named("text", "any($context.mentions[]; . == " + Json.tree(text) + ")"));
            });
    it.matching("handoff", Names.FORM, Names.RULE)
        .ifPresent(
            to -> {
              handoffs.add(to);
              found.add(named("handoff", "$context.last.handoff.to == " + Json.tree(to)));
            });
    it.text("expression")
        .ifPresent(
            jq -> found.add(named("expression", "($context | " + Parts.bare(jq) + ") == true")));
    it.object("finish")
        .ifPresent(
            _ -> {
              finish.ifPresent(_ -> it.fault("finish", "may appear only once in a crew"));
              finish = Optional.of(it.inside("finish"));
              found.add(named("finish", "$context.finished == true"));
            });
    if (found.size() != 1) {
      it.faultAt(
          "",
          "must have exactly one of messages, text, tokens, time, handoff, budget, expression,"
              + " finish, any, all and not");
      return "false";
    }
    return found.getFirst();
  }
}
