/**
 * Local tool calls, which a model requests in its reply and the client executes itself. The
 * executor of the model call reports them, the run decides them, and the exchange delivers them.
 */
@NullMarked
package io.signalbox.protocol.local;

import org.jspecify.annotations.NullMarked;
