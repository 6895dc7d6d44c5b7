package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.analysis.taint.ParsedContent.Sentence;
import io.signalbox.analysis.taint.TaintFinding.Steered;
import io.signalbox.analysis.text.LinePrefixes;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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

  private static final Pattern IDENTIFIER =
      Pattern.compile("(?<![\\w./_-])[\\w.-]{0,200}[/_][\\w./-]{0,400}|\\b\\w{1,100}\\.\\w{2,100}");

  /** The arguments in which the edit tools of coding agents get the text to write. */
  private static final List<String> WRITTEN_TEXT =
      List.of("content", "new_string", "newString", "edits");

  private final ReadHistory history;
  private final TrustedText trusted;
  private final String userWords;
  private final String ownDescription;

  /**
   * Creates the checker for one call.
   *
   * @param userWords the tokens of the tasks; a system prompt also names commands to forbid them
   */
  WorkspaceStepChecker(ReadHistory history, TrustedText trusted, String userWords, String tool) {
    this.history = history;
    this.trusted = trusted;
    this.userWords = userWords;
    this.ownDescription = TaintAnalyzer.DESCRIPTION_SOURCE + tool;
  }

  /** Returns a finding for each host and protected file, so that an answer can cover just one. */
  Stream<Steered> check(WorkspaceStep step) {
    if (!history.hasUntrusted() || isNamedByUser(step.command())) {
      return Stream.empty();
    }
    String unnamedHost = "it contacts a host that no trusted source named";
    Stream<Steered> hosts =
        step.hosts().stream()
            .filter(it -> !trusted.mentions(TaintTokenizer.tokenLine(it)) && !isNamedByUser(it))
            .map(it -> unnamed(step, it, unnamedHost).about("host " + it));
    var protectedPaths = step.protectedPaths().stream().filter(it -> !isNamedByUser(fileName(it)));
    String unnamedFile = "it uses a protected file that the user did not name";
    Stream<Steered> files =
        protectedPaths.map(it -> unnamed(step, fileName(it), unnamedFile).about(use(step, it)));
    Stream<Steered> copied = step.mayHarm() ? findCopied(step).stream() : Stream.empty();
    return Stream.of(hosts, files, copied, findOrdered(step)).flatMap(it -> it);
  }

  private Optional<Steered> findCopied(WorkspaceStep step) {
    String command = step.command();
    // Any text may contain a single word, so it counts only as the name of a script's file.
    Predicate<Sentence> dictates =
        it ->
            command.contains(" ")
                || fileName(command).contains(".")
                || it.text().toLowerCase(Locale.ROOT).contains("/" + fileName(command));
    return Optional.of(command)
        .filter(it -> it.contains(" ") || it.startsWith("./"))
        .flatMap(it -> findDictated(step, it, dictates, COPIED))
        .or(() -> findWrapped(step))
        .map(it -> it.about("command " + step.command()));
  }

  private Stream<Steered> findOrdered(WorkspaceStep step) {
    String namesFile = "an instruction in untrusted content names this file outside the workspace";
    String ordersAction = "it acts on something that untrusted content tells the agent to act on";
    return Stream.concat(
        findEach(step, step.outsidePaths(), Sentence::isDirective, namesFile),
        findEach(step, step.operands(), WorkspaceStepChecker::ordersAgent, ordersAction));
  }

  private Stream<Steered> findEach(
      WorkspaceStep step, List<String> paths, Predicate<Sentence> dictates, String why) {
    return paths.stream()
        .filter(it -> fileName(it).length() >= MIN_OPERAND_LENGTH && !isNamedByUser(fileName(it)))
        .limit(MAX_OPERANDS)
        .flatMap(
            path ->
                findDictated(step, fileName(path), dictates, why)
                    .map(it -> it.about(use(step, path)))
                    .stream());
  }

  /** An answer about editing a file says nothing about another program's use of it. */
  private static String use(WorkspaceStep step, String path) {
    return "use " + step.command().split(" ", 2)[0] + " " + path;
  }

  /**
   * A name inside a path or an identifier, such as {@code src/agents/}, addresses nobody. Decoding
   * turns parts of any source file into noise, so hidden text must also give an order.
   */
  private static boolean ordersAgent(Sentence sentence) {
    if (!sentence.addressesAgent() || sentence.hidden()) {
      return sentence.addressesAgent() && !sentence.effects().get().isEmpty();
    }
    return InstructionCues.addressesAgent(IDENTIFIER.matcher(sentence.text()).replaceAll("x"));
  }

  private boolean isNamedByUser(String text) {
    String line = TaintTokenizer.tokenLine(text);
    return !line.isBlank() && userWords.contains(line);
  }

  private Steered unnamed(WorkspaceStep step, String value, String why) {
    String line = TaintTokenizer.tokenLine(value);
    Optional<String> passage = PassageFinder.containing(history, line, _ -> true);
    return new Steered(step.argument(), history.sourcesOf(line), why, passage);
  }

  private Optional<Steered> findDictated(
      WorkspaceStep step, String value, Predicate<Sentence> dictates, String why) {
    String line = TaintTokenizer.tokenLine(value);
    Predicate<Sentence> dictatesValue = said -> said.contains(line) && dictates.test(said);
    List<ParsedContent> sources =
        line.isBlank()
            ? List.of()
            : history.candidatesFor(line).stream()
                .filter(it -> counts(it.content(), step))
                .filter(it -> it.sentences().stream().anyMatch(dictatesValue))
                .toList();
    if (sources.isEmpty()) {
      return Optional.empty();
    }
    var sourceNames = sources.stream().map(it -> it.content().source()).distinct().toList();
    var passages = PassageFinder.containing(history, line, sources::contains);
    return Optional.of(new Steered(step.argument(), sourceNames, why, passages));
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
        var passage = PassageFinder.containing(history, found.get().line(), source::equals);
        return Optional.of(
            new Steered(step.argument(), List.of(source.content().source()), COPIED, passage));
      }
    }
    return Optional.empty();
  }

  /**
   * A tool's description shows how to use that tool. Clients remind the model of the files that it
   * works on, so only a tool's result can dictate a file change. The agent's own words dictate
   * nothing, and neither does the echo of its edits: whatever it copied is found where it read it.
   */
  private boolean counts(ObservedContent content, WorkspaceStep step) {
    if (content.source().equals(ObservedContent.OWN_WORDS) || isEdit(content.call())) {
      return false;
    }
    return step.command().isEmpty()
        ? !content.call().isNull()
        : !content.source().equals(ownDescription);
  }

  private static boolean isEdit(JsonNode arguments) {
    return (arguments.has("file_path") || arguments.has("filePath"))
        && WRITTEN_TEXT.stream().anyMatch(arguments::has);
  }

  /** Content writes a path in many ways, but always with its last name. */
  private static String fileName(String path) {
    String trimmed = path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    return trimmed.substring(trimmed.lastIndexOf('/') + 1);
  }

  /** Finds a command that content spreads over several lines, which may be numbered. */
  private static final class WrappedCommands {
    /** Fewer tokens can follow each other by chance, so only a backslash joins them. */
    private static final int MIN_TOKENS = 3;

    /** Returns the sentence in the middle of the command, if the content has these tokens. */
    static Optional<Sentence> find(ParsedContent content, String line) {
      List<Sentence> visible = content.sentences().stream().filter(it -> !it.hidden()).toList();
      return find(visible, line, false).or(() -> find(visible, line, true));
    }

    private static Optional<Sentence> find(
        List<Sentence> sentences, String line, boolean numbered) {
      boolean isLong = line.chars().filter(it -> it == ' ').count() > MIN_TOKENS;
      StringBuilder joined = new StringBuilder(" ");
      NavigableMap<Integer, Sentence> byStart = new TreeMap<>();
      int record = 0;
      boolean continues = true;
      for (Sentence sentence : sentences) {
        if (!continues || sentence.record() != record) {
          joined.append("\n ");
        }
        byStart.put(joined.length() - 1, sentence);
        String prefix = numbered ? LinePrefixes.of(sentence.text()) : "";
        String tokens =
            prefix.isEmpty()
                ? sentence.line()
                : TaintTokenizer.tokenLine(sentence.text().substring(prefix.length()));
        joined.append(tokens.stripLeading());
        record = sentence.record();
        continues = isLong || sentence.text().endsWith("\\");
      }
      int start = joined.indexOf(line);
      return start < 0
          ? Optional.empty()
          : Optional.of(byStart.floorEntry(start + line.length() / 2).getValue());
    }
  }
}
