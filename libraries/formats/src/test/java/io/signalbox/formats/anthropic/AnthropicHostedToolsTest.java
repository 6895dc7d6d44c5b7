package io.signalbox.formats.anthropic;

import static io.signalbox.formats.anthropic.AnthropicSamples.HELLO;
import static io.signalbox.formats.anthropic.AnthropicSamples.json;
import static io.signalbox.formats.anthropic.AnthropicSamples.prompt;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.formats.PromptTool;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AnthropicHostedToolsTest {
  private final AnthropicClientCodec codec = new AnthropicClientCodec();

  private static RawJson raw(String fields) {
    return RawJson.of(json("{" + fields + "}"));
  }

  @ParameterizedTest
  @CsvSource({
    "bash_20250124,command",
    "text_editor_20250124,old_str",
    "text_editor_20250728,insert_text",
    "memory_20250818,new_path",
    "computer_20251124,coordinate"
  })
  void aToolThatTheClientRunsGetsASchemaAndIsNotHosted(String type, String property) {
    String fields = HELLO + ",tools:[{type:'" + type + "',name:'n'}]";

    var tool = (PromptTool.Function) prompt(fields).tools().offered().getFirst();

    assertThat(tool.parameters().path("properties").has(property)).isTrue();
    assertThat(codec.hostedTools(raw(fields))).isEmpty();
  }

  @Test
  void hostedToolsIncludeServersSkillsAndUnknownTypes() {
    RawJson request =
        raw(
            """
            tools:[{name:'f'},{type:'custom'},{type:'web_search_20250305'},{type:'web_fetch_20260209'},
              {type:'code_execution_20250825'},{type:'tool_search_tool_regex'},{type:'bash_remote_20300101'}],
            mcp_servers:[{url:'u'}],container:{skills:[{skill_id:'pdf'}]}
            """);

    assertThat(codec.hostedTools(request))
        .containsExactlyInAnyOrder(
            "web_search",
            "web_fetch",
            "code_execution",
            "tool_search",
            "bash_remote",
            "mcp",
            "skills");
  }

  @ParameterizedTest
  @ValueSource(strings = {"definition", "d\\u0065finition", "defini\\u0074ion"})
  void aHostedToolThatAMessageDefinesIsFound(String field) {
    String body =
        json("{messages:[{content:[{type:'tool_addition',tool:{NAME:{type:'web_search_20250305'}}}]}]}")
            .toString()
            .replace("NAME", field);

    assertThat(codec.hostedTools(RawJson.scan(body.getBytes(StandardCharsets.UTF_8))))
        .containsExactly("web_search");
  }
}
