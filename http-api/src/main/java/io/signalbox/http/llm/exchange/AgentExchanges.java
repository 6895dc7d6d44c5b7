package io.signalbox.http.llm.exchange;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.AttachmentMedia;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.codec.ClientRequests;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.llm.error.ModelProblems;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Lets a client of any model API message one of the gateway's agents. All methods are pure. */
final class AgentExchanges {
  /**
   * Builds the input of {@code ask-agent}. The last message is the agent's task, and the earlier
   * messages are its data.
   */
  static ObjectNode input(ApiCall call, ClientRequest request) {
    ObjectNode chat = ClientRequests.asChat(request);
    List<JsonNode> messages = chat.path("messages").valueStream().toList();
    if (messages.isEmpty() || !chat.path("tools").isEmpty()) {
      throw ModelProblems.invalidParameter(
          "model", "names an agent, so the request must have messages and must not have tools");
    }
    ObjectNode data = Json.object();
    messages
        .subList(0, messages.size() - 1)
        .forEach(it -> data.withArrayProperty("conversation").add(withoutFiles(it)));
    List<Attachment> files = newestFiles(messages);
    ObjectNode input =
        Json.object()
            .put("model", request.model())
            .put("owner", ownerOf(call))
            .put("instructed", request.body().field("instructions").isTextual())
            .put("agent", request.model().substring(AdmittedRequest.AGENT_PREFIX.length()))
            .put("message", ChatFormat.text(messages.getLast().path("content")))
            .put("session", "");
    input.set("request", chat);
    if (!files.isEmpty()) {
      JsonNode attachments = Attachment.toJson(files);
      Attachment.findError(attachments)
          .ifPresent(
              it -> {
                throw ModelProblems.invalidParameter("messages", "has files whose list " + it);
              });
      input.set(Attachment.FIELD, attachments);
    }
    // This content enters a run, so it gets the checks of any other run input.
    return (ObjectNode) RequestBodyReader.parse(RawJson.serialize(input.set("data", data)));
  }

  /**
   * A client repeats its whole conversation, so older files are only named. The last message keeps
   * all of its own, and is refused if they are too many.
   */
  static List<Attachment> newestFiles(List<JsonNode> messages) {
    return messages.stream().flatMap(AgentExchanges::files).toList().reversed().stream()
        .distinct()
        .limit(Math.max(Attachment.MAX_COUNT, files(messages.getLast()).distinct().count()))
        .toList()
        .reversed();
  }

  private static Stream<Attachment> files(JsonNode message) {
    return ChatCompletions.blocks(message).stream()
        .filter(ContentBlock.Media.class::isInstance)
        .flatMap(it -> AttachmentMedia.of((ContentBlock.Media) it).stream());
  }

  /** The files of earlier messages are attached, so their bytes must not be repeated as data. */
  private static JsonNode withoutFiles(JsonNode message) {
    return files(message).findAny().isEmpty()
        ? message
        : Json.object()
            .put("role", message.path("role").asText())
            .put("content", ChatFormat.text(message.path("content")))
            .set(Attachment.FIELD, Json.tree(files(message).map(Attachment::label).toList()));
  }

  /** Builds the request for the agent's run. Only a user's message is a trusted task. */
  static RunStarter.StartRequest startRequest(JsonNode input) {
    RunStarter.StartRequest request = RunStarter.StartRequest.builtin("ask-agent", input);
    JsonNode messages = input.at("/request/messages");
    return messages.path(messages.size() - 1).path("role").asText().equals("user")
        ? request
        : request.withUntrustedInput();
  }

  /** Converts the output of {@code ask-agent} to a chat completion. */
  static ObjectNode completion(ResponseIdentity identity, JsonNode output, Usage usage) {
    List<ContentBlock> blocks = new ArrayList<>();
    blocks.add(new ContentBlock.Text(AgentReplyText.joined(output).path("message").asText()));
    for (Attachment file : Attachment.listOf(output.path(Attachment.FIELD))) {
      blocks.add(AttachmentMedia.toMedia(file));
    }
    var finish = new ModelReply.Finish(ModelReply.FinishReason.STOP, "");
    TokenUsage tokens = TokenUsage.of(usage.inputTokens(), usage.outputTokens());
    return ChatCompletions.of(
        identity, new ModelReply("", identity.model(), blocks, finish, tokens));
  }

  /** Returns the text that identifies the caller together with its end user. */
  static String ownerOf(ApiCall call) {
    return call.caller().id() + call.caller().owner().endUser().map(it -> "\n" + it).orElse("");
  }
}
