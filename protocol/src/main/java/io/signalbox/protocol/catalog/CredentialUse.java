package io.signalbox.protocol.catalog;

/**
 * The use of a credential by a tool or by a deployed version of a workflow.
 *
 * @param name the tool's name, or {@code NAMESPACE/NAME@VERSION}
 * @param unpermitted whether the definition can send the credential although its author is not
 *     known to have the permission
 */
public record CredentialUse(String kind, String name, String credential, boolean unpermitted) {}
