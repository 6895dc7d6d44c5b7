package io.signalbox.protocol.agent;

import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.memory.Knowledge;
import io.signalbox.protocol.memory.Memories;

/** What agents and people share beyond a single message. */
public record Commons(
    Conversations conversations,
    SessionJournals journals,
    Memories memories,
    Knowledge knowledge,
    Pushes pushes) {}
