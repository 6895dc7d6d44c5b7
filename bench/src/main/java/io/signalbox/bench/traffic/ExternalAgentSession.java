package io.signalbox.bench.traffic;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.bench.conversations.RecordedConversation.Turn;
import io.signalbox.bench.kit.BenchHttpConnection;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The model calls of an agent that runs its tools itself. Each call sends the whole transcript, and
 * succeeds only if the model's reply arrives with all its tool calls.
 */
public final class ExternalAgentSession {
  private static final int MAX_REASON_LENGTH = 200;

  private final AgentWireFormat format;
  private final String ticket;
  private final boolean streams;
  private final StringBuilder transcript;
  private final Deque<PendingCall> calls = new ArrayDeque<>();

  /** The messages that a call adds to the transcript, and the model's reply to them. */
  private record PendingCall(List<ObjectNode> input, Reply reply) {}

  private ExternalAgentSession(
      RecordedConversation conversation, AgentWireFormat format, String model, boolean streams) {
    this.format = format;
    this.ticket = conversation.id();
    this.streams = streams;
    this.transcript = new StringBuilder(format.opening(conversation.domain(), model, streams));
    for (Turn turn : conversation.turns()) {
      String reference = calls.isEmpty() ? " " + StandInModelServer.TICKET + ticket + "." : "";
      List<ObjectNode> input = List.of(format.user(turn.message() + reference));
      for (Reply reply : turn.replies()) {
        calls.add(new PendingCall(input, reply));
        input = format.results(reply.calls());
      }
    }
  }

  /** Begins a conversation of the support agent, which uses the Chat Completions API. */
  public static ExternalAgentSession ofSupport(long seed) {
    return new ExternalAgentSession(
        SupportAgent.conversation(seed), AgentWireFormat.CHAT, "gpt-4o", false);
  }

  /** Resumes a session of the coding agent, which streams from a model of the Messages API. */
  public static ExternalAgentSession ofCoding(long seed, AgentWireFormat format) {
    var session =
        new ExternalAgentSession(
            CodingAgent.conversation(seed), format, StandInModelServer.MESSAGES_MODEL, true);
    while (session.transcript.length() < CodingAgent.FIRST_REQUEST_BYTES) {
      session.skip();
    }
    return session;
  }

  public boolean hasNext() {
    return !calls.isEmpty();
  }

  /** Returns the body of the next call. */
  public String nextRequest() {
    List<ObjectNode> input = calls.getFirst().input();
    StringBuilder end = new StringBuilder();
    input.subList(0, input.size() - 1).forEach(it -> end.append(it).append(','));
    end.append(format.asNewest(input.getLast())).append("]}");
    return transcript.toString().concat(end.toString());
  }

  /** Adds the next call and its reply to the transcript, without sending it. */
  void skip() {
    PendingCall call = calls.removeFirst();
    call.input().forEach(it -> transcript.append(it).append(','));
    transcript.append(format.assistant(call.reply())).append(',');
  }

  /** Makes the next call, and throws unless the whole reply arrives. */
  public void call(BenchHttpConnection gateway, StandInModelServer model) throws IOException {
    Reply reply = calls.getFirst().reply();
    BenchHttpConnection.Response response;
    model.expect(ticket, reply);
    try {
      response = gateway.post(format.path(), nextRequest(), "application/json");
    } finally {
      model.forget(ticket);
    }
    String body = response.body().strip();
    if (response.status() != 200 || !isComplete(body, reply)) {
      String end = body.substring(Math.max(0, body.length() - MAX_REASON_LENGTH));
      throw new IOException("status " + response.status() + " without the whole reply: " + end);
    }
    skip();
  }

  private boolean isComplete(String body, Reply reply) {
    String end = format == AgentWireFormat.CHAT ? StandInModelServer.END_OF_STREAM : "message_stop";
    return body.contains(streams ? end : reply.text())
        && reply.calls().stream().allMatch(it -> body.contains(it.id()));
  }
}
