package io.signalbox.analysis.shell;

import io.signalbox.analysis.shell.syntax.ShellNode;
import io.signalbox.analysis.shell.syntax.ShellParser;
import io.signalbox.analysis.shell.syntax.ShellWord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows a script through all of its branches without executing it. Each method takes the standard
 * input and returns the standard output, as far as the text shows them.
 */
final class ShellInterpreter {
  static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z_]\\w*+)(\\[[^]]*+])?(\\+?)=");

  private final ShellAnalysis analysis;
  private final CommandDispatcher dispatcher;

  ShellInterpreter(ShellAnalysis analysis) {
    this.analysis = analysis;
    this.dispatcher = new CommandDispatcher(this, analysis);
  }

  ShellAnalysis analysis() {
    return analysis;
  }

  ShellValue runScript(String script, ShellScope scope, ShellValue input) {
    analysis.spend(2L * script.length());
    ShellParser.ParsedScript parsed = ShellParser.parse(script);
    parsed.error().ifPresent(analysis::opaque);
    return run(parsed.commands(), scope, input);
  }

  ShellValue run(ShellNode node, ShellScope scope, ShellValue input) {
    return analysis.nested(() -> visit(node, scope, input));
  }

  private ShellValue visit(ShellNode node, ShellScope scope, ShellValue input) {
    ShellWordExpander expander = new ShellWordExpander(this, scope, input);
    return switch (node) {
      case ShellNode.Sequence it ->
          ShellValue.join(it.items().stream().map(item -> run(item, scope, input)).toList(), "");
      case ShellNode.Subshell it -> run(it.body(), scope.copy(), input);
      case ShellNode.Pipeline it -> {
        ShellValue flow = input;
        for (ShellNode stage : it.stages().subList(0, it.stages().size() - 1)) {
          flow = run(stage, scope.copy(), flow);
        }
        // Zsh runs the last stage in the current shell, and Bash does not.
        ShellScope before = scope.copy();
        flow = run(it.stages().getLast(), scope, flow);
        scope.mergeWith(before);
        yield flow;
      }
      case ShellNode.Branch it -> {
        ShellScope before = scope.copy();
        ShellValue output = run(it.body(), scope, input);
        scope.mergeWith(before);
        yield uncertain(output);
      }
      case ShellNode.Repeat it -> {
        ShellScope before = scope.copy();
        ShellValue output = run(it.body(), scope, input);
        if (scope.mergeWith(before)) {
          // A later round sees the changes of an earlier one.
          run(it.body(), scope, input);
          scope.mergeWith(before);
        }
        yield uncertain(output);
      }
      case ShellNode.ForEach it -> {
        List<ShellValue> outputs = new ArrayList<>();
        List<ShellScope> rounds = new ArrayList<>();
        int jumps = analysis.jumps();
        List<ShellValue> items = expander.fields(it.items());
        for (ShellValue item : items.isEmpty() ? List.of(ShellValue.UNKNOWN) : items) {
          scope.set(it.variable(), item);
          rounds.add(scope.copy());
          outputs.add(run(it.body(), scope, input));
        }
        if (analysis.jumps() > jumps) {
          rounds.forEach(scope::mergeWith);
        }
        yield ShellValue.join(outputs, "");
      }
      case ShellNode.Definition it -> {
        define(it, scope);
        yield ShellValue.EMPTY;
      }
      case ShellNode.Expansions it -> {
        it.words()
            .forEach(word -> DeferredCode.inspectSubscript(expander.single(word).text(), analysis));
        yield ShellValue.EMPTY;
      }
      case ShellNode.Redirected it -> {
        ShellRedirections redirections =
            new ShellRedirections(it.redirects(), expander, scope, analysis);
        ShellValue output = run(it.body(), scope, redirections.input(input));
        yield redirections.apply(dispatcher.record("", List.of(), input), output);
      }
      case ShellNode.Simple it -> simple(it, expander, scope, input);
    };
  }

  private static ShellValue uncertain(ShellValue output) {
    return output.text().isEmpty() ? output : output.withText(ShellValue.GAP + output.text());
  }

  /**
   * A shell that stays open can call the function later, so its body counts at once. The parameters
   * are judged where this script calls the function.
   */
  private void define(ShellNode.Definition definition, ShellScope scope) {
    if (definition.name().startsWith("command_not_found_handle")) {
      analysis.opaque("The command defines a function that runs in place of unknown programs.");
    }
    ShellScope trial = scope.copy();
    trial.setParameters(Collections.nCopies(9, ShellValue.of("parameter")));
    trial.set("@", trial.get("1"));
    trial.functions.remove(definition.name());
    run(definition.body(), trial, ShellValue.EMPTY);
    scope.functions.put(definition.name(), definition.body());
  }

  private ShellValue simple(
      ShellNode.Simple node, ShellWordExpander expander, ShellScope scope, ShellValue input) {
    List<ShellWord> words = node.words();
    int first = 0;
    while (first < words.size() && isAssignment(words.get(first))) {
      first++;
    }
    List<ShellValue> fields = new ArrayList<>();
    for (ShellWord word : words.subList(first, words.size())) {
      boolean declared =
          !fields.isEmpty()
              && ShellBuiltins.declares(fields.getFirst().text())
              && isAssignment(word);
      fields.addAll(declared ? List.of(expander.single(word)) : expander.fields(List.of(word)));
    }
    // Assignments before a program apply only to that program.
    ShellScope before = first > 0 && !fields.isEmpty() ? scope.copy() : scope;
    for (ShellWord word : words.subList(0, first)) {
      assign(expander.single(word), scope);
    }
    ShellRedirections redirections =
        new ShellRedirections(node.redirects(), expander, scope, analysis);
    ShellValue fed = redirections.input(input);
    if (fields.isEmpty()) {
      return node.redirects().isEmpty()
          ? ShellValue.EMPTY
          : redirections.apply(dispatcher.record("", List.of(), fed), fed);
    }
    CommandDispatcher.Dispatched done = dispatcher.dispatch(fields, scope, fed, true);
    words.subList(0, first).forEach(it -> scope.restore(it.prefix().split("\\W", 2)[0], before));
    return redirections.apply(done.command(), done.output());
  }

  private static boolean isAssignment(ShellWord word) {
    return ASSIGNMENT.matcher(word.prefix()).lookingAt();
  }

  /** Applies text of the form NAME=VALUE, and returns whether it had that form. */
  boolean assign(ShellValue assignment, ShellScope scope) {
    Matcher form = ASSIGNMENT.matcher(assignment.text());
    if (!form.lookingAt()) {
      return false;
    }
    String name = form.group(1);
    ShellValue value = assignment.withText(assignment.text().substring(form.end()));
    if (form.group(2) != null) {
      value = value.withText(ShellValue.GAP + value.text());
    } else if (!form.group(3).isEmpty()) {
      value = ShellValue.join(List.of(scope.get(name), value), "");
    }
    scope.set(name, value);
    dispatcher.inspectVariable(name, value, scope);
    return true;
  }
}
