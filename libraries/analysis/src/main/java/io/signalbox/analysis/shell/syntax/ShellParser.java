package io.signalbox.analysis.shell.syntax;

import io.signalbox.analysis.shell.syntax.ShellNode.Branch;
import io.signalbox.analysis.shell.syntax.ShellNode.Expansions;
import io.signalbox.analysis.shell.syntax.ShellNode.Redirect;
import io.signalbox.analysis.shell.syntax.ShellNode.Sequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** A recursive-descent parser of shell scripts. It never backtracks, and it limits nesting. */
public final class ShellParser {
  private static final List<String> CLOSERS =
      List.of("then", "elif", "else", "fi", "do", "done", "esac", "}");

  private static final Pattern TWO_WORDS = Pattern.compile("\\w[ \\t]++(?:\\w|[/~.]\\S)");

  private final ShellCursor in;
  private final ShellWordParser words;
  private final ShellRedirectParser redirects;

  ShellParser(ShellCursor in) {
    this.in = in;
    this.words = new ShellWordParser(in, this);
    this.redirects = new ShellRedirectParser(in, words);
  }

  /** The commands before the first error, which a shell may still execute, and that error. */
  public record ParsedScript(ShellNode commands, Optional<String> error) {}

  /** Parses a script. Never throws. */
  public static ParsedScript parse(String script) {
    List<ShellNode> items = new ArrayList<>();
    try {
      if (script.indexOf(ShellCursor.END) >= 0) {
        throw new ShellSyntaxException("The command contains a null character.");
      }
      new ShellParser(new ShellCursor(script, 0)).allInto(items);
      return new ParsedScript(new Sequence(items), Optional.empty());
    } catch (ShellSyntaxException e) {
      return new ParsedScript(new Sequence(items), Optional.ofNullable(e.getMessage()));
    }
  }

  ShellNode all() {
    List<ShellNode> items = new ArrayList<>();
    allInto(items);
    return new Sequence(items);
  }

  private void allInto(List<ShellNode> items) {
    listInto(items);
    if (!in.atEnd()) {
      throw in.error("a command");
    }
  }

  ShellNode untilParenthesis() {
    return redirects.withOwnDocuments(() -> in.nested(() -> listUntil(")")));
  }

  ShellWord document() {
    return words.document();
  }

  void skipLines() {
    for (in.skipBlanks(); in.take("\n"); in.skipBlanks()) {
      redirects.readDocuments();
    }
  }

  private ShellNode listUntil(String closer) {
    ShellNode body = list();
    in.expect(closer);
    return body;
  }

  private ShellNode list() {
    List<ShellNode> items = new ArrayList<>();
    listInto(items);
    return new Sequence(items);
  }

  private void listInto(List<ShellNode> items) {
    for (skipLines(); !endsList(); skipLines()) {
      ShellNode item = chain();
      items.add(in.take("&") ? new ShellNode.Subshell(item) : item);
      if (!endsList()) {
        in.take(";");
      }
    }
  }

  private boolean endsList() {
    return in.atEnd()
        || in.sees(")")
        || in.sees(";;")
        || in.sees(";&")
        || CLOSERS.stream().anyMatch(in::seesKeyword);
  }

  private ShellNode chain() {
    ShellNode first = pipeline();
    List<ShellNode> rest = new ArrayList<>();
    boolean certain = true;
    while (in.sees("&&") || in.sees("||")) {
      // Until the first "||", each command runs only after all the earlier ones have run.
      certain &= in.next() == '&';
      in.next();
      skipLines();
      rest.add(certain ? pipeline() : new Branch(pipeline()));
    }
    return rest.isEmpty() ? first : new Sequence(List.of(first, new Branch(new Sequence(rest))));
  }

  private ShellNode pipeline() {
    List<ShellNode> stages = new ArrayList<>(List.of(in.nested(this::command)));
    while (!in.sees("||") && (in.take("|&") || in.take("|"))) {
      skipLines();
      stages.add(in.nested(this::command));
    }
    return stages.size() == 1 ? stages.getFirst() : new ShellNode.Pipeline(stages);
  }

  private ShellNode command() {
    while (in.takeKeyword("!")
        || in.takeKeyword("coproc")
        || (!in.sees("time -") && in.takeKeyword("time"))) {
      in.skipBlanks();
    }
    Optional<ShellNode> compound = compound();
    if (compound.isEmpty()) {
      return simple();
    }
    List<Redirect> found = new ArrayList<>();
    do {
      in.skipBlanks();
    } while (redirects.parseInto(found));
    return found.isEmpty() ? compound.get() : new ShellNode.Redirected(compound.get(), found);
  }

