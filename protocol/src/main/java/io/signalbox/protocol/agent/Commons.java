package io.signalbox.protocol.agent;

import io.signalbox.protocol.a2a.Pushes;
import io.signalbox.protocol.conversation.Conversations;
import io.signalbox.protocol.memory.Knowledge;
import io.signalbox.protocol.memory.Memories;

/** The services that hold the data which agents and people share across messages. */
public record Commons(
    Conversations conversations,
    SessionJournals journals,
    Memories memories,
    Knowledge knowledge,
    Pushes pushes) {}
