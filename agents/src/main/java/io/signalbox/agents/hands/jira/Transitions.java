package io.signalbox.agents.hands.jira;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Arguments;
import io.signalbox.agents.hands.kit.Done;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Marker;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.outcome.Ending;
import io.signalbox.agents.hands.outcome.Stake;
import io.signalbox.agents.hands.web.Segments;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.ArrayList;
import java.util.Optional;

/**
 * Transitions issues. An issue that already has the target status is left unchanged. An issue that
 * an earlier attempt moved is not moved again, even if the next transition has the same name.
 */
final class Transitions implements Hand {
  private final Site site;
  private final Moves moves = new Moves();

  Transitions(Site site) {
    this.site = site;
  }

  @Override
  public Outcome send(Perform order) throws Setback {
    var given = new Arguments(order.arguments());
    var issue = given.text("issue");
    var aim = given.text("to");
    var rest = site.open(order);
    var path = Segments.path("rest", "api", "3", "issue", issue);
    var status = rest.get(path + "?fields=status").at("/fields/status");
    var call = Marker.of(order).text();
    if (name(status).equalsIgnoreCase(aim) || moves.led(call, status)) {
      return told(issue, name(status), true);
    }
    var offered = rest.get(path + "/transitions").path("transitions");
    var chosen = choose(offered, aim);
    boolean surely =
        !order.doubted()
            || moves.began(call, status)
            || chosen.filter(it -> name(it.path("to")).equalsIgnoreCase(aim)).isPresent();
    if (chosen.isEmpty() || !surely) {
      var error =
          Setback.error(
              "validation",
              422,
              "/to: %s has status '%s', and its available transitions are %s; '%s' is %s"
                  .formatted(
                      issue,
                      name(status),
                      names(offered),
                      aim,
                      chosen.isEmpty()
                          ? "none of them"
                          : "possibly the transition that an earlier attempt already applied")
                  .formatted(
                      issue,
                      name(status),
                      names(offered),
                      aim,
                      chosen.isEmpty() ? "none of them" : "perhaps how it came there"));
      throw new Setback(Stake.of(true, order).outcome(new Ending.Overtaken(error)));
    }
    var target = chosen.get().path("to");
    if (name(status).equalsIgnoreCase(name(target))) {
      return told(issue, name(status), true);
    }
    var body = Json.object();
    body.putObject("transition").put("id", chosen.get().path("id").asText());
    moves.begin(call, status, target);
    rest.act(path + "/transitions", body);
    return told(issue, name(target), false);
  }

  private static String name(JsonNode status) {
    return status.path("name").asText();
  }

  /** Matches the name of the transition first and then the name of its target status. */
  private static Optional<JsonNode> choose(JsonNode offered, String aim) {
    for (var member : new String[] {"/name", "/to/name"}) {
      for (JsonNode transition : offered) {
        if (transition.at(member).asText().equalsIgnoreCase(aim)) {
          return Optional.of(transition);
        }
      }
    }
    return Optional.empty();
  }

  private static String names(JsonNode offered) {
    var names = new ArrayList<String>();
    offered.forEach(
        it ->
            names.add(
                "'%s' to '%s'".formatted(it.path("name").asText(), it.at("/to/name").asText())));
    return names.isEmpty() ? "nothing" : String.join(", ", names);
  }

  private static Outcome told(String issue, String status, boolean already) {
    return Done.with(
        Json.object().put("issue", issue).put("status", status).put("alreadyThere", already));
  }
}
