/** The entries of the call log, which records the model calls that need no run, and its writer. */
@NullMarked
package io.signalbox.protocol.calllog;

import org.jspecify.annotations.NullMarked;
