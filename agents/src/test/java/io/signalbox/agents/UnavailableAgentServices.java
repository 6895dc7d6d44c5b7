package io.signalbox.agents;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.PersonDirectory;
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
import io.signalbox.protocol.thread.ThreadStore;
import java.lang.reflect.Proxy;

/** Reports conversations and memory as unavailable, for tests without a database. */
public final class UnavailableAgentServices {
  public static final SharedAgentServices ONE = except(away(ActionLog.class));

  private UnavailableAgentServices() {}

  /** Returns services of which only the record of actions is available. */
  public static SharedAgentServices except(ActionLog actions) {
    return new SharedAgentServices(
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
        actions);
  }

  private static <T> T away(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, _, _) -> {
              throw RefusalException.notFound("there is no database here");
            }));
  }
}
