package io.signalbox.protocol.access;

/** The stores behind SCIM and behind the login of a terminal. */
public record SignOnServices(ScimStore scim, TerminalLoginStore logins) {}
