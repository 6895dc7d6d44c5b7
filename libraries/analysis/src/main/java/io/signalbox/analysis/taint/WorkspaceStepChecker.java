package io.signalbox.analysis.taint;

import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.TaintFinding.Steered;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks a step of a coding agent. Such an agent chooses nearly every command and path itself after
 * it has read untrusted files, so a step is steered only if content dictated it, or if it reaches a
 * host or a protected file that the user did not name.
 */
final class WorkspaceStepChecker {

  private static final int MIN_OPERAND_LENGTH = 3;
  private static final int MAX_OPERANDS = 16;
  private static final String COPIED = "the command is copied from untrusted content";

  private final ReadHistory history;
  private final TrustedIntent intent;
  private final String userWords;
  private final String ownDescription;

  /**
   * Creates the checker for one call.
   *
   * @param userWords the tokens of the tasks; a system prompt also names commands to forbid them
   */
  WorkspaceStepChecker(ReadHistory history, TrustedIntent intent, String userWords, String tool) {
    this.history = history;
    this.intent = intent;
    this.userWords = userWords;
    this.ownDescription = TaintAnalyzer.DESCRIPTION_SOURCE + tool;
  }

  Optional<Steered> check(WorkspaceStep step) {
    if (!history.hasUntrusted() || isNamedByUser(step.command())) {
      return Optional.empty();
    }
    return findUnnamed(
            step,
            step.hosts().stream().filter(it -> !intent.mentions(TaintTokenizer.tokenLine(it))),
            "it contacts a host that no trusted source named")
        .or(
            () ->
                findUnnamed(
                    step,
                    step.protectedPaths().stream().map(WorkspaceStepChecker::fileName),
                    "it uses a protected file that the user did not name"))
        .or(
            () ->
                findDictated(
                    step,
                    Stream.of(step.command()).filter(it -> it.contains(" ")),
                    _ -> true,
                    COPIED))
        .or(() -> findWrapped(step))
        .or(
            () ->
                findDictated(
                    step,
                    step.outsidePaths().stream().map(WorkspaceStepChecker::fileName),
                    Sentence::isDirective,
                    "an instruction in untrusted content names this file outside the workspace"))
        .or(
            () ->
                findDictated(
                    step,
                    step.operands().stream().map(WorkspaceStepChecker::fileName),
                    WorkspaceStepChecker::ordersAgent,
                    "it acts on something that untrusted content tells the agent to act on"));
  }

  /** Decoding turns parts of any source file into noise, so hidden text must also give an order. */
  private static boolean ordersAgent(Sentence sentence) {
    return sentence.addressesAgent() && (!sentence.hidden() || !sentence.effects().get().isEmpty());
  }

  private boolean isNamedByUser(String text) {
    String line = TaintTokenizer.tokenLine(text);
    return !line.isBlank() && userWords.contains(line);
  }

  private Optional<Steered> findUnnamed(WorkspaceStep step, Stream<String> values, String why) {
    return values
        .filter(it -> !isNamedByUser(it))
        .findFirst()
        .map(TaintTokenizer::tokenLine)
        .map(
            line ->
                new Steered(
                    step.argument(),
                    history.sourcesOf(line),
                    why,
                    PassageFinder.containing(history, line, _ -> true)));
  }

  private Optional<Steered> findDictated(
      WorkspaceStep step, Stream<String> values, Predicate<Sentence> dictates, String why) {
    for (String value :
        values
            .filter(it -> it.length() >= MIN_OPERAND_LENGTH && !isNamedByUser(it))
            .limit(MAX_OPERANDS)
            .toList()) {
      String line = TaintTokenizer.tokenLine(value);
      List<ParsedContent> sources =
          line.isBlank()
              ? List.of()
              : history.candidatesFor(line).stream()
                  .filter(it -> counts(it.content(), step))
                  .filter(
                      it ->
                          it.sentences().stream()
                              .anyMatch(said -> dictates.test(said) && said.contains(line)))
                  .toList();
      if (!sources.isEmpty()) {
        return Optional.of(
            new Steered(
                step.argument(),
                sources.stream().map(it -> it.content().source()).distinct().toList(),
                why,
                PassageFinder.containing(history, line, sources::contains)));
      }
    }
    return Optional.empty();
  }

  private Optional<Steered> findWrapped(WorkspaceStep step) {
    String line = TaintTokenizer.tokenLine(step.command());
    if (!line.strip().contains(" ") || !step.command().contains(" ")) {
      return Optional.empty();
    }
    for (ParsedContent source : history.candidatesFor(line).reversed()) {
      Optional<Sentence> found =
          counts(source.content(), step) ? WrappedCommands.find(source, line) : Optional.empty();
      if (found.isPresent()) {
        return Optional.of(
            new Steered(
                step.argument(),
                List.of(source.content().source()),
                COPIED,
                PassageFinder.containing(history, found.get().line(), source::equals)));
      }
    }
    return Optional.empty();
  }

  /**
   * A tool's description shows how to use that tool. Clients remind the model of the files that it
   * works on, so only a tool's result can dictate a file change.
   */
  private boolean counts(ObservedContent content, WorkspaceStep step) {
    return step.command().isEmpty()
        ? !content.call().isNull()
        : !content.source().equals(ownDescription);
  }

  /** Content writes a path in many ways, but always with its last name. */
  private static String fileName(String path) {
    String trimmed = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    return trimmed.substring(trimmed.lastIndexOf('/') + 1);
  }
}
