/**
 * OpenID Connect: verifies issuers' tokens, maps them to principals and implements single sign-on.
 */
@NullMarked
package io.signalbox.runtime.access.oidc;

import org.jspecify.annotations.NullMarked;
