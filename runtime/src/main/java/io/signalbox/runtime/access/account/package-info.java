/** Stores each principal's connections, and signs the assertions that name a call's owner. */
@NullMarked
package io.signalbox.runtime.access.account;

import org.jspecify.annotations.NullMarked;
