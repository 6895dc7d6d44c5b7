/** API keys, authentication, console sessions and idempotent requests. */
@NullMarked
package io.signalbox.runtime.access;

import org.jspecify.annotations.NullMarked;
