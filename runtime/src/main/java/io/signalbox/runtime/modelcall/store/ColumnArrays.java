package io.signalbox.runtime.modelcall.store;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rows that a statement reads as a table. Each column is sent as one array, so the statement's text
 * and plan do not depend on the number of rows.
 */
final class ColumnArrays {
  private final Layout layout;
  private final List<@Nullable Object[]> rows = new ArrayList<>();

  /** The columns, each written as its name and its SQL type. */
  record Layout(List<String> names, List<String> types) {
    static Layout of(String columns) {
      List<String> words = List.of(columns.strip().split("[\\s,]+"));
      return new Layout(everyOther(words, 0), everyOther(words, 1));
    }

    private static List<String> everyOther(List<String> words, int first) {
      return IntStream.range(0, words.size() / 2).mapToObj(i -> words.get(2 * i + first)).toList();
    }

    /** Returns a query for the rows, with one parameter for each column. */
    String query() {
      StringJoiner values = new StringJoiner(", ", "select ", "");
      for (int i = 0; i < names.size(); i++) {
        values.add("cast(unnest(?) as %s) as %s".formatted(types.get(i), names.get(i)));
      }
      return values.toString();
    }
  }

  ColumnArrays(Layout layout) {
    this.layout = layout;
  }

  static String literal(Stream<?> elements) {
    return elements.map(String::valueOf).collect(Collectors.joining(",", "{", "}"));
  }

  /** Adds a row. A value is bytes, null, an optional value, or is sent as its text. */
  void add(@Nullable Object... row) {
    rows.add(row);
  }

  boolean isEmpty() {
    return rows.isEmpty();
  }

  /** Returns the parameters of {@link Layout#query}. */
  Stream<Object> parameters() {
    return IntStream.range(0, layout.types().size()).mapToObj(this::array);
  }

  private Object array(int column) {
    boolean binary = layout.types().get(column).equals("bytea");
    @Nullable Object[] values = binary ? new byte[rows.size()][] : new String[rows.size()];
    for (int row = 0; row < values.length; row++) {
      Object given = rows.get(row)[column];
      Object value = given instanceof Optional<?> optional ? optional.orElse(null) : given;
      values[row] = binary || value == null ? value : storable(value.toString());
    }
    return values;
  }

  /** PostgreSQL cannot store NUL, and one in a model's name must not fail the other rows. */
  static String storable(String text) {
    return text.replace('\0', '\ufffd');
  }
}
