package io.signalbox.http.rest.usage;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.thread.UsageQuery;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UsageCsvTest {
  @Test
  void aCellIsQuotedAndNeverAFormula() {
    LocalDate day = LocalDate.of(2026, 1, 5);
    List<ObjectNode> items =
        Stream.of("openai/m", "a,\"b\"\nc", "=1+1", " @SUM(A1)", "-2", null)
            .map(it -> Json.object().put("tag:t", it).put("calls", 3).put("estimatedCalls", 2))
            .toList();
    assertThat(
            UsageCsv.write(new UsageQuery(List.of("tag:t"), Map.of(), day, day), "all", items)
                .split("\r\n"))
        .extracting(line -> line.replaceAll(",+0\\.0+,2026-01-05,2026-01-05,all,2$", ""))
        .containsExactly(
            "tag:t,"
                + String.join(",", UsageCsv.TOTALS)
                + ",costDollars,from,to,covers,estimatedCalls",
            "openai/m,3",
            "\"a,\"\"b\"\"\nc\",3",
            "\"'=1+1\",3",
            "\"' @SUM(A1)\",3",
            "\"'-2\",3",
            ",3");
  }
}
