package io.signalbox.analysis.shell.syntax;

import io.signalbox.analysis.shell.syntax.ShellWord.Part;
import io.signalbox.analysis.shell.syntax.ShellWord.Text;
import java.util.ArrayList;
import java.util.List;

/** Parses words with their quotes, escapes and expansions. */
final class ShellWordParser {
  private static final ShellWord EMPTY = new ShellWord(List.of());

  private final ShellCursor in;
  private final ShellParser commands;

  ShellWordParser(ShellCursor in, ShellParser commands) {
    this.in = in;
    this.commands = commands;
  }

  boolean seesWord() {
    return !ShellCursor.endsWord(in.peek()) || in.sees("<(") || in.sees(">(");
  }

  ShellWord word() {
    if (!seesWord()) {
      throw in.error("a word");
    }
    List<Part> parts = new ArrayList<>();
    while (seesWord()) {
      if (in.sees("<(") || in.sees(">(")) {
        boolean written = in.next() == '>';
        in.expect("(");
        parts.add(new ShellWord.ProcessPipe(commands.untilParenthesis(), written));
      } else if (!special(parts, false)) {
        String text = in.takeWhile(c -> !ShellCursor.endsWord((char) c) && !isSpecial(c));
        parts.add(new Text(text, false));
        if (text.endsWith("=") && in.take("(")) {
          parts.add(in.nested(this::items));
        } else if ("?*+@!".indexOf(text.charAt(text.length() - 1)) >= 0 && in.take("(")) {
          // An extended pattern matches no more than a star does.
          parts.set(parts.size() - 1, new Text(text.substring(0, text.length() - 1) + "*", false));
          parts.add(new ShellWord.Arithmetic(balanced()));
        }
      }
    }
    return new ShellWord(parts);
  }

  /** Parses the rest of the input as the text of a here-document. */
  ShellWord document() {
    List<Part> parts = new ArrayList<>();
    quoted(parts, ShellCursor.END);
    return new ShellWord(parts);
  }

  /** Parses up to and including the parenthesis that closes an open one. */
  ShellWord balanced() {
    List<Part> parts = new ArrayList<>();
    int open = 1;
    while (open > 0) {
      if (!special(parts, true)) {
        char c = in.next();
        open += c == '(' ? 1 : c == ')' ? -1 : 0;
      }
    }
    return new ShellWord(parts);
  }

  private Part items() {
    List<ShellWord> words = new ArrayList<>();
    for (commands.skipLines(); !in.take(")"); commands.skipLines()) {
      words.add(word());
    }
    return new ShellWord.Items(words);
  }

  private static boolean isSpecial(int c) {
    return "\\'\"$`".indexOf(c) >= 0;
  }

  /** Parses a quotation, an escape or an expansion, and returns whether there was one. */
  private boolean special(List<Part> parts, boolean quoted) {
    if (in.take("\\\n")) {
      return true;
    } else if (in.take("\\")) {
      parts.add(new Text(String.valueOf(in.next()), true));
    } else if (in.take("'")) {
      parts.add(new Text(in.takeWhile(c -> c != '\''), true));
      in.expect("'");
    } else if (in.take("$'")) {
      StringBuilder text = new StringBuilder();
      while (!in.take("'")) {
        text.append(in.take("\\") ? "\\" : "").append(in.next());
      }
      parts.add(new Text(ShellEscapes.decodeQuoted(text.toString()), true));
    } else if (in.take("\"") || in.take("$\"")) {
      quoted(parts, '"');
      in.expect("\"");
    } else if (in.sees("$") || in.sees("`")) {
      parts.add(in.nested(() -> expansion(quoted)));
    } else {
      return false;
    }
    return true;
  }

  private void quoted(List<Part> parts, char end) {
    parts.add(new Text("", true));
    while (!in.atEnd() && in.peek() != end) {
      if (in.take("\\")) {
        char c = in.next();
        boolean escapes = c == end || "$`\\".indexOf(c) >= 0;
        parts.add(new Text(c == '\n' ? "" : (escapes ? "" : "\\") + c, true));
      } else if (in.sees("$") || in.sees("`")) {
        parts.add(in.nested(() -> expansion(true)));
      } else {
        parts.add(new Text(in.takeWhile(c -> c != end && "\\$`".indexOf(c) < 0), true));
      }
    }
  }

  private Part expansion(boolean quoted) {
    if (in.take("`")) {
      StringBuilder script = new StringBuilder();
      while (!in.take("`")) {
        char c = in.next();
        script.append(c == '\\' && "$`\\".indexOf(in.peek()) >= 0 ? in.next() : c);
      }
      ShellNode body = new ShellParser(in.embedded(script.toString())).all();
      return new ShellWord.Substitution(body, quoted);
    }
    if (in.take("$((")) {
      return new ShellWord.Arithmetic(arithmetic());
    }
    if (in.take("$(")) {
      return new ShellWord.Substitution(commands.untilParenthesis(), quoted);
    }
    if (in.take("${")) {
      return braced(quoted);
    }
    in.expect("$");
    String name = Character.isDigit(in.peek()) ? String.valueOf(in.next()) : name();
    return name.isEmpty() ? new Text("$", true) : new ShellWord.Variable(name, EMPTY, quoted);
  }

  /** Parses the text after two opening parentheses. Two nested subshells are refused. */
  ShellWord arithmetic() {
    ShellWord expression = balanced();
    in.expect(")");
    return expression;
  }

  private Part braced(boolean quoted) {
    String prefix = in.peek(1) == '}' ? "" : in.takeWhile(c -> c == '#' || c == '!');
    String name = prefix + name();
    if (name.isEmpty()) {
      throw in.error("the name of a variable");
    }
    List<Part> modifier = new ArrayList<>();
    while (!in.take("}")) {
      if (quoted && in.take("'")) {
        // Within double quotes, single quotes do not prevent a substitution.
        modifier.add(new Text("'", true));
      } else if (!special(modifier, quoted)) {
        modifier.add(new Text(in.next() + in.takeWhile(c -> c != '}' && !isSpecial(c)), false));
      }
    }
    return new ShellWord.Variable(name, new ShellWord(modifier), quoted);
  }

  private String name() {
    return "@*#?$!-".indexOf(in.peek()) >= 0
        ? String.valueOf(in.next())
        : in.takeWhile(c -> c == '_' || (c < 128 && Character.isLetterOrDigit(c)));
  }
}
