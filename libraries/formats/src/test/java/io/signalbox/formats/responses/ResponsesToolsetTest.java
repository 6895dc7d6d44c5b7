package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesSamples.CLIENT;
import static io.signalbox.formats.responses.ResponsesSamples.IDENTITY;
import static io.signalbox.formats.responses.ResponsesSamples.fieldOfEach;
import static io.signalbox.formats.responses.ResponsesSamples.json;
import static io.signalbox.formats.responses.ResponsesSamples.raw;
import static io.signalbox.formats.responses.ResponsesSamples.reply;
import static io.signalbox.formats.responses.ResponsesSamples.translate;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.ContentBlock.ToolCall;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponsesToolsetTest {
  private static List<String> names(ClientTranslation translation) {
    return translation.prompt().tools().offered().stream()
        .map(it -> it instanceof PromptTool.Function function ? function.name() : "native")
        .toList();
  }

  private static JsonNode item(ClientTranslation translation, String name, String arguments) {
    return translation
        .encodeReply(IDENTITY, reply(FinishReason.TOOL_CALLS, new ToolCall("c", name, arguments)))
        .at("/output/0");
  }

  @Test
  void flattenedNamesAreValidAndUniqueAndMapBack() {
    String longName = "t".repeat(70);
    ClientTranslation translation =
        translate(
            """
            {input:'a', tools:[{type:'function', name:'n__f'}, {type:'function', name:'1.a'},
              {type:'namespace', name:'n', tools:[{type:'function', name:'f'},
                {type:'function', name:'%s1'}, {type:'function', name:'%s2'}]}]}
            """
                .formatted(longName, longName));
    assertThat(names(translation))
        .doesNotHaveDuplicates()
        .allMatch(it -> it.matches("[A-Za-z_][\\w-]{0,63}"));
    List<JsonNode> items =
        names(translation).stream().map(it -> item(translation, it, "{}")).toList();
    assertThat(fieldOfEach(items, "name"))
        .containsExactly("n__f", "1.a", "f", longName + 1, longName + 2);
    assertThat(fieldOfEach(items, "namespace")).containsExactly("", "", "n", "n", "n");
  }

  @Test
  void aCustomToolDescribesItsGrammarAndTakesRawText() {
    ClientTranslation translation =
        translate(
            """
            {tool_choice:{type:'custom', name:'run'}, input:[{role:'user', content:'a'},
              {type:'additional_tools', tools:[{type:'namespace', name:'functions', description:'Group.',
                tools:[{type:'custom', name:'run', description:'Runs.',
                        format:{type:'grammar', syntax:'lark', definition:'start: WORD'}}]}]}]}
            """);
    Prompt.Tools tools = translation.prompt().tools();
    assertThat(((PromptTool.Function) tools.offered().getFirst()).description())
        .containsSubsequence("Group.", "Runs.", "lark", "start: WORD");
    assertThat(tools.choice()).contains(new Prompt.ToolChoice.Named("run"));
    assertThat(item(translation, "run", "{\"input\":\"ls\"}"))
        .isEqualTo(
            json(
                "{id:'ctc_7_0', type:'custom_tool_call', status:'completed', call_id:'c', name:'run', namespace:'functions', input:'ls'}"));
    assertThat(item(translation, "run", "{} ls").path("input").asText()).isEqualTo("{} ls");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {type:'local_shell'} | local_shell_call | {command:['ls'], env:{}}
          {type:'shell', environment:{type:'local'}} | shell_call | {commands:['ls']}
          {type:'apply_patch'} | apply_patch_call | {type:'delete_file', path:'a'}
          {type:'tool_search', execution:'client'} | tool_search_call | {query:'q'}
          """)
  void aBuiltInCallReturnsAsTheModelWroteIt(String tool, String itemType, String arguments) {
    ClientTranslation translation = translate("{input:'a', tools:[" + tool + "]}");
    String name = names(translation).getFirst();
    JsonNode item = item(translation, name, json(arguments).toString());
    assertThat(item.path("type").asText()).isEqualTo(itemType);
    assertThat(translate("{input:[" + item + "]}").prompt().turns().getFirst().blocks())
        .containsExactly(new ToolCall("c", name, json(arguments).toString()));
    assertThat(item(translation, name, "{\"comm").path("type").asText()).isEqualTo("function_call");
  }

  @Test
  void searchesAndUpdatesChangeTheOfferedTools() {
    String request =
        """
        {%s tools:[{type:'function', name:'a'}, {type:'function', name:'b'}, {type:'web_search'}],
         input:[{type:'tool_search_output', call_id:'1', execution:'client',
                 tools:[{type:'namespace', name:'n', tools:[{type:'function', name:'c'}]}]},
                {type:'configuration_update', tools:{%s}}]}
        """;
    ClientTranslation found = translate(request.formatted("", ""));
    assertThat(names(found)).containsExactly("a", "b", "native", "n__c");
    assertThat(found.prompt().turns().toString()).contains("now available: n__c");
    assertThat(
            names(
                translate(
                    request.formatted(
                        "", "remove:[{type:'namespace', name:'n'}, {type:'web_search'}]"))))
        .containsExactly("a", "b");
    assertThat(
            names(
                translate(
                    request.formatted(
                        "",
                        "replace:[{reference:{type:'function', name:'b'}}, {definition:{type:'custom', name:'d'}}]"))))
        .containsExactly("b", "d");
    assertThat(
            names(
                translate(
                    request.formatted(
                        "tool_choice:{type:'allowed_tools', mode:'auto', tools:[{type:'function', name:'c'}]},",
                        ""))))
        .containsExactly("n__c");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {tools:[{type:'function'}, {type:'shell'}, {type:'computer'}], prompt:null} | ""
          {tools:[{type:'tool_search', execution:'client'}, {type:'apply_patch'}]} | ""
          {tools:[{type:'web_search_preview_2025_03_11'}, {type:'mcp'}]} | mcp web_search
          {tools:[{type:'tool_search'}, {type:'shell', environment:{type:'container_auto'}}]} | shell tool_search
          {Tools:[{type:'novel'}, {type:'function', Type:'mcp'}], prompt:{id:'p'}} | novel prompt unknown
          {input:[{type:'additional_tools', tools:[{type:'namespace', tools:[{type:'mcp'}]}]}]} | mcp
          {input:[{type:'tool_search_output', tools:[{type:'file_search'}]}]} | file_search
          {input:[{tools:{add:[{definition:{type:'mcp'}}, {reference:{type:'function'}}], remove:[{type:'clock'}]}}]} | mcp
          {input:[{type:'mcp_list_tools', tools:[{name:'a'}]}, {role:'user', content:'tools'}]} | ""
          """)
  void hostedToolsAreFoundWhereverTheyAreDeclared(String request, String expected) {
    assertThat(String.join(" ", CLIENT.hostedTools(raw(request)))).isEqualTo(expected);
  }

  @Test
  void anEscapedFieldNameHidesNoHostedTool() {
    String request =
        json("{input:[{tools:[{type:'mcp'}]}]}").toString().replace("tools", "t\\u006Fols");
    assertThat(CLIENT.hostedTools(RawJson.scan(request.getBytes(StandardCharsets.UTF_8))))
        .containsExactly("mcp");
  }
}
