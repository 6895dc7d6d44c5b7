package io.signalbox.bench.partitions;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.partitions.History.Effect;
import io.signalbox.bench.partitions.History.Entity;
import io.signalbox.bench.partitions.History.Row;
import io.signalbox.bench.partitions.History.Told;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.runtime.view.ChainCheck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Finds every guarantee that a recorded history violates. It uses nothing but the history. */
final class Checker {
  private final History history;
  private final Map<String, Life> lives = new HashMap<>();
  private final List<Breach> breaches = new ArrayList<>();

  /** A violated guarantee. */
  record Breach(String rule, String subject, String why) {
    String text() {
      return rule + ": " + subject + " " + why;
    }
  }

  private Checker(History history) {
    this.history = history;
    history.journal().stream()
        .filter(Life::isRun)
        .map(Life::of)
        .forEach(life -> lives.put(life.run(), life));
  }

  static List<Breach> breaches(History history) {
    Checker checker = new Checker(history);
    history.journal().forEach(checker::linear);
    checker.starts();
    checker.ends();
    checker.events();
    checker.lives.values().forEach(checker::calls);
    checker.effects();
    return checker.breaches;
  }

  private void breach(String rule, String subject, String why) {
    breaches.add(new Breach(rule, subject, why));
  }

  /**
   * Checks that rows have no gaps, that each is chained to the previous one, and that there is one
   * writer at a time.
   */
  private void linear(Entity entity) {
    List<ChainCheck.Row> rows =
        entity.rows().stream().map(row -> new ChainCheck.Row(row.seq(), row.bytes())).toList();
    if (ChainCheck.check(rows, Optional.empty()) instanceof ChainCheck.Result.Broken broken) {
      breach("chain", entity.id(), "row " + broken.sequenceNumber() + ": " + broken.why());
    }
    Set<String> gone = new HashSet<>();
    String writer = "";
    for (Row row : entity.rows()) {
      if (!row.writer().equals(writer)) {
        gone.add(writer);
        writer = row.writer();
        if (gone.contains(writer)) {
          breach("one writer", entity.id(), "row " + row.seq() + " is of a writer that had gone");
        }
      }
    }
  }

  private void starts() {
    Map<String, Long> named =
        lives.values().stream().collect(groupingBy(Life::request, counting()));
    named.forEach(
        (request, runs) -> {
          if (!request.isEmpty() && runs > 1) {
            breach("started once", request, "is " + runs + " runs");
          }
        });
    for (Told told : history.told()) {
      Life life = lives.get(told.run());
      if (life == null) {
        breach("nothing lost", told.run(), "is in no journal, but a client was told " + told);
      } else if (told instanceof Told.Shown(var run, var status)) {
        if (status.equals("404")) {
          breach("nothing lost", run, "was said not to exist");
        } else if (status.equals("completed") && life.facts("runCompleted").findAny().isEmpty()) {
          breach("told the truth", run, "was shown completed and is not");
        }
      }
    }
  }

  private void ends() {
    for (Life life : lives.values()) {
      if (!life.status().equals("completed")) {
        breach("all end well", life.run(), "is " + life.status());
      }
    }
  }

  private void events() {
    for (Life life : lives.values()) {
      life.facts("eventReceived")
          .collect(groupingBy(fact -> fact.at("/event/id").asText(), counting()))
          .forEach(
              (event, times) -> {
                if (times > 1) {
                  breach("events once", life.run(), "took event " + event + " " + times + " times");
                }
              });
    }
    for (Told told : history.told()) {
      if (told instanceof Told.Taken(var run, var event)
          && lives.containsKey(run)
          && lives
              .get(run)
              .facts("eventReceived")
              .noneMatch(fact -> fact.at("/event/id").asText().equals(event))) {
        breach("no event lost", run, "never got the acknowledged event " + event);
      }
    }
  }

  /** Checks that a call is settled once and is sent again only while its outcome is unknown. */
  private void calls(Life life) {
    Map<String, String> phases = new HashMap<>();
    for (JsonNode fact : life.facts()) {
      String key = fact.path("key").asText();
      String before = phases.getOrDefault(key, "");
      String kind = fact.path("fact").asText();
      switch (kind) {
        case "callDispatched" -> {
          if (before.equals("callSettled")
              || (before.equals("callDispatched") && !wasNotSentBefore(fact))) {
            breach("no blind repeat", key, "was sent again after " + before);
          }
          phases.put(key, kind);
        }
        case "callUnknown", "callProbed", "callResolved", "callHeld" -> phases.put(key, kind);
        case "callSettled" -> {
          if (before.equals(kind)) {
            breach("settled once", key, "was settled twice");
          }
          phases.put(key, kind);
        }
        default -> {}
      }
    }
  }

  /**
   * Checks that the external effects match the journal and occurred no more often than they were
   * sent.
   */
  private void effects() {
    Map<String, List<Effect>> byKey = history.effects().stream().collect(groupingBy(Effect::key));
    byKey.forEach(
        (key, effects) -> {
          Life life = lives.get(effects.getFirst().run());
          List<JsonNode> call = life == null ? List.of() : life.call(key);
          long sent =
              call.stream()
                  .filter(fact -> Life.is(fact, "callDispatched") && !wasNotSentBefore(fact))
                  .count();
          if (sent == 0) {
            breach("journal before effect", key, "took effect and is in no journal");
          } else if (effects.size() > sent) {
            breach(
                "no effect twice", key, "took effect " + effects.size() + " times, sent " + sent);
          }
          if (call.stream().anyMatch(Checker::failedForCertain)
              && call.stream().noneMatch(Checker::lookedFor)) {
            breach("failed means nothing happened", key, "took effect");
          }
        });
    for (Life life : lives.values()) {
      Set<String> done = new HashSet<>();
      life.facts("callSettled")
          .filter(fact -> fact.at("/outcome/outcome").asText().equals("succeeded"))
          .forEach(
              fact -> {
                String key = fact.path("key").asText();
                if (!byKey.containsKey(key)) {
                  breach(
                      "done means it happened",
                      key,
                      "took no effect, settled by " + fact.path("settledBy").asText());
                }
                if (!done.add(fact.path("task").asText())) {
                  breach("no settled step again", key, "was done before");
                }
              });
    }
  }

  /**
   * Returns whether the journal states that the previous attempt never left the gateway and
   * therefore had no effect.
   */
  private static boolean wasNotSentBefore(JsonNode dispatched) {
    return LegacyErrorPhrases.isLeaseExpiry(
        Optional.ofNullable(dispatched.path("code").textValue()), dispatched.path("why").asText());
  }

  /**
   * A person checked and found no effect, but a request that was still in flight may have arrived
   * later.
   */
  private static boolean lookedFor(JsonNode fact) {
    return Life.is(fact, "callResolved");
  }

  private static boolean failedForCertain(JsonNode fact) {
    return Life.is(fact, "callSettled") && fact.at("/outcome/outcome").asText().equals("failed");
  }
}
