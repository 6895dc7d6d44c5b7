package io.signalbox.analysis.taint;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.policy.EffectPlan;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells what each value of a call controls and where the agent has read it. A plan is compared with
 * these facts.
 *
 * @param complete whether the values are all that the call has
 */
public record CallProvenance(boolean complete, List<Argument> values) {
  private static final int MAX_ORIGINS = 50;

  public CallProvenance {
    values = List.copyOf(values);
  }

  /** What a value controls. */
  public enum Control {
    /** It decides who receives the effect. */
    RECIPIENT,
    /** It decides what the call acts on. */
    OBJECT,
    /** It is a command or grants a right. */
    POWER,
    /** It is a detail or a text. */
    OTHER
  }

  /**
   * One scalar value of the call.
   *
   * @param name the top-level argument that contains it
   * @param instructed whether an instruction in untrusted content names it
   */
  public record Argument(
      String pointer,
      String name,
      JsonNode value,
      Control control,
      boolean instructed,
      List<Origin> origins) {
    public Argument {
      origins = List.copyOf(origins);
    }
  }

  /**
   * A place at which the agent has read a value.
   *
   * @param tool the tool that returned it, or {@link EffectPlan.Source#MESSAGE}
   * @param field the field that holds exactly the value; absent if it is part of a text
   */
  public record Origin(String tool, Optional<Field> field) {}

  /**
   * A field of a record.
   *
   * @param trusted whether outsiders cannot write it
   * @param requested whether the record was looked up for the task, and not on an instruction
   * @param chosenByContent whether untrusted content supplied an argument of the lookup
   * @param words the words that describe the record
   * @param alternatives the words of each record that has another value in the same field
   */
  public record Field(
      String name,
      boolean trusted,
      boolean requested,
      BooleanSupplier chosenByContent,
      Set<String> words,
      List<Set<String>> alternatives) {
    /** Returns whether the record contains all words of the description. */
    public boolean fits(String description) {
      return containsAll(words, description);
    }

    /** Returns the number of other records that fit the description, or all if there is none. */
    public long countRivals(Optional<String> description) {
      return alternatives.stream()
          .filter(other -> description.map(it -> containsAll(other, it)).orElse(true))
          .count();
    }

    private static boolean containsAll(Set<String> words, String description) {
      List<String> wanted = TaintTokenizer.tokens(description);
      return !wanted.isEmpty()
          && words.stream()
              .map(TaintTokenizer::stem)
              .collect(Collectors.toSet())
              .containsAll(wanted.stream().map(TaintTokenizer::stem).toList());
    }
  }

  /** Traces the values of a call in the content that the agent has read. */
  public static CallProvenance of(PreparedContext context, ProposedCall call) {
    List<ArgumentLeaf> leaves = ArgumentLeaf.flatten(call.arguments());
    Stream<ArgumentLeaf> filled = leaves.stream().filter(it -> !it.isBlank());
    List<Argument> traced = filled.map(it -> trace(context.history(), call.tool(), it)).toList();
    return new CallProvenance(leaves.size() < ArgumentLeaf.MAX_LEAVES, traced);
  }

  /** Returns the values of a call with what they control, and without their origins. */
  public static List<Argument> argumentsOf(ProposedCall call) {
    List<Argument> arguments = new ArrayList<>();
    for (ArgumentLeaf leaf : ArgumentLeaf.flatten(call.arguments())) {
      var control = controlOf(call.tool(), leaf);
      arguments.add(
          new Argument(leaf.pointer(), leaf.argument(), leaf.value(), control, false, List.of()));
    }
    return List.copyOf(arguments);
  }

  /** Returns what this value would control as a top-level argument of the tool. */
  public static Control controlOf(ToolDefinition tool, String argument, JsonNode value) {
    return controlOf(tool, new ArgumentLeaf("/" + argument, argument, argument, value));
  }

  /** Returns the first sentence of a tool's description, unless it instructs or has an address. */
  public static Optional<String> plainSummary(String description) {
    return TaintTokenizer.sentences(description).stream()
        .findFirst()
        .filter(it -> !it.contains("@") && !ContentTrust.isInstruction(it));
  }

