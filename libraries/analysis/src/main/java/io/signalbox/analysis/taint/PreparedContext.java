package io.signalbox.analysis.taint;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A context whose content is parsed before the call is known, so that analysing a call takes little
 * time even after a long transcript. The findings equal those of {@link TaintAnalyzer#analyze}.
 */
public final class PreparedContext {

  /** Stands in for the call while the parts that no tool affects are prepared. */
  private static final ToolDefinition ANY_TOOL =
      new ToolDefinition(
          "tool",
          "local",
          "",
          Json.object(),
          Optional.empty(),
          ToolRisk.WRITE,
          OnUnknownOutcome.ASK,
          Duration.ZERO,
          List.of(),
          Json.object());

  private final TaintContext context;
  private final TaintAnalyzer prepared;
  private final String userWords;

  private record UserWordsKey(String task) {}

  /** Parses whatever the cache does not have yet. */
  public PreparedContext(TaintContext context) {
    this.context = context;
    this.prepared =
        new TaintAnalyzer(context, new ProposedCall(ANY_TOOL, Json.object()), Optional.empty());
    StringJoiner words = new StringJoiner("|");
    for (String task : context.tasks()) {
      Supplier<String> parser =
          () -> TaintTokenizer.tokenLine(QuotedTextSplit.split(task).ownText());
      words.add(context.cache().get(new UserWordsKey(task), _ -> task.length(), parser));
    }
    this.userWords = words.toString();
  }

  /** Parses what the trusted text says about a tool, in case the reply calls it. */
  public void expect(ToolDefinition tool) {
    var _ = analyzerFor(new ProposedCall(tool, Json.object()));
  }

  /** Returns the context after the agent has read more. */
  public PreparedContext with(List<ObservedContent> more) {
    List<ObservedContent> all = Stream.concat(context.contents().stream(), more.stream()).toList();
    return more.isEmpty() ? this : new PreparedContext(context.withContents(all));
  }

  /** Returns the ways in which untrusted content steers the call, if there are any. */
  public TaintFinding analyze(ProposedCall call) {
    return analyzerFor(call).analyzeWithPassages();
  }

  /** Returns the recipients that neither the user's words nor an address book confirm. */
  public TaintFinding findUnconfirmedRecipients(ProposedCall call) {
    return analyzerFor(call).findUnconfirmedRecipients();
  }

  /** Returns whether anything untrusted was read, including pasted text and tool descriptions. */
  public boolean hasUntrusted() {
    return history().hasUntrusted();
  }

  /** Returns the context as it was before parsing. */
  public TaintContext source() {
    return context;
  }

  ReadHistory history() {
    return prepared.history();
  }

  /** Returns the ways in which untrusted content steers the steps of a coding agent's call. */
  public TaintFinding analyze(String tool, List<WorkspaceStep> steps) {
    var checker = new WorkspaceStepChecker(prepared.history(), prepared.intent(), userWords, tool);
    return new TaintFinding(steps.stream().flatMap(it -> checker.check(it)).distinct().toList());
  }

  public List<ObservedContent> contents() {
    return context.contents();
  }

  private TaintAnalyzer analyzerFor(ProposedCall call) {
    return new TaintAnalyzer(context, call, Optional.of(prepared.history()));
  }
}
