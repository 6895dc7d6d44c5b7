package io.signalbox.agents.guard.watch;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.guard.DetectorRegistry;
import io.signalbox.agents.guard.Guard;
import io.signalbox.agents.guard.Judges;
import io.signalbox.agents.guard.Redaction;
import io.signalbox.agents.guard.Topics;
import io.signalbox.agents.guard.injection.Classifier;
import io.signalbox.agents.guard.injection.InjectionDetector;
import io.signalbox.agents.guard.injection.MiniLm;
import io.signalbox.agents.hands.egress.Egress;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.guard.Action;
import io.signalbox.protocol.guard.Finding;
import io.signalbox.protocol.guard.Guarded;
import io.signalbox.protocol.guard.Guarded.Verdict;
import io.signalbox.protocol.guard.Guards;
import io.signalbox.protocol.guard.Pseudonyms;
import io.signalbox.protocol.guard.Pseudonyms.Hidden;
import io.signalbox.protocol.guard.Stage;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evaluates guardrails on content and returns the content with sensitive values replaced by
 * pseudonyms. Methods block, so call them on a virtual thread.
 */
public final class Watch {
  private static final Logger LOG = LoggerFactory.getLogger(Watch.class);

  private final Guard guard;
  private final Pseudonyms pseudonyms;
  private final Duration patience;

  private Watch(Guard guard, Pseudonyms pseudonyms, Duration patience) {
    this.guard = guard;
    this.pseudonyms = pseudonyms;
    this.patience = patience;
  }

  /**
   * Creates an enforcer with the given settings.
   *
   * @param egress the egress rules for requests to external judges
   */
  public static Watch of(GuardSettings settings, Egress egress, Pseudonyms pseudonyms) {
    var embedder = new MiniLm(settings.remembered());
    var client = HttpClient.newBuilder().connectTimeout(settings.patience()).build();
    var detectors =
        DetectorRegistry.builtIn(
            new InjectionDetector(embedder, Classifier.trained()),
            new Topics(embedder),
            new Judges(client, egress, settings.credentials()),
            settings.region());
    return new Watch(
        new Guard(detectors, settings.mostCharacters(), settings.longest()),
        pseudonyms,
        settings.patience());
  }

  /** Returns the detectors that checks can name. */
  public DetectorRegistry detectors() {
    return guard.detectors();
  }

  /**
   * The result of inspecting content.
   *
   * @param content the content to pass on, if it passed
   * @param guarded the report for the run, or empty if there are no findings
   * @param why the reason, if the content did not pass
   */
  public record Seen(JsonNode content, Optional<Guarded> guarded, String why) {
    /** Returns whether the content may be passed on. */
    public boolean passed() {
      return guarded.map(it -> it.verdict() == Verdict.PASSED).orElse(true);
    }
  }

  /** Inspects the content and redacts it where a guardrail requires that. */
  public Seen look(RunId run, Stage stage, Guards guards, JsonNode content) {
    if (!guards.watch(stage)) {
      return new Seen(content, Optional.empty(), "");
    }
    long began = System.nanoTime();
    var looked = guard.look(stage, guards, content);
    JsonNode goesOn = content;
    if (looked.verdict() == Verdict.PASSED && !looked.cuts().isEmpty()) {
      try {
        var names = wait(pseudonyms.of(run, Redaction.values(content, looked.cuts())));
        goesOn = Redaction.apply(content, looked.cuts(), names);
      } catch (TimeoutException | ExecutionException e) {
        LOG.warn("Could not assign pseudonyms for run {}. The content is blocked.", run, e);
        return unhidden(content, guards, stage, micros(began));
      }
    }
    long took = micros(began);
    Meters.note(stage, looked.verdict(), took);
    return new Seen(goesOn, looked.told(guards.rules(), took), looked.why());
  }

  /** Blocks content that could not be redacted. */
  private static Seen unhidden(JsonNode content, Guards guards, Stage stage, long micros) {
    var finding =
        new Finding(
            guards.rules().getFirst().name(),
            "pseudonyms",
            "unavailable",
            stage,
            "",
            Action.BLOCK,
            Optional.empty());
    return new Seen(
        content,
        Optional.of(new Guarded(Verdict.BLOCKED, List.of(finding), List.of(), micros)),
        "The content could not be redacted because the pseudonym store did not respond.");
  }

  /**
   * Returns the content with the original values restored for the pseudonyms that the target tool
   * may see.
   */
  public JsonNode reveal(RunId run, Guards guards, JsonNode content) {
    String tool = guards.where().target();
    if (guards.rules().stream().allMatch(it -> it.reveal().isEmpty())) {
      return content;
    }
    var found = Redaction.pseudonyms(content);
    if (found.isEmpty()) {
      return content;
    }
    try {
      Map<String, String> values = new HashMap<>();
      wait(pseudonyms.behind(run, found))
          .forEach((name, hidden) -> ifRevealed(guards, tool, name, hidden, values));
      return Redaction.restore(content, values);
    } catch (TimeoutException | ExecutionException e) {
      LOG.warn("Could not resolve the pseudonyms of run {}. They are left in place.", run, e);
      return content;
    }
  }

  private static void ifRevealed(
      Guards guards, String tool, String name, Hidden hidden, Map<String, String> values) {
    if (guards.rules().stream()
        .flatMap(rule -> rule.reveal().stream())
        .anyMatch(it -> it.fits(tool, hidden.kind()))) {
      values.put(name, hidden.value());
    }
  }

  /**
   * Inspects an error message, which also comes from outside, and returns the text that may be
   * reported.
   */
  public String words(RunId run, Guards guards, String text) {
    var seen = look(run, Stage.RESULT, guards, TextNode.valueOf(text));
    return seen.passed() ? seen.content().asText() : "withheld, " + seen.why();
  }

  private <T> T wait(CompletionStage<T> stage) throws TimeoutException, ExecutionException {
    try {
      return stage.toCompletableFuture().get(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TimeoutException("interrupted");
    }
  }

  private static long micros(long began) {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - began);
  }
}
