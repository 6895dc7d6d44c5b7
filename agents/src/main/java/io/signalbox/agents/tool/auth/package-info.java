/** Authentication of outbound calls: basic, bearer, digest, OAuth 2 and OpenID Connect. */
@NullMarked
package io.signalbox.agents.tool.auth;

import org.jspecify.annotations.NullMarked;
