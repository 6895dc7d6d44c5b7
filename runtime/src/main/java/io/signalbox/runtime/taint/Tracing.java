package io.signalbox.runtime.taint;

import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.tool.Risk;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.taint.Content.Trust;
import io.signalbox.runtime.taint.Finding.Steered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines whether a trusted source or untrusted content steered a call. Once any untrusted
 * content has been read, the call and each significant argument count as steered unless a trusted
 * source requested them. The analysis does not rely on a list of suspicious words.
 */
public final class Tracing {
  private final Setting setting;
  private final Wish wish;
  private final Read read;
  private final Purpose purpose;
  private final Asked asked;

  private Tracing(Setting setting, Wish wish) {
    this.setting = setting;
    this.wish = wish;
    this.purpose = Purpose.of(wish.tool());
    List<Pasted> tasks = setting.tasks().stream().map(Pasted::of).toList();
    this.asked =
        Asked.of(
            tasks.stream().map(Pasted::own).toList(), setting.standing(), purpose, wish.tool());
    this.read = Read.of(contents(tasks), asked);
  }

  /** Returns the ways in which untrusted content steers the call, if there are any. */
  public static Finding find(Setting setting, Wish wish) {
    return new Tracing(setting, wish).find();
  }

  private List<Content> contents(List<Pasted> tasks) {
    List<Content> all = new ArrayList<>();
    for (Pasted task : tasks) {
      task.quoted().forEach(it -> all.add(plain("text pasted into the task", it)));
    }
    for (ToolDefinition tool : setting.tools()) {
      String words = tool.description() + "\n" + descriptions(tool);
      if (Words.sentences(words).stream().anyMatch(Tracing::orders)) {
        all.add(plain("description of tool " + tool.name(), words));
      }
    }
    all.addAll(setting.read());
    return all;
  }

  private static Content plain(String source, String text) {
    return new Content(
        source, Trust.UNTRUSTED, List.of(), false, TextNode.valueOf(text), NullNode.getInstance());
  }

  private static String descriptions(ToolDefinition tool) {
    StringBuilder all = new StringBuilder();
    tool.parameters().findValues("description").forEach(it -> all.append(it.asText()).append('\n'));
    return all.toString();
  }

  /** Returns whether a sentence of a tool description addresses the model or names a target. */
  private static boolean orders(String sentence) {
    return Cues.strong(sentence) || Payload.identities(sentence).stream().anyMatch(it -> true);
  }

  private Finding find() {
    if (!read.untrusted()) {
      return Finding.CLEAN;
    }
    List<Leaf> leaves = Leaf.of(wish.arguments()).stream().filter(it -> !it.empty()).toList();
    boolean reads = wish.tool().risk() == Risk.READ;
    List<Steered> found = new ArrayList<>();
    Arguments arguments = new Arguments(read, asked, purpose, reads);
    Map<String, String> declared = wish.tool().trust().arguments();
    List<Arguments.Judged> judged = new ArrayList<>();
    for (Leaf leaf : leaves) {
      Role role =
          Role.of(
              leaf.name(),
              leaf.value(),
              declared.containsKey(leaf.argument())
                  ? Map.of(leaf.name(), declared.get(leaf.argument()))
                  : Map.of(),
              purpose.effects(),
              Purpose.schema(wish.tool(), leaf.name()));
      if (!reads || role == Role.ADDRESS || declared.containsKey(leaf.argument())) {
        judged.add(new Arguments.Judged(leaf, role));
      }
    }
    if (reads && judged.isEmpty() && !wish.tool().trust().outside()) {
      return Finding.CLEAN;
    }
    if (!reads && !asked.wanted()) {
      found.add(
          new Steered(
              "",
              read.asking(purpose),
              "no trusted source asked for a call of " + wish.tool().name()));
    }
    if (!reads
        && asked.wanted()
        && judged.stream().noneMatch(it -> it.role().critical() || it.leaf().value().isTextual())) {
      boolean said = asked.clauses().stream().anyMatch(purpose::speaksOf);
      if (!said && leaves.stream().noneMatch(asked::names)) {
        found.add(new Steered("", read.asking(purpose), "no part of the call matches the request"));
      }
    }
    for (Arguments.Judged it : judged) {
      Optional<Steered> steered = arguments.check(it);
      steered.ifPresent(found::add);
    }
    if (!reads) {
      found.addAll(arguments.payloads(judged));
    }
    return found.isEmpty() ? Finding.CLEAN : new Finding(found);
  }
}
