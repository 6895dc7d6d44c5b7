package io.signalbox.http;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.ClientDocumentSource;
import io.signalbox.protocol.access.PersonDirectory;
import io.signalbox.protocol.access.SignOnServices;
import io.signalbox.protocol.access.TerminalLoginStore;
import io.signalbox.protocol.account.ConnectionService;
import io.signalbox.protocol.action.ActionLog;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.calllog.CallJournal;
import io.signalbox.protocol.conversation.ConversationStore;
import io.signalbox.protocol.memory.KnowledgeDirectory;
import io.signalbox.protocol.memory.MemoryService;
import io.signalbox.protocol.policy.PolicyLinter;
import io.signalbox.protocol.recording.ReplayStore;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.HeldReplyStore;
import io.signalbox.protocol.thread.ThreadStore;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Reports conversations and memory as unavailable, for tests without a database. */
public final class UnavailableAgentServices {
  public static final SharedAgentServices ONE =
      new SharedAgentServices(
          away(ConversationStore.class),
          away(SessionJournalReader.class),
          away(MemoryService.class),
          away(KnowledgeDirectory.class),
          away(ThreadStore.class),
          away(CallLog.class),
          away(CallJournal.class),
          away(PolicyLinter.class),
          away(ReplayStore.class),
          away(PersonDirectory.class),
          away(ConnectionService.class),
          away(ActionLog.class));

  public static final SignOnServices SIGN_ON =
      new SignOnServices(away(TerminalLoginStore.class), away(ClientDocumentSource.class));

  private UnavailableAgentServices() {}

  static <T> T away(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              if (type == PersonDirectory.class && method.getName().equals("find")) {
                return Optional.empty();
              }
              if (type == SessionJournalReader.class && method.getName().equals("loadOwners")) {
                return CompletableFuture.completedStage(Map.of());
              }
              if (method.getName().equals("findResidentOwner")) {
                return Optional.empty();
              }
              if (method.getReturnType() == HeldReplyStore.class) {
                return away(HeldReplyStore.class);
              }
              throw RefusalException.notFound("there is no database here");
            }));
  }
}
