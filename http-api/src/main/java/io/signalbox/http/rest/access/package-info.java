/** REST routes for API keys, roles and token revocation. */
@NullMarked
package io.signalbox.http.rest.access;

import org.jspecify.annotations.NullMarked;
