/** Notifies approvers and manages approval links. */
@NullMarked
package io.signalbox.runtime.run.notification;

import org.jspecify.annotations.NullMarked;
