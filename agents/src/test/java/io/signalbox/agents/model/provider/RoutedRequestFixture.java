package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ModelRoute;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;

/** Sends requests through a route to a stub server. The JSON has single quotes. */
abstract class RoutedRequestFixture {
  static final String GO = "'messages':[{'role':'user','content':'Go'}]";
  static final String COMPLETION = ChatContract.BODY.formatted("{\"content\":\"fine\"}", "stop");
  static final String RESPONSE =
      "{'id':'r','status':'completed','output':[{'type':'message','content':[{'type':'output_text','text':'fine'}]}]}";
  static final String MESSAGE =
      "{'content':[{'type':'text','text':'fine'}],'stop_reason':'end_turn'}";
  static final String CANDIDATES =
      "{'candidates':[{'content':{'parts':[{'text':'fine'}]},'finishReason':'STOP'}]}";

  final StubProviderServer server = new StubProviderServer();
  private final ModelDispatcher models =
      ProviderCalls.dispatcher(
          """
          openai { base-url = "%1$s/v1", api-key = the-key, apis = [chat, responses] }
          anthropic { base-url = "%1$s/v1", api-key = the-key }
          gemini { base-url = "%1$s/v1beta/openai", api-key = the-key }
          """
              .formatted(server.at("")));
  String caller = "alice";
  boolean isDirect;
  String routeOptions = "";
  String targetOptions = "";

  @AfterEach
  void stop() {
    server.close();
  }

  static JsonNode json(String text) {
    return ProviderCalls.request(ModelApi.CHAT, "{'it':" + text + "}").body().field("it");
  }

  void answer(String... bodies) {
    Stream.of(bodies).forEach(it -> server.willAnswer(200, it.replace('\'', '"')));
  }

  void refuse(String message) {
    server.willAnswer(
        400, Json.object().set("error", Json.object().put("message", message)).toString());
  }

  ProviderResult<ObjectNode> forward(String model, ModelApi api, String body) {
    ModelRoute route =
        Json.MAPPER.convertValue(
            json(
                "{'name':'r','description':'','retries':0,'live':true,'circuit':{'failures':0,'resetAfter':'PT1S'},%s'models':[{%s'model':'%s','order':0,'weight':1}]}"
                    .formatted(routeOptions, targetOptions, model)),
            ModelRoute.class);
    server.got.clear();
    return models.forward(
        new ProviderCall(
            "tenant",
            isDirect
                ? Deployment.direct(model)
                : new Deployment(route, route.models().getFirst(), caller),
            ProviderCalls.request(api, body),
            new ResponseIdentity("id", "r", Instant.EPOCH),
            ModelTimeouts.NONE,
            Optional.empty()));
  }

  /** Returns the bodies that the provider got for a request that it answered in the end. */
  List<JsonNode> sent(String model, ModelApi api, String body) {
    ProviderCalls.answered(forward(model, api, body));
    return server.got.stream().map(StubProviderServer.Got::body).toList();
  }
}
