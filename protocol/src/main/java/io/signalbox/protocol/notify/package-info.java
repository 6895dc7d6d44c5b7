/** Notifications for approvers and the links that they contain. */
@NullMarked
package io.signalbox.protocol.notify;

import org.jspecify.annotations.NullMarked;