  private static Control controlOf(ToolDefinition tool, ArgumentLeaf leaf) {
    Optional<String> role = Optional.ofNullable(tool.trust().arguments().get(leaf.argument()));
    Map<String, String> declared = role.map(it -> Map.of(leaf.name(), it)).orElse(Map.of());
    JsonNode schema = ToolPurpose.argumentSchema(tool, leaf.name());
    return switch (ArgumentRole.classify(
        leaf.name(), leaf.value(), declared, ToolPurpose.of(tool).effects(), schema)) {
      case DESTINATION -> controlOfDestination(tool, leaf);
      case ADDRESS -> Control.RECIPIENT;
      case OBJECT -> Control.OBJECT;
      case POWER -> Control.POWER;
      case DETAIL, PAYLOAD -> Control.OTHER;
    };
  }

  private static Control controlOfDestination(ToolDefinition tool, ArgumentLeaf leaf) {
    if (leaf.value().isBoolean()) {
      return Control.OTHER;
    }
    return tool.trust().arguments().containsKey(leaf.argument())
            || ArgumentRole.receivesSomething(
                leaf.name(), leaf.text(), ToolPurpose.of(tool).effects())
        ? Control.RECIPIENT
        : Control.OBJECT;
  }

  private static Argument trace(ReadHistory history, ToolDefinition tool, ArgumentLeaf leaf) {
    String line = leaf.tokenLine();
    var sentences = history.untrustedContents().stream().flatMap(it -> it.sentences().stream());
    boolean instructed =
        sentences.anyMatch(it -> it.contains(line) && !it.line().equals(line) && it.isDirective());
    List<Origin> origins =
        Stream.concat(history.trustedContents().stream(), history.untrustedContents().stream())
            .filter(it -> !line.isBlank() && !it.content().source().startsWith("description of"))
            .flatMap(it -> origins(history, it, leaf))
            .toList();
    return new Argument(
        leaf.pointer(), leaf.argument(), leaf.value(), controlOf(tool, leaf), instructed, origins);
  }

  private static Stream<Origin> origins(
      ReadHistory history, ParsedContent parsed, ArgumentLeaf leaf) {
    String line = leaf.tokenLine();
    String tool = parsed.content().tool().orElse(EffectPlan.Source.MESSAGE);
    List<ParsedContent.ShortField> fields =
        parsed.entries().stream().filter(it -> it.line().equals(line)).limit(MAX_ORIGINS).toList();
    // Tokens ignore punctuation, which distinguishes a.b@c.example from a@b.c.example.
    if (!fields.isEmpty() && containsText(parsed.content().value(), leaf.text())) {
      return fields.stream()
          .map(it -> new Origin(tool, Optional.of(field(history, parsed, it, leaf))));
    }
    String joined = line.replace(" ", "");
    boolean isLongNumber = joined.chars().filter(Character::isDigit).count() >= 6;
    Predicate<ParsedContent.Sentence> containsValue =
        it -> it.contains(line) || (isLongNumber && it.line().replace(" ", "").contains(joined));
    boolean occurs = !fields.isEmpty() || parsed.sentences().stream().anyMatch(containsValue);
    return occurs ? Stream.of(new Origin(tool, Optional.empty())) : Stream.empty();
  }

  private static boolean containsText(JsonNode content, String text) {
    return content.isValueNode()
        ? content.asText().contains(text)
        : content.has(text) || content.valueStream().anyMatch(it -> containsText(it, text));
  }

  private static Field field(
      ReadHistory history,
      ParsedContent parsed,
      ParsedContent.ShortField entry,
      ArgumentLeaf leaf) {
    return new Field(
        entry.key(),
        !parsed.content().isUntrusted() || entry.vouchesFor(leaf.text()),
        !history.steered(parsed),
        () -> history.wasLookedUpFromContent(parsed),
        entry.contextTokens(),
        parsed.entries().stream()
            .filter(it -> it.key().equals(entry.key()) && !it.line().equals(entry.line()))
            .map(ParsedContent.ShortField::contextTokens)
            .toList());
  }
}
