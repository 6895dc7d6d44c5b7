/** What an agent that runs elsewhere asks of its job, and how a request is known again. */
@NullMarked
package io.signalbox.protocol.job;

import org.jspecify.annotations.NullMarked;
