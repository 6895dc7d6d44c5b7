/** Requests to models in the form of chat completions, and the routes that they take. */
@NullMarked
package io.signalbox.protocol.model;

import org.jspecify.annotations.NullMarked;
