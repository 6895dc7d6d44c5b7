package io.signalbox.agents;

import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.agent.Commons;
import io.signalbox.protocol.agent.SessionJournals;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.memory.Knowledge;
import io.signalbox.protocol.memory.Memories;
import java.lang.reflect.Proxy;

/** For tests without a database: conversations and memory are out of reach. */
public final class NoCommons {
  public static final Commons ONE =
      new Commons(
          away(Conversations.class),
          away(SessionJournals.class),
          away(Memories.class),
          away(Knowledge.class),
          away(Pushes.class));

  private NoCommons() {}

  private static <T> T away(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, _, _) -> {
              throw Refusing.missing("there is no database here");
            }));
  }
}