  private Optional<ShellNode> compound() {
    if (in.take("((")) {
      int start = in.position();
      ShellWord expression = words.arithmetic();
      // Dash has no arithmetic command, and runs the text in two subshells.
      if (TWO_WORDS.matcher(in.textSince(start).replaceAll("\\$\\([^()]*+\\)", "0")).find()) {
        throw in.error("an arithmetic expression");
      }
      return Optional.of(new Expansions(List.of(expression)));
    } else if (in.take("(")) {
      return Optional.of(new ShellNode.Subshell(listUntil(")")));
    } else if (in.takeKeyword("{")) {
      return Optional.of(listUntil("}"));
    } else if (in.takeKeyword("if")) {
      return Optional.of(conditional());
    } else if (in.takeKeyword("while") || in.takeKeyword("until")) {
      return Optional.of(
          new ShellNode.Repeat(new Sequence(List.of(listUntil("do"), listUntil("done")))));
    } else if (in.takeKeyword("for") || in.takeKeyword("select")) {
      return Optional.of(loop());
    } else if (in.takeKeyword("case")) {
      return Optional.of(cases());
    } else if (in.takeKeyword("[[")) {
      return Optional.of(test());
    } else if (in.takeKeyword("function")) {
      in.skipBlanks();
      return Optional.of(definition(words.word()));
    }
    return Optional.empty();
  }

  private ShellNode conditional() {
    List<ShellNode> items = new ArrayList<>();
    do {
      ShellNode condition = listUntil("then");
      items.add(items.isEmpty() ? condition : new Branch(condition));
      items.add(new Branch(list()));
    } while (in.takeKeyword("elif"));
    if (in.takeKeyword("else")) {
      items.add(new Branch(list()));
    }
    in.expect("fi");
    return new Sequence(items);
  }

  private ShellNode loop() {
    in.skipBlanks();
    if (in.take("((")) {
      ShellNode head = new Expansions(List.of(words.arithmetic()));
      return new ShellNode.Repeat(new Sequence(List.of(head, loopBody())));
    }
    String variable = words.word().prefix();
    List<ShellWord> items = new ArrayList<>();
    skipLines();
    if (in.takeKeyword("in")) {
      for (in.skipBlanks(); words.seesWord(); in.skipBlanks()) {
        items.add(words.word());
      }
    } else {
      items.add(
          new ShellWord(List.of(new ShellWord.Variable("@", new ShellWord(List.of()), true))));
    }
    return new ShellNode.ForEach(variable, items, loopBody());
  }

  private ShellNode loopBody() {
    in.skipBlanks();
    in.take(";");
    skipLines();
    in.expect("do");
    return listUntil("done");
  }

  private ShellNode cases() {
    in.skipBlanks();
    List<ShellNode> items = new ArrayList<>(List.of(new Expansions(List.of(words.word()))));
    skipLines();
    in.expect("in");
    for (skipLines(); !in.takeKeyword("esac"); skipLines()) {
      in.take("(");
      do {
        in.skipBlanks();
        items.add(new Expansions(List.of(words.word())));
        in.skipBlanks();
      } while (in.take("|"));
      in.expect(")");
      items.add(new Branch(list()));
      var _ = in.take(";;&") || in.take(";;") || in.take(";&");
    }
    return new Sequence(items);
  }

  private ShellNode test() {
    List<ShellWord> operands = new ArrayList<>();
    for (skipLines(); !in.takeKeyword("]]"); skipLines()) {
      if (words.seesWord()) {
        operands.add(words.word());
      } else if (in.next() == ';') {
        throw in.error("\"]]\"");
      }
    }
    return new Expansions(operands);
  }

  private ShellNode definition(ShellWord name) {
    in.skipBlanks();
    if (in.take("(")) {
      in.skipBlanks();
      in.expect(")");
    }
    skipLines();
    return new ShellNode.Definition(name.prefix(), in.nested(this::command));
  }

  private ShellNode simple() {
    List<ShellWord> found = new ArrayList<>();
    List<Redirect> redirections = new ArrayList<>();
    for (in.skipBlanks(); ; in.skipBlanks()) {
      if (redirects.parseInto(redirections)) {
        continue;
      }
      if (!words.seesWord()) {
        break;
      }
      found.add(words.word());
    }
    if (found.size() == 1 && in.sees("(")) {
      return definition(found.getFirst());
    }
    if ((found.isEmpty() && redirections.isEmpty()) || in.sees("(")) {
      throw in.error("a command");
    }
    return new ShellNode.Simple(found, redirections);
  }
}
