package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesSamples.json;
import static io.signalbox.formats.responses.ResponsesSamples.raw;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.wire.EarlierExchange;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class ResponsesHistoryTest {
  private static EarlierExchange past(String request, String response) {
    return new EarlierExchange(raw(request), json(response));
  }

  @Test
  void referencesAreFoundWithOrWithoutAType() {
    assertThat(
            ResponsesHistory.referencedIds(
                raw(
                    """
                    {previous_response_id:'r', input:[{id:'a'}, {id:'b', type:null}, {id:'a'},
                      {role:'user', id:'c', type:'item_reference'}, {id:'x', role:'user', content:'hi'},
                      {id:'y', type:'reasoning'}, {content:[{id:'z'}]}, 'id']}
                    """)))
        .containsExactly("r", "a", "b", "c");
  }

  @Test
  void aRequestWithoutReferencesIsLeftAlone() {
    RawJson request =
        raw("{previous_response_id:null, input:[{id:'m', role:'user', content:'a'}]}");
    assertThat(ResponsesHistory.expand(request, _ -> fail("Nothing is looked up.")))
        .isSameAs(request);
  }

  @Test
  void aChainIsExpandedInOrderWithoutItsInstructions() {
    Map<String, EarlierExchange> calls =
        Map.of(
            "r1", past("{instructions:'old', input:'a'}", "{output:[{id:'m1', type:'message'}]}"),
            "r2",
                past(
                    "{previous_response_id:'r1', input:[{role:'user', content:'b'}]}",
                    "{output:[{id:'m2', type:'message'}]}"),
            "m9",
                past(
                    "{input:'other'}",
                    "{output:[{id:'m8', type:'message'}, {id:'m9', type:'message'}]}"));
    assertThat(
            ResponsesHistory.expand(
                    raw("{previous_response_id:'r2', input:[{id:'m9'}], model:'m'}"),
                    id -> Objects.requireNonNull(calls.get(id)))
                .tree())
        .isEqualTo(
            json(
                """
                {model:'m', input:[{role:'user', content:'a'}, {id:'m1', type:'message'},
                  {role:'user', content:'b'}, {id:'m2', type:'message'}, {id:'m9', type:'message'}]}
                """));
  }

  @Test
  void inputItemsKeepTheirBytes() {
    String item = "{ \"role\" : \"user\", \"n\" : 1.50 }";
    RawJson earlier = RawJson.scan(("{\"input\":[" + item + "]}").getBytes(StandardCharsets.UTF_8));
    RawJson expanded =
        ResponsesHistory.expand(
            raw("{previous_response_id:'r'}"), _ -> new EarlierExchange(earlier, json("{}")));
    assertThat(expanded.bytes()).isEqualTo(earlier.bytes());
  }

  @Test
  void reasoningThatTheProviderDidNotKeepIsLeftOutWithTheIdsThatRequireIt() {
    EarlierExchange past =
        past(
            "{}",
            "{store:false, output:[{type:'reasoning', id:'rs'}, {type:'function_call', id:'fc', call_id:'1'}]}");
    assertThat(ResponsesHistory.expand(raw("{previous_response_id:'r'}"), _ -> past).field("input"))
        .isEqualTo(json("[{type:'function_call', call_id:'1'}]"));
  }

  @Test
  void endlessOrBrokenReferencesAreRefused() {
    EarlierExchange loop = past("{previous_response_id:'r'}", "{}");
    Map.of(
            "{previous_response_id:'r'}",
            "more than 500",
            "{previous_response_id:7}",
            "must be the id",
            "{input:[{id:'gone'}]}",
            "'gone'",
            "{input:[" + "{id:'a'},".repeat(500) + "{id:'a'}]}",
            "at most 500")
        .forEach(
            (request, words) ->
                assertThatThrownBy(() -> ResponsesHistory.expand(raw(request), _ -> loop))
                    .isInstanceOf(RefusalException.class)
                    .hasMessageContaining(words));
  }

  @Test
  void aClientKnowsTheResponseAndItsItems() {
    assertThat(ResponsesHistory.clientIds(json("{id:'r', output:[{id:'a'}, {}, {id:'b'}]}")))
        .containsExactly("r", "a", "b");
  }
}
