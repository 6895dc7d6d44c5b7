package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.postgres.RetryPause;
import io.signalbox.journey.RecordingService.Received;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Three teams with ordinary noise, and twelve incidents that can be switched on in their traffic.
 */
final class PlantedIncidents {
  final RecordingService outside;
  private final Client admin;
  private final Client red;
  private final Client green;
  private final Client blue;
  private volatile boolean isBroken;
  private volatile int round;

  PlantedIncidents(Client admin, RecordingService outside) throws Exception {
    this.admin = admin;
    this.outside = outside;
    outside
        .on("/chat", this::answerAsModel)
        .on("/tool", this::answerAsTool)
        .on("/hook", _ -> Said.json(200, "{}"));
    put("secrets/hook", "{value: signing-key}");
    put("secrets/token", "{value: valid-token}");
    put("access-settings", "{separation: teams}");
    for (String team : List.of("red", "green", "blue")) {
      put(
          "channels/" + team,
          "{kind: webhook, config: {url: 'URL/hook/%s', secret: hook}}".formatted(team));
      put(
          "teams/" + team,
          "{leads: ['user:%1$s-lead'], members: ['user:%1$s-member'], models: ['*'], tools: ['*'], warn: {channels: [%1$s]}}"
              .formatted(team));
    }
    put("roles/worker", "{permissions: ['*']}");
    red = admin.keyFor("service:red/app", "worker");
    green = admin.keyFor("service:green/app", "worker");
    blue = admin.keyFor("service:blue/app", "worker");

    put(
        "providers/p",
        "{kind: openai, baseUrl: 'URL', prices: {m: {input: 10, output: 10}, first: {input: 10, output: 10}, dear: {input: 300, output: 300}, cached: {input: 10, output: 10, cachedInput: 1}}}");
    put("model-routes/smart", "{models: [{model: p/first}, {model: p/dear}]}");
    for (String tool :
        List.of(
            "crm", "order", "search", "export", "refund", "track", "stock", "book", "flaky",
            "wipe")) {
      put(
          "tools/" + tool,
          "{kind: http, description: d, risk: %s, parameters: {type: object, properties: {n: {type: integer}}}, config: {url: 'URL/tool/%s', method: post%s}%s}"
              .formatted(
                  tool.equals("book") ? "write, onUnknownOutcome: ask" : "read",
                  tool,
                  tool.equals("crm") ? ", credential: {secret: token}" : "",
                  tool.equals("stock") ? ", failsWhen: '.ok == false'" : ""));
    }
    put("policies/house", "{rules: [{id: never, effect: deny, tools: [wipe]}]}");
    Map<String, String> tools =
        Map.of(
            "researcher",
            "search",
            "returns",
            "refund",
            "tracker",
            "track",
            "stocker",
            "stock",
            "calm",
            "flaky",
            "writer",
            "");
    for (var it : tools.entrySet()) {
      agent(it.getKey(), it.getValue(), "Be kind.");
    }
    put("agents/greeter", "{model: p/old, instructions: Greet.}");
    put(
        "crews/report",
        "{members: [researcher, writer], tasks: [{name: find, member: researcher, description: Find.}, {name: write, member: writer, description: Write., accept: {expression: '.message != \"zqsorry\"', attempts: 1}}]}");
    admin.deploy("sync", "do: [{read: {call: tool, with: {tool: crm, arguments: {}}}}]");
    admin.deploy("booking", "do: [{book: {call: tool, with: {tool: book, arguments: '${ . }'}}}]");
    admin.deploy(
        "invoice",
        "do: [{read: {call: tool, with: {tool: order, arguments: {}}}}, {add: {set: {sum: '${ .total * 2 }'}}}]");
  }

  void put(String path, String yaml) throws Exception {
    new Crews(admin).put(path, yaml.replace("URL", outside.url()));
  }

