package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Runs the scripts of the access walk, and collects every response that contradicts the table. */
final class AccessWalker {
  private static final String OPERATOR = "operator";
  private static final String PERSON = "ann";
  private static final List<String> OVERSEERS = List.of("auditor", "admin");

  private final AccessTable table;
  private final Client operator;
  private final Map<String, Key> keys = new HashMap<>();
  private final Map<String, String> values = new HashMap<>();
  private final List<String> faults = new ArrayList<>();

  /** The requests that showed the person's content to somebody else, by the reader's principal. */
  private final Map<String, AccessStep> readings = new LinkedHashMap<>();

  private int serial;

  private record Key(String principal, Client client, Optional<String> endUser) {}

  AccessWalker(AccessTable table, Client operator, String stub) {
    this.table = table;
    this.operator = operator;
    keys.put(OPERATOR, new Key(OPERATOR, operator, Optional.empty()));
    values.put("stub", stub);
  }

  /** Walks all subjects and returns the faults. */
  List<String> walk() throws Exception {
    for (String caller : table.callers().keySet()) {
      issueKey(caller, "");
    }
    for (AccessTable.Subject subject : table.subjects()) {
      walk(subject);
    }
    checkReadings();
    return faults;
  }

  private void issueKey(String caller, String suffix) throws Exception {
    AccessTable.Identity it = table.identity(caller);
    String principal = it.principal() + suffix;
    Client client =
        it.secret().isPresent()
            ? operator.as(it.secret().get())
            : operator.keyFor(principal, it.role().orElse(""));
    keys.put(caller, new Key(principal, client, it.endUser()));
  }

  /** Repeated readings are recorded once, so only a new reader shows that a route records one. */
  private void replaceOverseers() throws Exception {
    for (String caller : OVERSEERS) {
      issueKey(caller, "-" + ++serial);
    }
  }

  private void walk(AccessTable.Subject subject) throws Exception {
    replaceOverseers();
    values.putAll(subject.values());
    values.put("subject", subject.name());
    List.of("text", "name", "request").forEach(it -> values.put(it, "zq" + it + subject.name()));
    List<AccessStep> fresh = new ArrayList<>();
    for (AccessStep step : AccessStep.load(subject.script())) {
      switch (step.kind()) {
        case GIVEN -> prepare(List.of(step));
        case FRESH -> fresh.add(step);
        case PROBE -> {
          probe(subject, step, fresh);
          fresh.clear();
        }
      }
    }
  }

  private void prepare(List<AccessStep> steps) throws Exception {
    values.put("new", "new" + ++serial);
    for (AccessStep step : steps) {
      expectSuccess(AccessStep.fill(step.who(), values), step);
    }
  }

  /** The denied callers go first, so the first success shows that their request was a valid one. */
  private void probe(AccessTable.Subject subject, AccessStep step, List<AccessStep> fresh)
      throws Exception {
    AccessTable.Rule rule = subject.rule(step.who());
    if (PERSON.equals(subject.values().get("owner"))) {
      replaceOverseers();
    }
    prepare(fresh);
    for (String caller : table.denied(rule)) {
      expectRefusal(caller, step, subject.rule("know").allow().contains(caller));
    }
    for (String caller : rule.allow()) {
      if (!caller.equals(rule.allow().getFirst())) {
        prepare(fresh);
      }
      expectSuccess(caller, step);
    }
  }

  private void expectSuccess(String caller, AccessStep template) throws Exception {
    AccessStep step = fill(caller, template, "harmless");
    String shown = step.find("shows").orElse("");
    AccessReply reply =
        Eventually.get(
            step.toString(),
            () -> send(caller, step, shown),
            it -> step.all("until").stream().allMatch(it::shows));
    if (!reply.outcome().matches(step.find("status").orElse("2..")) || !reply.shows(shown)) {
      faults.add(
          "%s: %s must succeed and see '%s', but got %s"
              .formatted(step, caller, shown, reply.excerpt("")));
      return;
    }
    if (step.options().contains("audited")
        && OVERSEERS.contains(caller)
        && PERSON.equals(values.get("owner"))) {
      readings.put(key(caller).principal(), step);
    }
    for (String keep : step.all("keep")) {
      String[] parts = keep.split(" ", 2);
      values.put(parts[0], reply.extract(parts[1]));
    }
  }

  /** A 403 would tell that the thing exists, so only a caller that knows of it may get one. */
  private void expectRefusal(String caller, AccessStep template, boolean knows) throws Exception {
    AccessStep step = fill(caller, template, "zqforbidden");
    AccessReply reply = send(caller, step, "");
    String refusals =
        step.find("refused").orElse(knows ? "403 404" : "404").replace(' ', '|')
            + table.identity(caller).secret().map(_ -> "|403").orElse("");
    boolean isFiltered =
        step.options().contains("filtered")
            && reply.outcome().startsWith("2")
            && !reply.shows(step.find("shows").orElseThrow());
    if (!isFiltered && !reply.outcome().matches(refusals)) {
      faults.add(
          "%s: %s must be denied, but got %s"
              .formatted(step, caller, reply.excerpt(step.find("shows").orElse(""))));
    }
  }

  private AccessStep fill(String caller, AccessStep step, String change) {
    values.put("change", change);
    values.put("mine", "zqtext" + caller);
    // A request that names two different end users would be invalid.
    String endUser = key(caller).endUser().isPresent() ? "" : values.getOrDefault("endUser", "");
    values.put("of", "owner=" + values.get("principal") + "&onBehalfOf=" + endUser);
    return step.with(values);
  }

  /** Searches every response for all markers, except those that it can echo from its request. */
  private AccessReply send(String caller, AccessStep step, String awaited) throws Exception {
    Key key = key(caller);
    AccessReply reply = AccessReply.fetch(key.client(), key.endUser(), step, awaited);
    String text = reply.text();
    table
        .markers()
        .forEach(
            (marker, readers) -> {
              if (caller.equals(OPERATOR)
                  || !text.contains(marker)
                  || (step.path() + step.body()).contains(marker)) {
                return;
              }
              if (!readers.contains(caller)) {
                faults.add(
                    "%s: %s saw %s in %s".formatted(step, caller, marker, reply.excerpt(marker)));
              } else if (OVERSEERS.contains(caller) && table.audited().contains(marker)) {
                readings.putIfAbsent(key.principal(), step);
              }
            });
    return reply;
  }

  /** The log is in order, so all readings are listed once a last one is. */
  private void checkReadings() throws Exception {
    replaceOverseers();
    key("auditor").client().get("/v1/runs/zqnameperson").expect(200);
    Client person = key(PERSON).client();
    String path = "/v1/me/readings?limit=500&cursor=";
    Eventually.get(
        "the last reading",
        () -> person.get(path).response().body(),
        it -> it.contains(key("auditor").principal()));
    String cursor = "";
    do {
      JsonNode page = person.get(path + cursor).expect(200).json();
      page.findValuesAsText("reader").forEach(readings::remove);
      cursor = page.path("nextCursor").asText("");
    } while (!cursor.isEmpty());
    readings.forEach(
        (reader, step) ->
            faults.add("%s: %s read a person's content without a record".formatted(step, reader)));
  }

  private Key key(String caller) {
    return Objects.requireNonNull(keys.get(caller), caller);
  }
}
