package io.signalbox.protocol.access;

/**
 * The node's services that decide who may do what, and that keep repeated requests from being
 * executed twice. Only the methods of {@code clients} block. A stage fails with a {@code
 * RefusalException} if the request is refused or the database is unavailable, and with a {@code
 * TimeoutException} if the answer takes too long.
 */
public record AccessServices(
    CallerAuthenticator authenticator,
    ConsoleSignIn signIn,
    ClientGrants clients,
    CredentialStore credentials,
    BrowserTokens browserTokens,
    IdempotencyStore idempotency,
    PolicyAdvisor policies) {}
