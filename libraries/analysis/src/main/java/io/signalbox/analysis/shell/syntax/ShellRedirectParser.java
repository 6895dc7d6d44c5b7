package io.signalbox.analysis.shell.syntax;

import io.signalbox.analysis.shell.syntax.ShellNode.Redirect;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Parses redirections, and reads the text of here-documents at the end of their line. */
final class ShellRedirectParser {
  private static final int MAX_PENDING = 16;
  private static final List<String> OPERATORS =
      List.of("<<<", "<<-", "<<", "<>", "<&", "<", "&>>", "&>", ">>", ">|", ">&", ">");

  private final ShellCursor in;
  private final ShellWordParser words;
  private final List<PendingDocument> pending = new ArrayList<>();

  private record PendingDocument(
      String delimiter, boolean literal, boolean stripsTabs, List<ShellWord.Part> parts) {}

  ShellRedirectParser(ShellCursor in, ShellWordParser words) {
    this.in = in;
    this.words = words;
  }

  /** Adds the redirection at the cursor, and returns whether there was one. */
  boolean parseInto(List<Redirect> redirects) {
    int digits = 0;
    while (Character.isDigit(in.peek(digits))) {
      digits++;
    }
    char first = in.peek(digits);
    boolean arrow = (first == '<' || first == '>') && in.peek(digits + 1) != '(';
    if (!arrow && !in.sees("&>")) {
      return false;
    }
    String descriptor = in.takeWhile(Character::isDigit);
    String operator = OPERATORS.stream().filter(in::sees).findFirst().orElseThrow();
    in.expect(operator);
    in.skipBlanks();
    ShellWord target = words.word();
    boolean document = operator.equals("<<") || operator.equals("<<-");
    redirects.add(
        new Redirect(descriptor, operator, document ? announce(target, operator) : target));
    return true;
  }

  /** Returns a word whose parts are added when the end of the line is reached. */
  private ShellWord announce(ShellWord target, String operator) {
    StringBuilder delimiter = new StringBuilder();
    boolean literal = false;
    for (ShellWord.Part part : target.parts()) {
      if (!(part instanceof ShellWord.Text text)) {
        throw in.error("a plain delimiter");
      }
      delimiter.append(text.text());
      literal |= text.quoted();
    }
    List<ShellWord.Part> parts = new ArrayList<>();
    pending.add(new PendingDocument(delimiter.toString(), literal, operator.equals("<<-"), parts));
    return new ShellWord(parts);
  }

  /** Parses a substitution. A line break in it does not begin an earlier here-document. */
  ShellNode withOwnDocuments(Supplier<ShellNode> parser) {
    if (pending.size() > MAX_PENDING) {
      throw in.error("fewer here-documents on one line");
    }
    List<PendingDocument> outer = List.copyOf(pending);
    pending.clear();
    ShellNode body = parser.get();
    pending.addAll(0, outer);
    return body;
  }

  void readDocuments() {
    for (PendingDocument document : pending) {
      StringBuilder text = new StringBuilder();
      while (!in.atEnd()) {
        String line = readLine(document);
        if (line.equals(document.delimiter())) {
          break;
        }
        text.append(line).append('\n');
      }
      if (document.literal()) {
        document.parts().add(new ShellWord.Text(text.toString(), true));
      } else {
        document.parts().addAll(new ShellParser(in.embedded(text.toString())).document().parts());
      }
    }
    pending.clear();
  }

  /** Joins continued lines first, because they can spell the delimiter. */
  private String readLine(PendingDocument document) {
    in.takeWhile(c -> c == '\t' && document.stripsTabs());
    StringBuilder line = new StringBuilder();
    while (!in.atEnd() && !in.take("\n")) {
      if (document.literal() || !in.take("\\\n")) {
        line.append(in.take("\\\\") ? "\\\\" : String.valueOf(in.next()));
      }
    }
    return line.toString();
  }
}
