package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesSamples.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponsesBareItemsTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{id:'x'}",
        "{id:'x', role:'assistant'}",
        "{type:'message', id:'x', role:'assistant', status:'completed', content:[]}",
        "{type:'reasoning', id:'x', summary:[{type:'summary_text', text:'a'}]}",
        "{type:'reasoning', id:'x', encrypted_content:'', content:null}",
        "{type:'reasoning', ID:'x'}",
        "{type:'reasoning', id:'x', encrypted_content:'a', Encrypted_Content:null}",
        "{type:'image_generation_call', id:'x', result:null, size:'auto'}",
        "{type:'function_call', id:'x', call_id:'1', name:'f'}",
        "{type:'item_reference', id:'x', content:'a'}",
        "{type:'future_item', id:'x', status:'completed', parts:[]}"
      })
  void anItemWithoutItsContentIsFound(String item) {
    assertThat(ResponsesBareItems.findIds(raw("{input:[" + item + "]}"))).containsExactly("x");
  }

  @Test
  void completeItemsNeedNoLookup() {
    String request =
        """
        {input:[{id:'a', role:'user', content:''}, {content:[{id:'b'}]}, 'id',
          {type:'message', id:'c', role:'assistant', content:[{type:'output_text', text:'t'}]},
          {type:'reasoning', id:'d', summary:[], content:null, encrypted_content:'gAAA'},
          {type:'reasoning', id:'e', content:[{type:'reasoning_text', text:'t'}]},
          {type:'reasoning', id:null, summary:[]},
          {type:'function_call', id:'f', call_id:'1', name:'f', arguments:''},
          {type:'function_call_output', id:'g', call_id:'1', output:''},
          {type:'custom_tool_call_output', id:'h', call_id:'2', output:[]},
          {type:'apply_patch_call_output', id:'i', call_id:'3', status:'completed'},
          {type:'web_search_call', id:'j', status:'completed', action:{type:'search'}},
          {type:'additional_tools', id:'k', role:'developer', tools:[{type:'custom'}]},
          {type:'compaction_trigger', id:'l'}]}
        """;
    assertThat(ResponsesBareItems.findIds(raw(request))).isEmpty();
  }

  @Test
  void tooManyIdsAreRefused() {
    String request =
        IntStream.rangeClosed(0, ResponsesBareItems.MAX_IDS)
            .mapToObj(it -> "{type:'reasoning', id:'r" + it + "'}")
            .collect(Collectors.joining(",", "{input:[", "]}"));
    assertThatThrownBy(() -> ResponsesBareItems.findIds(raw(request)))
        .hasMessageContaining("at most 10000");
  }
}
