package io.signalbox.jq;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Compares the results of expressions with those of jq. */
class JqFunctionsTest {
  private static void gives(String expected, String expression, String input) {
    assertThat(JqEvaluation.all(expression, input).toString())
        .as(expression)
        .isEqualTo("[" + expected + "]");
  }

  @Test
  void wholeNumbersAreExactAndDecimalsStayAsTheyWere() {
    gives("3", "7 / 2 | floor", "null");
    gives("[2.5,2]", "[10 / 4, 10 / 5]", "null");
    gives("\"/page/3\"", "\"/page/\\(. / 50 | floor)\"", "150");
    gives("9223372036854775808", "9223372036854775807 + 1", "null");
    gives("12000000000000000000", "3000000000 * 4000000000", "null");
    gives("0.123456789012345678901", ".", "0.123456789012345678901");
    gives("\"1.10\"", "tostring", "1.10");
    gives("\"25000000.5\"", "\"\\(. + 0.5)\"", "25000000");
    gives("0.30000000000000004", "0.1 + 0.2", "null");
    gives("1000", ". * 1e3", "1");
    gives("true", "[1, 1.0, 1.00] | unique | length == 1", "null");
    gives("[2,-2,2]", "[5 % 3, -5 % 3, 5 % -3]", "null");
    gives("[3,-3,0]", "map(round)", "[2.5, -2.5, 0.4]");
  }

  @Test
  void nanBecomesNullAndInfinityTheLargestNumber() {
    gives("[null,1.7976931348623157E+308]", "[nan, infinite]", "null");
    gives("[true,false,true]", "[nan < nan, nan == nan, (nan | isnan)]", "null");
  }

  @Test
  void textsAreCountedAndCutByCharacters() {
    gives("\"🎉 party\"", "ascii_downcase", "\"🎉 Party\"");
    gives("\"a🎉\"", "explode | implode", "\"a🎉\"");
    gives("[2,\"🎉\",1]", "[length, .[1:], index(\"🎉\")]", "\"a🎉\"");
    gives("[\"a\",\"🎉\"]", "split(\"\")", "\"a🎉\"");
    gives("[\"x\",\"x \",\" x\"]", "[trim, ltrim, rtrim]", "\" x \"");
  }

  @Test
  void anEmptyMatchAdvances() {
    gives("\"abc\"", "gsub(\"^\\\\s*\"; \"\")", "\"abc\"");
    gives("\"-a-b-\"", "gsub(\"\"; \"-\")", "\"ab\"");
    gives("[\"\",\"a\",\"\"]", "[splits(\"\")]", "\"a\"");
    gives("[0,1]", "[match(\"\"; \"g\").offset]", "\"é\"");
  }

  @Test
  void timesAreInUtc() {
    gives("\"1970-01-01T00:00:00Z\"", "todate", "0");
    gives("1704164645", "fromdate", "\"2024-01-02T03:04:05Z\"");
    gives("1704153600", "strptime(\"%Y-%m-%d\") | mktime", "\"2024-01-02\"");
    gives("\"Tuesday 02 January 2024\"", "strftime(\"%A %d %B %Y\")", "1704164645");
    gives("[2024,0,2,3,4,5.25,2,1]", "gmtime", "1704164645.25");
  }

  @Test
  void updatesChangeOnlyTheSelectedPaths() {
    gives("{\"a\":[1,3]}", ".a[1] += 1", "{\"a\": [1, 2]}");
    gives("[1,0]", "(.[] | select(. >= 2)) |= empty", "[1, 5, 3, 0, 7]");
    gives("{\"a\":{\"b\":null}}", "pick(.a.b)", "{}");
    gives("[0,3,5]", "del(.[1], .[-2], .[2])", "[0, 1, 2, 3, 4, 5]");
    // what a place had is not changed by what comes after it
    gives("{\"a\":[{\"b\":1},{\"b\":1}],\"c\":2}", ".a |= [., .] | .c = 2", "{\"a\": {\"b\": 1}}");
    gives(
        "[{\"b\":9},{\"b\":2}]",
        "(.a.b, .a) |= (if type == \"object\" then [., .] else . + 1 end) | .a | .[0].b = 9",
        "{\"a\": {\"b\": 1}}");
  }

  @Test
  void functionsOfLists() {
    gives("true", "IN(1, 2)", "2");
    gives("[\"1\",\"2\"]", "INDEX(.[]; .id) | keys", "[{\"id\": 1}, {\"id\": 2}]");
    gives("[1,-2]", "[bsearch(5, 3)]", "[1, 5]");
    gives("[7]", "[limit(1; .[], error(\"looked too far\"))]", "[7]");
    gives("\"many\"", "if . > 1 then \"many\" end", "2");
    gives("[[1],[2,2]]", "group_by(.)", "[2, 1, 2]");
    gives("true", ". as $all | [tostream] | fromstream(.[]) == $all", "{\"a\": [1, {\"b\": []}]}");
  }

  @Test
  void anErrorIsCaughtWhereItArisesAndNotBehindIt() {
    gives("\"outside\"", "try ((try . catch \"inside\") | error(\"outside\")) catch .", "1");
    gives("null", "try error(null) catch .", "1");
    gives("[3,3]", ".[] as [$a] ?// $a | [$a, $a]", "[3]");
  }

  @Test
  void functionsHaveLexicalScope() {
    gives("[1,3]", "1 as $x | def f: $x; 2 as $x | [f, $x + 1]", "null");
    gives("[5,6,6,7]", "def f(g): g | g; [f(. + 1, . + 2)]", "3");
    gives("55", "def sum($n): if $n == 0 then 0 else $n + sum($n - 1) end; sum(10)", "null");
  }

  @Test
  void nullHasNoKey() {
    gives("[false,false]", "[has(\"a\"), has(0)]", "null");
    gives("\"refused\"", "try has(0) catch \"refused\"", "1");
  }
}
