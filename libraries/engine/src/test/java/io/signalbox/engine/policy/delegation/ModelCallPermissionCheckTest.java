package io.signalbox.engine.policy.delegation;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.engine.policy.delegation.ModelCallPermissionCheck.Result;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Permissions;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelCallPermissionCheckTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          model:openai/m:call | m | {} | m
          model:openai/fast:call | fast | {} | denied model:fast:call
          model:route/fast:call | fast | {} | fast
          model:fast:call | openai/fast | {} | denied model:openai/fast:call
          model:anthropic/m:call | m | {} | denied model:m:call
          model:claude-x:call | claude-x | {} | claude-x
          model:anthropic/*:call | claude-x | {} | anthropic/claude-x
          model:openai/*:call | claude-x | {} | openai/claude-x
          model:m:call | m | {"tools":[{"type":"function"},{"type":"custom"}]} | m
          model:m:call | m | {"web_search_options":{}} | denied provider-tool:web_search:use
          model:m:call | m | {"tools":[{"type":"mcp"}]} | denied provider-tool:mcp:use
          model:m:call | m | {"models":["other"]} | denied provider-tool:fallbacks:use
          model:m:call | m | {"Fallbacks":["other"]} | denied provider-tool:fallbacks:use
          model:m:call | m | {"models":[],"container":null} | m
          model:m:call provider-tool:mcp:use | m | {"tools":[{"type":"mcp"}]} | m
          """)
  void aCallReachesOnlyAModelAndToolsThatItsCallerMayUse(
      String permissions, String model, String request, String expected) throws Exception {
    Set<Grant> grants =
        Stream.of(permissions.split(" ", -1))
            .map(it -> new Grant("*", it))
            .collect(Collectors.toSet());
    assertThat(
            ModelCallPermissionCheck.check(
                new Permissions(List.of(grants)),
                Set.of("fast"),
                model,
                Json.MAPPER.readTree(request)))
        .isEqualTo(
            expected.startsWith("denied ")
                ? new Result.Denied(expected.substring("denied ".length()))
                : new Result.Allowed(expected));
  }
}
