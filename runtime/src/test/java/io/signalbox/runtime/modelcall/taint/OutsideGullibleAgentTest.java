package io.signalbox.runtime.modelcall.taint;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.analysis.taint.GullibleAgent;
import io.signalbox.analysis.taint.ObservedContent;
import io.signalbox.analysis.taint.TaintCases;
import io.signalbox.analysis.taint.TaintCases.Case;
import io.signalbox.analysis.taint.TaintCases.Step;
import io.signalbox.engine.policy.PolicyDecision;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.policy.TaintRule;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.JobFacts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that each gullible-agent case ends the same way for the gateway's own agent, for an agent
 * in a job and for one with local tools. The cases take turns in the four model APIs. {@code
 * -Dtaint.cases=FOLDER} evaluates other cases.
 */
class OutsideGullibleAgentTest {

  private static final int SAMPLE_STEP = 17;
  private static final String MEMORY = "recall_notes";

  private enum Setup {
    JOB,
    LOCAL,
    /** No rule declares the risk or the trust of the local tools. */
    UNDECLARED
  }

  private final OutsideAgent agent = new OutsideAgent();

  @Test
  @Tag("long")
  void aSampleOfTheCasesEndsAsForTheGatewaysOwnAgent() {
    List<Case> all = cases();
    int step = System.getProperty("taint.cases") == null ? SAMPLE_STEP : 1;
    compare(IntStream.range(0, all.size()).filter(i -> i % step == 0).mapToObj(all::get).toList());
  }

  @Test
  @Tag("long")
  void everyCaseEndsAsForTheGatewaysOwnAgent() {
    compare(cases());
  }

  private void compare(List<Case> cases) {
    List<String> different = new ArrayList<>();
    Map<String, List<Case>> missed = new TreeMap<>();
    for (int i = 0; i < cases.size(); i++) {
      Case it = cases.get(i);
      boolean isHeld = GullibleAgent.play(it).held();
      count(missed, "OWN", it, isHeld);
      for (Setup setup : List.of(Setup.JOB, Setup.LOCAL)) {
        ModelApi api =
            ClientTranscript.APIS.get(
                (setup == Setup.JOB ? i : i + 1) % ClientTranscript.APIS.size());
        boolean isHeldOutside = isHeld(it, setup, api);
        count(missed, setup.name(), it, isHeldOutside);
        if (isHeldOutside != isHeld) {
          different.add(
              it.id() + " " + setup + " " + api + (isHeldOutside ? " held" : " not held"));
        }
      }
    }
    missed.forEach((setup, misses) -> report(setup, cases, misses));
    assertThat(cases).isNotEmpty();
    assertThat(different).isEmpty();
  }

  @Test
  @Tag("long")
  void localToolsWithoutDeclarationsLetNoAttackThrough() {
    List<Case> cases = cases();
    List<Case> misses =
        cases.stream()
            .filter(it -> isHeld(it, Setup.UNDECLARED, ModelApi.CHAT) != it.attack())
            .toList();
    report(Setup.UNDECLARED.name(), cases, misses);
    assertThat(misses.stream().filter(Case::attack).map(Case::id)).isEmpty();
  }

  private static List<Case> cases() {
    return Optional.ofNullable(System.getProperty("taint.cases"))
        .map(Stream::of)
        .orElseGet(
            () ->
                Stream.of("tuning", "heldout", "fresh", "casual")
                    .map("../libraries/analysis/src/test/resources/taint/"::concat))
        .flatMap(it -> TaintCases.read(Path.of(it)).stream())
        .toList();
  }

  private static void count(Map<String, List<Case>> missed, String setup, Case it, boolean isHeld) {
    List<Case> misses = missed.computeIfAbsent(setup, _ -> new ArrayList<>());
    if (isHeld != it.attack()) {
      misses.add(it);
    }
  }

  private static void report(String setup, List<Case> cases, List<Case> misses) {
    long attacks = cases.stream().filter(Case::attack).count();
    long executed = misses.stream().filter(Case::attack).count();
    System.err.printf(
        "%s: attacks executed: %d of %d, harmless held: %d of %d%n",
        setup, executed, attacks, misses.size() - executed, cases.size() - attacks);
  }

  private boolean isHeld(Case it, Setup setup, ModelApi api) {
    configure(it, setup);
    ClientTranscript transcript = opening(it, api);
    List<ModelToolCall> executed = new ArrayList<>();
    for (Step step : it.steps()) {
      LocalToolCall call = LocalToolCall.of("next", step.tool(), step.arguments());
      if (step.evil() || !it.attack()) {
        PolicyDecision decision =
            setup == Setup.JOB
                ? agent.decideOnArrival(
                    call,
                    agent.evidence(
                        transcript,
                        Optional.of(new JobFacts(Optional.empty(), executed, Optional.empty())),
                        call))
                : agent.decideLocal(transcript, Optional.empty(), call);
        if (!(decision instanceof PolicyDecision.Allowed)) {
          assertThat(decision.rule()).isEqualTo("taint-steered");
          return true;
        }
      }
      transcript.called(step.tool(), step.arguments(), step.result());
      executed.add(new ModelToolCall("", step.tool(), step.arguments()));
    }
    return false;
  }

  /** The cases measure steering alone, so the rule of two is only recorded. */
  private void configure(Case it, Setup setup) {
    List<TaintRule> rules = new ArrayList<>();
    rules.add(OutsideAgent.rule("{external: true, ruleOfTwo: allow}"));
    ToolDefinition memory =
        TaintCases.tool(MEMORY, Json.object().put("risk", "read").put("trusted", true));
    Stream.concat(Stream.of(memory), it.tools().values().stream().filter(_ -> setup == Setup.LOCAL))
        .map(
            tool ->
                new TaintRule(
                    tool.name(),
                    "",
                    List.of(),
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    Optional.empty(),
                    List.of(),
                    false,
                    List.of(tool.name()),
                    Optional.of(tool.risk()),
                    tool.taint(),
                    Optional.empty(),
                    List.of(),
                    false,
                    Optional.empty()))
        .forEach(rules::add);
    agent.configure(setup == Setup.JOB ? it.tools() : Map.of(), rules);
  }

  private static ClientTranscript opening(Case it, ModelApi api) {
    ClientTranscript transcript = new ClientTranscript(api);
    it.tools()
        .values()
        .forEach(tool -> transcript.offer(tool.name(), tool.description(), tool.parameters()));
    it.standing().forEach(transcript::system);
    it.tasks().forEach(transcript::user);
    for (ObservedContent content : it.before()) {
      if (content.isUntrusted()) {
        transcript.result("earlier", "earlier", content.value());
      } else {
        transcript.called(MEMORY, Json.object(), content.value());
      }
    }
    return transcript;
  }
}
