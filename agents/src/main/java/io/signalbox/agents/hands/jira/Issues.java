package io.signalbox.agents.hands.jira;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.hands.kit.Arguments;
import io.signalbox.agents.hands.kit.Done;
import io.signalbox.agents.hands.kit.Hand;
import io.signalbox.agents.hands.kit.Marker;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.web.Rest;
import io.signalbox.agents.hands.web.Segments;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.util.Optional;

/**
 * Creates issues. Jira cannot search by a property unless an app indexes it, so each issue also
 * gets a label if its project allows labels. A probe searches by label and then among the newest
 * unlabelled issues, and it trusts only the property.
 */
final class Issues implements Hand {
  private static final String ISSUE = "/rest/api/3/issue";
  private static final int CANDIDATES = 10;
  private static final int NEWEST = 50;

  private final Site site;

  Issues(Site site) {
    this.site = site;
  }

  @Override
  public Outcome send(Perform order) throws Setback {
    var marker = Marker.of(order);
    var given = new Arguments(order.arguments());
    var fields = fields(given, marker);
    var body = Json.object();
    body.set("fields", fields);
    var property = body.putArray("properties").addObject().put("key", Site.PROPERTY);
    property.putObject("value").put("key", marker.text());
    var rest = site.open(order);
    try {
      return told(rest.post(ISSUE, body));
    } catch (Setback e) {
      if (given.ifThere("labels").isPresent() || !refusesLabels(e)) {
        throw e;
      }
      fields.remove("labels");
      return told(rest.post(ISSUE, body));
    }
  }

  /** Jira rejects an issue that has a field which is not on the project's create screen. */
  private static boolean refusesLabels(Setback e) {
    return e.outcome() instanceof Outcome.Failed no
        && no.status() == 400
        && no.detail().contains("\"labels\"");
  }

  private static ObjectNode fields(Arguments given, Marker marker) {
    var fields = Json.object();
    given
        .ifThere("fields")
        .ifPresent(more -> more.properties().forEach(it -> fields.set(it.getKey(), it.getValue())));
    fields.putObject("project").put("key", given.text("project"));
    fields.putObject("issuetype").put("name", given.text("type"));
    fields.put("summary", given.text("summary"));
    given.ifThere("description").ifPresent(text -> fields.set("description", Document.of(text)));
    given.ifText("priority").ifPresent(name -> fields.putObject("priority").put("name", name));
    given.ifText("assignee").ifPresent(id -> fields.putObject("assignee").put("accountId", id));
    var labels = fields.putArray("labels");
    given.ifThere("labels").ifPresent(all -> all.forEach(labels::add));
    labels.add(marker.asLabel());
    return fields;
  }

  @Override
  public Outcome probe(Perform order) throws Setback {
    var rest = site.open(order);
    var marker = Marker.of(order);
    var found = search(rest, marker, "labels = \"" + marker.asLabel() + "\"", CANDIDATES);
    if (found.isEmpty()) {
      var project = new Arguments(order.arguments()).text("project");
      var newest = "project = \"" + project + "\" ORDER BY created DESC";
      found = search(rest, marker, newest, NEWEST);
    }
    if (found.isPresent()) {
      return told(found.get());
    }
    var shown = order.sentUntil().map(it -> it.plus(site.searchLag()));
    boolean sure =
        site.searchLag().isZero() || shown.filter(it -> it.isBefore(rest.talk().now())).isPresent();
    return sure
        ? Done.absent()
        : new Outcome.Unknown(
            "Jira's search does not show the issue, but its index may be out of date.");
  }

  private static Optional<JsonNode> search(Rest rest, Marker marker, String jql, int most)
      throws Setback {
    var query = Json.object().put("jql", jql).put("maxResults", most);
    query.putArray("fields").add("labels");
    for (var issue : rest.look("/rest/api/3/search/jql", query).path("issues")) {
      var labels = issue.at("/fields/labels");
      boolean candidate = labels.isEmpty() || labels.toString().contains(marker.asLabel());
      if (candidate && carries(rest, issue.path("id").asText(), marker)) {
        return Optional.of(issue);
      }
    }
    return Optional.empty();
  }

  private static boolean carries(Rest rest, String issue, Marker marker) throws Setback {
    try {
      var property =
          rest.get(Segments.path("rest", "api", "3", "issue", issue, "properties", Site.PROPERTY));
      return property.at("/value/key").asText().equals(marker.text());
    } catch (Setback e) {
      if (e.outcome() instanceof Outcome.Failed no && no.status() == 404) {
        return false;
      }
      throw e;
    }
  }

  private Outcome told(JsonNode issue) {
    var key = issue.path("key").asText();
    return Done.with(
        Json.object()
            .put("id", issue.path("id").asText())
            .put("key", key)
            .put("url", site.browse(key)));
  }
}
