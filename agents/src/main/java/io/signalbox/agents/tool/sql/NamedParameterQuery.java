package io.signalbox.agents.tool.sql;

import io.signalbox.agents.tool.support.CallException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A query whose {@code :named} parameters were converted to JDBC placeholders. The parser
 * recognizes PostgreSQL strings, quoted names and comments, and leaves colons and question marks
 * inside them unchanged.
 *
 * @param sql the query with {@code ?} placeholders
 * @param names the parameter names in placeholder order
 */
record NamedParameterQuery(String sql, List<String> names) {
  private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$([A-Za-z_][A-Za-z0-9_]*)?\\$");

  NamedParameterQuery {
    names = List.copyOf(names);
  }

  static NamedParameterQuery parse(String text) throws CallException {
    return new QueryLexer(text).read();
  }

  private static final class QueryLexer {
    private final String text;
    private final StringBuilder sql = new StringBuilder();
    private final List<String> names = new ArrayList<>();
    private int position;

    QueryLexer(String text) {
      this.text = text;
    }

    NamedParameterQuery read() throws CallException {
      while (position < text.length()) {
        step();
      }
      return new NamedParameterQuery(sql.toString(), names);
    }

    private void step() throws CallException {
      char c = text.charAt(position);
      var dollar = DOLLAR_QUOTE.matcher(text).region(position, text.length());
      if (c == '\'') {
        copyTo(afterQuoted('\'', hasEscapes()));
      } else if (c == '"') {
        copyTo(afterQuoted('"', false));
      } else if (text.startsWith("--", position)) {
        copyTo(after("\n", position));
      } else if (text.startsWith("/*", position)) {
        copyTo(afterComment());
      } else if (c == '$' && !isNameCharacter(position - 1) && dollar.lookingAt()) {
        copyTo(after(dollar.group(), dollar.end()));
      } else if (text.startsWith("::", position) || text.startsWith(":=", position)) {
        copyTo(position + 2);
      } else if (c == ':'
          && position + 1 < text.length()
          && isNameStart(text.charAt(position + 1))) {
        readParameter();
      } else if (c == '?') {
        sql.append("??");
        position++;
      } else if (c == ';') {
        readTerminator();
      } else {
        copyTo(position + 1);
      }
    }

    private void readParameter() {
      int end = position + 1;
      while (isNameCharacter(end)) {
        end++;
      }
      names.add(text.substring(position + 1, end));
      sql.append('?');
      position = end;
    }

    /** Rejects text after a semicolon, which the driver would send as a separate statement. */
    private void readTerminator() throws CallException {
      if (!text.substring(position + 1).isBlank()) {
        throw CallException.invalid("/config/query: must be one statement");
      }
      position = text.length();
    }

    private boolean hasEscapes() {
      return position > 0
          && "eE".indexOf(text.charAt(position - 1)) >= 0
          && !isNameCharacter(position - 2);
    }

    private int afterQuoted(char quote, boolean escapes) {
      int end = position + 1;
      while (end < text.length()) {
        char c = text.charAt(end);
        if (c == '\\' && escapes) {
          end += 2;
        } else if (c != quote) {
          end++;
        } else if (end + 1 < text.length() && text.charAt(end + 1) == quote) {
          end += 2;
        } else {
          return end + 1;
        }
      }
      return text.length();
    }

    private int afterComment() {
      int depth = 0;
      int end = position;
      do {
        if (text.startsWith("/*", end)) {
          depth++;
          end += 2;
        } else if (text.startsWith("*/", end)) {
          depth--;
          end += 2;
        } else {
          end++;
        }
      } while (depth > 0 && end < text.length());
      return end;
    }

    private int after(String closing, int from) {
      int found = text.indexOf(closing, from);
      return found < 0 ? text.length() : found + closing.length();
    }

    private void copyTo(int end) {
      int until = Math.min(end, text.length());
      sql.append(text, position, until);
      position = until;
    }

    private boolean isNameCharacter(int index) {
      return index >= 0
          && index < text.length()
          && (isNameStart(text.charAt(index)) || Character.isDigit(text.charAt(index)));
    }

    private static boolean isNameStart(char c) {
      return c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }
  }
}
