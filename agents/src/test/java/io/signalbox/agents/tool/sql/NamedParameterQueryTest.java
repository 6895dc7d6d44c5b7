package io.signalbox.agents.tool.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.agents.tool.support.CallException;
import org.junit.jupiter.api.Test;

class NamedParameterQueryTest {
  @Test
  void namedParametersBecomePositionalInOrder() throws CallException {
    var query =
        NamedParameterQuery.parse("select * from t where a = :a and b > :b_2 and c = :a;  ");
    assertThat(query.sql()).isEqualTo("select * from t where a = ? and b > ? and c = ?");
    assertThat(query.names()).containsExactly("a", "b_2", "a");
  }

  @Test
  void textThatOnlyResemblesAParameterIsUnchanged() throws CallException {
    for (var text :
        new String[] {
          "select ':a', 'it''s :a', E'\\':a', \":a\", x::int, f(a := 1), a[1:2]",
          "select 1 -- :a\n, 2 /* :a /* :b */ :c */, $$ :a ; $$, $tag$ :a $$ $tag$",
        }) {
      var query = NamedParameterQuery.parse(text);
      assertThat(query.names()).isEmpty();
      assertThat(query.sql()).isEqualTo(text);
    }
  }

  @Test
  void operatorsWithQuestionMarksReachTheDatabase() throws CallException {
    assertThat(NamedParameterQuery.parse("select a ? 'k', '?'").sql())
        .isEqualTo("select a ?? 'k', '?'");
  }

  @Test
  void aSecondStatementIsRefused() {
    assertThatThrownBy(() -> NamedParameterQuery.parse("select ';'; drop table t"))
        .isInstanceOf(CallException.class)
        .hasMessageContaining("one statement");
  }
}
