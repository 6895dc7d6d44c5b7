package io.signalbox.agents.session;

import io.signalbox.agents.guardrail.enforcement.GuardrailEnforcer;
import io.signalbox.agents.model.call.ModelCallServices;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.tool.RunCommandSender;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.function.Function;

/** The dependencies that all sessions on a node share. */
public record SessionDependencies(
    SessionSettings settings,
    Function<ModelRequest, ProviderResult<ModelAnswer>> model,
    ModelCallServices modelCalls,
    RunCommandSender runs,
    GuardrailEnforcer guardrails,
    BlobStore blobs,
    SharedAgentServices services,
    SessionReplayCache sessions,
    long maxMessageBytes) {

  /** Returns a part of a session's state with its blobs loaded. It blocks. */
  <T> T resolve(SessionState state, T part) {
    return state.inline() ? part : Blocking.await(blobs.resolve(state.id().tenant(), part));
  }

  ConversationContextLoader contextLoader() {
    return new ConversationContextLoader(
        services, new HandoffLoader(services.journals(), blobs, sessions, deletedMemories()));
  }

  SessionGuardrails sessionGuardrails() {
    return new SessionGuardrails(guardrails, blobs);
  }

  DeletedMemoryFilter deletedMemories() {
    return new DeletedMemoryFilter(services);
  }

  RemoteReplyFinder remoteReplies() {
    return new RemoteReplyFinder(services.journals(), sessions);
  }

  ReplyRecorder replyRecorder() {
    return new ReplyRecorder(services, blobs, guardrails);
  }
}
