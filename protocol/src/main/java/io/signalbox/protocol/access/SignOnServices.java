package io.signalbox.protocol.access;

/** The stores behind SCIM and the login of a terminal, and the documents of MCP clients. */
public record SignOnServices(
    ScimStore scim, TerminalLoginStore logins, ClientDocumentSource clientDocuments) {}
