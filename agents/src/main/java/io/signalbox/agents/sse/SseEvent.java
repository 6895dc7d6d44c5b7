package io.signalbox.agents.sse;

/**
 * One server-sent event.
 *
 * @param type the {@code event} field, or {@code message} if the event has none
 * @param data the {@code data} fields, joined by line feeds
 * @param lastEventId the most recent {@code id} field in the stream, or an empty string
 */
public record SseEvent(String type, String data, String lastEventId) {}
