/** The connections with which tools act under each principal's own account. */
@NullMarked
package io.signalbox.protocol.account;

import org.jspecify.annotations.NullMarked;
