package io.signalbox.protocol.local;

import java.util.Optional;

/**
 * The result of a local tool call, as the client reports it in its next request. The content stays
 * in the thread.
 *
 * @param id the id of the call
 * @param name the tool's name, or empty if the request does not show it
 * @param isError whether the client marked the result as an error
 * @param digest the digest of the content
 */
public record LocalToolResult(String id, Optional<String> name, boolean isError, String digest) {}
