/** The chat completion format of model requests, and model routes. */
@NullMarked
package io.signalbox.protocol.model;

import org.jspecify.annotations.NullMarked;
