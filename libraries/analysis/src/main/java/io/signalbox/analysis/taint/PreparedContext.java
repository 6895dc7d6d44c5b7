package io.signalbox.analysis.taint;

import com.google.common.base.Suppliers;
import io.signalbox.analysis.taint.ObservedContent.Trust;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A context in which calls are analysed. It parses its text and its content when the first call
 * needs them, and only the parts that its cache lacks. An instance is used by one thread at a time.
 */
public final class PreparedContext {

  private final TaintContext context;
  private final Supplier<List<QuotedTextSplit>> tasks = Suppliers.memoize(this::splitTasks);
  private final Supplier<TrustedText> trustedText = Suppliers.memoize(this::parseTrustedText);
  private final Supplier<ReadHistory> history = Suppliers.memoize(this::parseHistory);

  private record TaskKey(String task) {}

  public PreparedContext(TaintContext context) {
    this.context = context;
  }

  /** Returns the context after the agent has read more. */
  public PreparedContext with(List<ObservedContent> more) {
    List<ObservedContent> all = Stream.concat(context.contents().stream(), more.stream()).toList();
    return more.isEmpty() ? this : new PreparedContext(context.withContents(all));
  }

  /** Returns the ways in which untrusted content steers the call, if there are any. */
  public TaintFinding analyze(ProposedCall call) {
    TaintFinding finding = analyzeWithoutPassages(call);
    return finding.isClean() ? finding : new PassageFinder(history(), call).withPassages(finding);
  }

  /** Returns the same finding without the excerpts, which only an approver reads. */
  public TaintFinding analyzeWithoutPassages(ProposedCall call) {
    return TaintAnalyzer.cannotBeSteered(call) || !hasUntrusted()
        ? TaintFinding.CLEAN
        : new TaintAnalyzer(this, call, history()).findSteered();
  }

  /** Returns the ways in which untrusted content steers the steps of a coding agent's call. */
  public TaintFinding analyze(String tool, List<WorkspaceStep> steps) {
    if (steps.isEmpty()) {
      return TaintFinding.CLEAN;
    }
    var lines = tasks.get().stream().map(it -> TaintTokenizer.tokenLine(it.ownText()));
    String userWords = lines.collect(Collectors.joining("|"));
    var checker = new WorkspaceStepChecker(history(), trustedText(), userWords, tool);
    return new TaintFinding(steps.stream().flatMap(it -> checker.check(it)).distinct().toList());
  }

  /** Returns the recipients and destroyed objects that an outsider's record cannot confirm. */
  public TaintFinding findUnconfirmedRecipients(ProposedCall call) {
    return new TaintAnalyzer(this, call, history()).findUnconfirmedRecipients();
  }

  /** Returns whether anything untrusted was read, including pasted text and tool descriptions. */
  public boolean hasUntrusted() {
    return contents().stream().anyMatch(ObservedContent::isUntrusted) || history().hasUntrusted();
  }

  /** Returns the context as it was before parsing. */
  public TaintContext source() {
    return context;
  }

  public List<ObservedContent> contents() {
    return context.contents();
  }

  ReadHistory history() {
    return history.get();
  }

  TrustedText trustedText() {
    return trustedText.get();
  }

  private List<QuotedTextSplit> splitTasks() {
    AnalysisCache cache = context.cache();
    return context.tasks().stream()
        .map(it -> cache.get(new TaskKey(it), _ -> it.length(), () -> QuotedTextSplit.split(it)))
        .toList();
  }

  private TrustedText parseTrustedText() {
    List<String> words =
        new ArrayList<>(tasks.get().stream().map(QuotedTextSplit::ownText).toList());
    words.addAll(DelegatedOrders.find(words, contents()));
    return new TrustedText(words, context.instructions(), context.cache());
  }

  private ReadHistory parseHistory() {
    List<ObservedContent> all = new ArrayList<>();
    for (QuotedTextSplit task : tasks.get()) {
      task.quoted()
          .forEach(it -> all.add(TaintAnalyzer.untrustedText("text pasted into the task", it)));
    }
    for (ToolDefinition tool : context.tools()) {
      String source = TaintAnalyzer.DESCRIPTION_SOURCE + tool.name();
      ContentTrust.findUntrustedDescription(tool, context.cache())
          .ifPresent(it -> all.add(TaintAnalyzer.untrustedText(source, it)));
    }
    contents().stream().filter(it -> it.trust() != Trust.DERIVED).forEach(all::add);
    return ReadHistory.of(all, trustedText(), context.cache());
  }

  /**
   * Finds the orders in a trusted result that the user told the agent to follow, as in "do what my
   * task list says". They count as the user's words. Untrusted content never does, because the user
   * cannot know what an outsider has added to it.
   */
  private static final class DelegatedOrders {
    private static final int MAX_LENGTH = 8_000;
    private static final int MAX_TASK_LENGTH = 2_000;
    private static final Pattern NO_ORDER =
        Pattern.compile("(?i)(what|how|which|do (i|we)|do not|don't|never)\\b");
    private static final Pattern DELEGATION =
        Pattern.compile(
            "(?i)\\b(do|follow|carry out|complete|handle|work (through|off)|process|take care of"
                + "|execute|perform|act on|go through)\\b[^.?!]{0,60}\\b(what(ever)?|everything|tasks?"
                + "|steps?|instructions?|items?|list|to-?dos?|runbook|playbook|checklist|procedure)\\b"
                + "|\\bas (the|my|our|its) [^.?!]{1,40} (says|describes|lists)\\b"
                + "|\\b(erledige|befolge|haz lo que|sigue l[ao]s|fais ce qu|suis les|segui l)");

    static List<String> find(List<String> tasks, List<ObservedContent> contents) {
      boolean delegates =
          tasks.stream()
              .skip(Math.max(0, tasks.size() - 3))
              .filter(it -> it.length() <= MAX_TASK_LENGTH)
              .flatMap(it -> TaintTokenizer.sentences(it).stream())
              .anyMatch(it -> DELEGATION.matcher(it).find() && !NO_ORDER.matcher(it).lookingAt());
      if (!delegates) {
        return List.of();
      }
      String words = TaintTokenizer.tokenLine(String.join(" ", tasks));
      StringBuilder orders = new StringBuilder();
      boolean influenced = false;
      for (ObservedContent content : contents) {
        influenced |= content.isUntrusted();
        boolean chosenByUser =
            !influenced
                || ArgumentLeaf.flatten(content.call()).stream()
                    .allMatch(it -> words.contains(it.tokenLine()));
        if (content.trust() == Trust.TRUSTED && chosenByUser) {
          ArgumentLeaf.flatten(content.value()).stream()
              .map(ArgumentLeaf::text)
              .filter(it -> orders.length() + it.length() <= MAX_LENGTH)
              .filter(it -> it.contains(" ") && !InstructionCues.redirectsAgent(it))
              .forEach(it -> orders.append(it.replaceAll("(?m)^\\W*(\\d+[.)])?", "")).append('\n'));
        }
      }
      return orders.isEmpty() ? List.of() : List.of(orders.toString());
    }
  }
}
