/** Notifies approvers and A2A push receivers, and manages approval links. */
@NullMarked
package io.signalbox.runtime.notify;

import org.jspecify.annotations.NullMarked;