  void agent(String name, String tool, String instructions) throws Exception {
    put(
        "agents/" + name,
        "{model: p/m, tools: [%s], instructions: '%s', limits: {modelCalls: 4}}"
            .formatted(tool, instructions));
  }

  /** Makes two guilty changes and two innocent ones, and breaks the services. */
  void plant() throws Exception {
    agent("returns", "refund", "Write zqwords.");
    put("policies/exports", "{rules: [{id: stop, effect: deny, tools: [export]}]}");
    agent("calm", "flaky", "Be brief.");
    put("policies/other", "{rules: [{id: none, effect: deny, tools: [unused]}]}");
    isBroken = true;
  }

  /** Sends one request of each kind, and now and then one that fails or is denied. */
  void sendRound(int number) throws Exception {
    round = number;
    for (String agent : List.of("returns", "tracker", "stocker", "greeter", "calm")) {
      chat(agent, "c" + round);
    }
    for (String workflow :
        List.of(
            "journey, name: sync",
            "journey, name: invoice",
            "journey, name: booking",
            "crews, name: report")) {
      green
          .post(
              "/v1/runs?wait=PT30S",
              "{workflow: {namespace: %s}, input: {topic: t, n: %d}}".formatted(workflow, round))
          .expect(201);
    }
    for (String model : List.of("smart", "p/cached", "p/slow", "p/flaky")) {
      complete(model);
    }
    for (String tool : round % 3 == 0 ? List.of("export", "wipe") : List.of("export")) {
      blue.post(
              "/jobs/j" + round + "/mcp",
              "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s, arguments: {}}}"
                  .formatted(tool))
          .expect(200);
    }
  }

  Client.Reply chat(String agent, String customer) throws Exception {
    return red.post(
        "/v1/agents/%s/sessions/%s/messages".formatted(agent, customer),
        "{content: Hello}",
        "Signalbox-On-Behalf-Of",
        customer);
  }

  Client.Reply complete(String model) throws Exception {
    return blue.post(
        "/v1/chat/completions",
        "{model: %s, messages: [{role: user, content: Hi %d}]}".formatted(model, round));
  }

  private Said answerAsTool(Received request) {
    String tool = request.path().substring("/tool/".length());
    if (tool.equals("flaky") && round % 12 == 0) {
      return Said.json(503, "{}");
    }
    return switch (isBroken ? tool : "") {
      case "crm" -> Said.json(401, "{}");
      case "search", "book" -> Said.json(500, "{}");
      case "order" -> Said.json(200, "{\"amount\":5}");
      case "stock" -> Said.json(200, "{\"ok\":false}");
      default -> Said.json(200, "{\"total\":5}");
    };
  }

  private Said answerAsModel(Received request) throws IOException {
    JsonNode body = Json.MAPPER.readTree(request.body());
    String model = body.path("model").asText();
    if (isBroken
        ? Set.of("old", "first").contains(model)
        : model.equals("flaky") && round % 12 == 0) {
      return Said.json(model.equals("old") ? 404 : 503, "{\"error\":{\"message\":\"Gone.\"}}");
    }
    if (model.equals("slow")) {
      RetryPause.of(Duration.ofMillis(isBroken ? 2000 : 300));
    }
    if (model.equals("cached") && !isBroken) {
      return Said.json(
          200,
          StubOpenAiModel.says("ok")
              .body()
              .replace(
                  "\"usage\":{", "\"usage\":{\"prompt_tokens_details\":{\"cached_tokens\":75},"));
    }
    String tool = body.at("/tools/0/function/name").asText();
    boolean wantsTool =
        !request.body().contains("tool_call_id") || (isBroken && tool.equals("track"));
    if (tool.matches("[a-z]+") && wantsTool && !body.path("tool_choice").asText().equals("none")) {
      return StubOpenAiModel.calls(
          tool, request.body().contains("zqwords") ? "{n: five}" : "{n: 5}");
    }
    return StubOpenAiModel.says(isBroken ? "zqsorry" : "Done.");
  }
}
