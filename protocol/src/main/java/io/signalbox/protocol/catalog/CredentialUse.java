package io.signalbox.protocol.catalog;

/**
 * The use of a credential by a definition, or by one deployed version of a workflow.
 *
 * @param name the definition's name, or {@code NAMESPACE/NAME@VERSION}
 * @param unpermitted whether the definition can send the credential although its author is not
 *     known to have the permission
 */
public record CredentialUse(String kind, String name, String credential, boolean unpermitted) {}
