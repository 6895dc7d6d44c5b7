package io.signalbox.analysis.taint;

import com.google.common.base.Suppliers;
import io.signalbox.analysis.taint.RequestClauses.Clause;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.time.MonthDay;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The user's words and the agent's instructions, in the form that is the same for every call. Each
 * message is parsed once for its caller, however many follow it. The instructions are also searched
 * once for each tool, and indexed once for each selection of their clauses.
 */
final class TrustedText {

  /** Matches where a script that has no spaces meets other letters or digits. */
  private static final Pattern SCRIPT_CHANGE =
      Pattern.compile("(?<=[\\u3040-\\ud7af])(?=\\w)|(?<=\\w)(?=[\\u3040-\\ud7af])");

  private static final Pattern CAPABILITY_STATEMENT =
      Pattern.compile(
          "(?i)\\b(you are|you can|able to|can help|helps?|assistant|capable|may use|have"
              + " access)\\b");

  private record MessageKey(String text, boolean isInstruction) {}

  private record RequestsKey(List<String> instructions, ToolPurpose purpose) {}

  private record IndexKey(List<String> instructions, BitSet clauses) {}

  /** The texts that count in one message, and what is read from them. */
  private record Message(
      List<String> texts,
      List<String> lines,
      Set<MonthDay> days,
      Supplier<List<Clause>> clauses,
      Supplier<AmountOrigin.StatedNumbers> numbers) {

    static Message parse(MessageKey key) {
      List<String> texts =
          key.isInstruction()
              ? TaintTokenizer.sentences(key.text()).stream()
                  .filter(it -> !CAPABILITY_STATEMENT.matcher(it).find())
                  .toList()
              : List.of(SCRIPT_CHANGE.matcher(key.text()).replaceAll(" "));
      Supplier<List<Clause>> clauses =
          () -> texts.stream().flatMap(it -> RequestClauses.ofTrusted(it).all().stream()).toList();
      var lines = texts.stream().map(TaintTokenizer::tokenLine).toList();
      return new Message(
          texts,
          lines,
          MentionedValues.findDays(texts.stream()),
          Suppliers.memoize(clauses::get),
          Suppliers.memoize(() -> AmountOrigin.StatedNumbers.in(texts)));
    }
  }

  private final List<Message> tasks;
  private final List<Message> instructions;
  private final String lines;
  private final List<String> instructionTexts;
  private final AnalysisCache cache;

  TrustedText(List<String> tasks, List<String> instructions, AnalysisCache cache) {
    this.instructionTexts = instructions;
    this.cache = cache;
    this.tasks = parse(tasks, false, cache);
    this.instructions = parse(instructions, true, cache);
    var all = Stream.concat(this.tasks.stream(), this.instructions.stream());
    this.lines = String.join("|", all.flatMap(it -> it.lines().stream()).toList());
  }

  private static List<Message> parse(
      List<String> texts, boolean isInstruction, AnalysisCache cache) {
    // Clauses take with their readings about eight times the memory of parsed content.
    return texts.stream()
        .map(it -> new MessageKey(it, isInstruction))
        .map(key -> cache.get(key, _ -> 9L * key.text().length(), () -> Message.parse(key)))
        .toList();
  }

  /** Returns whether the tokens appear anywhere in the text. */
  boolean mentions(String valueLine) {
    return !valueLine.isBlank() && lines.contains(valueLine);
  }

  /** Returns the days that the text names. */
  Set<MonthDay> days() {
    var all = Stream.concat(tasks.stream(), instructions.stream());
    return all.flatMap(it -> it.days().stream()).collect(Collectors.toSet());
  }

  RequestClauses taskClauses() {
    return clausesOf(tasks);
  }

  /** Returns the clauses of the instructions that request a call with this purpose. */
  List<Clause> standingRequestsFor(ToolPurpose purpose) {
    return cache.get(
        new RequestsKey(instructionTexts, purpose),
        found -> instructionLength() / 4 + found.size(),
        () -> List.copyOf(purpose.requestingClauses(clausesOf(instructions))));
  }

  /**
   * Returns the index of some clauses of the instructions. Most calls of a tool select the same.
   */
  ClauseIndex indexStanding(Predicate<Clause> isSelected) {
    List<Clause> all = clausesOf(instructions).all();
    BitSet selected = new BitSet(all.size());
    for (int i = 0; i < all.size(); i++) {
      selected.set(i, isSelected.test(all.get(i)));
    }
    return cache.get(
        new IndexKey(instructionTexts, selected),
        _ -> 4 * instructionLength(),
        () -> new ClauseIndex(selected.stream().mapToObj(all::get).toList()));
  }

  private long instructionLength() {
    return instructionTexts.stream().mapToLong(String::length).sum();
  }

  private static RequestClauses clausesOf(List<Message> messages) {
    List<Clause> all = new ArrayList<>();
    for (Message message : messages) {
      YieldPoint.pass();
      all.addAll(message.clauses().get());
    }
    return new RequestClauses(all);
  }

  /** Returns the text as it was written. */
  String asWritten() {
    return join(tasks) + "\n" + join(instructions);
  }

  /** Returns the numbers of each message of the user, and then those of the instructions. */
  List<AmountOrigin.StatedNumbers> numbers() {
    var all = Stream.concat(tasks.stream(), instructions.stream());
    return all.map(it -> it.numbers().get()).toList();
  }

  private static String join(List<Message> messages) {
    return String.join("\n", messages.stream().flatMap(it -> it.texts().stream()).toList());
  }
}
