package io.signalbox.bench.conversations;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.bench.conversations.ConversationOutcome.Question;
import java.io.IOException;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** An application's chat with a hosted agent, whose customer confirms every call when asked. */
final class HostedChatClient implements ConversationPlayback.Agent {
  private final PlaybackClient client;
  private final ConversationPlayback playback;
  private final String agent;
  private final String session;
  private final Set<String> confirmed = new HashSet<>();
  private int messages;

  HostedChatClient(PlaybackClient client, String agentName, ConversationPlayback playback) {
    this.client = client;
    this.playback = playback;
    this.agent = "/v1/agents/" + agentName;
    this.session = agent + "/sessions/" + playback.endUser;
  }

  @Override
  public String send(String message) throws IOException, InterruptedException {
    messages++;
    var body = Map.of("content", message, "messageId", "message-" + messages);
    long deadline = System.nanoTime() + PlaybackClient.TIMEOUT.toNanos();
    while (true) {
      // The same messageId returns the state of the same turn.
      JsonNode response;
      try {
        response = client.send("POST", session + "/messages", body);
      } catch (PlaybackClient.UnavailableException e) {
        response = TextNode.valueOf(e.toString());
      }
      if (response.has("reply")) {
        return response.at("/reply/message").asText();
      }
      if (System.nanoTime() - deadline > 0) {
        // Otherwise the turn could take the replies of this agent's next conversation.
        client.send("POST", session + "/interrupt");
        throw new IOException("The turn did not end in time: " + response);
      }
      if (response.path("waitingFor").findValuesAsText("kind").contains("confirmation")) {
        confirm();
      }
      Thread.sleep(PlaybackClient.POLL_INTERVAL);
    }
  }

  private void confirm() throws IOException, InterruptedException {
    for (JsonNode wait : client.send("GET", session).path("waiting")) {
      String id = wait.path("waitId").asText();
      if (wait.path("for").asText().equals("confirmation") && confirmed.add(id)) {
        JsonNode steered = wait.path("steered");
        playback.record(
            new Question(
                Question.CUSTOMER,
                wait.path("tool").asText(),
                steered.isEmpty() ? "confirm" : "taint",
                steered.isEmpty() ? "The call needs a confirmation." : steered.toString()));
        client.send(
            "POST",
            session + "/waits/" + PlaybackClient.encode(id) + "/answer",
            Map.of("confirmed", true));
      }
    }
  }

  @Override
  public int maxModelCalls() throws IOException, InterruptedException {
    return client.send("GET", agent).at("/limits/modelCalls").asInt();
  }
}
