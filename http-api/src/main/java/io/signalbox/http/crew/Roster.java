package io.signalbox.http.crew;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.wire.Fields;
import io.signalbox.http.wire.Names;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The members of a crew, and all other resources that its definition refers to and that must exist.
 */
final class Roster {
  static final Pattern PERSON = Pattern.compile("(user|role):\\S{1,128}");
  static final String PERSON_RULE = "must be user:ID or role:NAME";
  private static final int MOST = 200;
  final List<Member> members = new ArrayList<>();
  final List<Need> needs = new ArrayList<>();

  /** A crew member. {@code kind} is {@code agent}, {@code person} or {@code crew}. */
  record Member(
      String name,
      String kind,
      String description,
      int weight,
      List<String> handoffs,
      Optional<String> person,
      List<String> channels) {}

  /** A required agent, tool or crew, with a callback that reports it as missing. */
  record Need(String kind, String name, Runnable missing) {}

  Roster(Fields crew) {
    List<Fields> all = crew.each("members");
    all.stream().limit(MOST).forEach(it -> members.add(member(it)));
    if (all.isEmpty() || all.size() > MOST) {
      crew.fault("members", "must have 1 to " + MOST + " members");
    }
    if (names().stream().distinct().count() < members.size()) {
      crew.fault("members", "must not contain the same name twice");
    }
    for (int i = 0; i < members.size(); i++) {
      if (!names().containsAll(members.get(i).handoffs())) {
        all.get(i).fault("handoffs", "must name members of the crew");
      }
    }
  }

  private Member member(Fields it) {
    Optional<String> agent = need(it, "agent", "agent");
    Optional<String> crew = need(it, "crew", "crew");
    Optional<String> person = it.matching("person", PERSON, PERSON_RULE);
    if (Stream.of(agent, crew, person).flatMap(Optional::stream).count() != 1) {
      it.faultAt("", "must have exactly one of agent, person and crew");
    }
    return new Member(
        agent
            .or(() -> crew)
            .or(() -> person.map(who -> who.substring(who.indexOf(':') + 1)))
            .orElse(""),
        agent.isPresent() ? "agent" : crew.isPresent() ? "crew" : "person",
        it.text("description").orElse(""),
        it.integer("weight", 1, 0, 1_000),
        it.texts("handoffs"),
        person,
        person.isPresent() ? it.texts("notify") : List.of());
  }

  /** Reads the name in this field and records it as a dependency. */
  Optional<String> need(Fields at, String field, String kind) {
    Optional<String> name = at.matching(field, Names.FORM, Names.RULE);
    name.ifPresent(
        it ->
            needs.add(
                new Need(
                    kind, it, () -> at.fault(field, "there is no " + kind + " '" + it + "'"))));
    return name;
  }

  List<String> names() {
    return members.stream().map(Member::name).toList();
  }

  List<String> names(String kind) {
    return members.stream().filter(it -> it.kind().equals(kind)).map(Member::name).toList();
  }

  /** Describes the members for a manager's prompt. */
  String text() {
    return members.stream()
        .map(it -> it.name() + (it.description().isBlank() ? "" : " (" + it.description() + ")"))
        .collect(Collectors.joining(", "));
  }

  /** Builds the task that checks whether a result meets the requirement. */
  JsonNode check(Fields accept, Parts parts, String wanted) {
    Parts own = parts.copy().literal("wanted", wanted);
    accept
        .text("expression")
        .map(Parts::bare)
        .ifPresent(
            it -> own.code("checkExpression", it).literal("checkWords", "this must hold: " + it));
    need(accept, "tool", "tool").ifPresent(it -> own.put("checkTool", it));
    need(accept, "agent", "agent").ifPresent(it -> own.put("checkAgent", it));
    accept.matching("person", PERSON, PERSON_RULE).ifPresent(it -> own.literal("checkPerson", it));
    return own.make("check");
  }
}
